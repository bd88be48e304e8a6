// Says what a healed run waits for, and under which faults.
#ifndef STAMPEDE_SIM_ENGINE_WAITS_H_
#define STAMPEDE_SIM_ENGINE_WAITS_H_

#include <string>

#include "stampede/sim/faults/fault_state.h"

namespace stampede {
class AnyWorld;
class CheckedRun;
}  // namespace stampede

namespace stampede::internal {

// Whether the run's checks have settled, but a replica's restart is still due.
bool WaitsOnlyForRestart(const CheckedRun& run);

// "cut r0->r1, r2->r1; slow-node r3 by 5ms", or "" if there is no fault.
std::string DescribeFaults(const FaultState& faults);
// Names the flag that keeps them out of a hunt; "" if there are none. REQUIRES: the run has healed.
std::string HowToTurnOffPermanentFaults(const AnyWorld& world);

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_ENGINE_WAITS_H_
