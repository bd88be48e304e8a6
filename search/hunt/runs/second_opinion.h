// The checker of recorded histories decides the history of a run again, from invocations and
// answers alone. It shares no log, no witness and no online search with the invariant
// `linearizability`.
#ifndef STAMPEDE_HUNT_RUNS_SECOND_OPINION_H_
#define STAMPEDE_HUNT_RUNS_SECOND_OPINION_H_

#include <string>

#include "stampede/sim/run_outcome.h"
#include "stampede/sim/run_totals.h"

namespace stampede::internal {

struct SecondOpinion {
  bool given = false;        // false if there is no verdict to compare, or the history is too hard
  std::string disagreement;  // empty if both agree
};

// `worker` has just made the run that ended with `outcome`.
SecondOpinion AskSecondOpinion(const RunOutcome& outcome, const RunWorker& worker);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_RUNS_SECOND_OPINION_H_
