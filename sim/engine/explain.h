// Builds the text of a run's outcome from the state in which the run has ended.
#ifndef STAMPEDE_SIM_ENGINE_EXPLAIN_H_
#define STAMPEDE_SIM_ENGINE_EXPLAIN_H_

#include <string>

#include "stampede/core/contract/guarantees.h"
#include "stampede/sim/faults/fault_state.h"
#include "stampede/sim/run_outcome.h"

namespace stampede {
class CheckedRun;
}  // namespace stampede

namespace stampede::internal {

// Adds the details that no invariant knows, and gives nodes the names of their roles. The violation
// rests on the guarantees `only_of_run`, which the run declares and the program does not.
void Explain(const CheckedRun& run, Guarantees only_of_run, Violation& violation);

// Notes what the run has left unchecked.
void AddNotes(const CheckedRun& run, const GuaranteeUse& use, RunOutcome& outcome);

// "cut r0->r1, r2->r1; slow-node r3 by 5ms", or "" if there is no fault.
std::string DescribeFaults(const FaultState& faults);

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_ENGINE_EXPLAIN_H_
