// Finds how much of a stuck run a person needs to see.
#ifndef STAMPEDE_REPLAY_SHRINK_POLISH_STUCK_RUN_H_
#define STAMPEDE_REPLAY_SHRINK_POLISH_STUCK_RUN_H_

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// Sets SavedFinding::stuck_after to a time by which the run's loop has repeated several times,
// unless the run ends by then anyway. REQUIRES: `test` has a finding that violates liveness.
scenario::Scenario WithStuckAfter(const ProtocolDriver& protocol, scenario::Scenario test);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_POLISH_STUCK_RUN_H_
