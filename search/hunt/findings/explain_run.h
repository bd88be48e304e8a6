// Repeats the run of a failing scenario, to find out what a reader should see of it.
#ifndef STAMPEDE_HUNT_FINDINGS_EXPLAIN_RUN_H_
#define STAMPEDE_HUNT_FINDINGS_EXPLAIN_RUN_H_

#include <optional>

#include "stampede/hunt/findings/last_events.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/report/internal/timeline.h"

namespace stampede::internal {

struct ExplainedRun {
  RunOutcome outcome;
  LastEvents events;  // only from a child process, which may have no memory for a timeline
  report::ToldRun told;
  STAMPEDE_FIELDS(ExplainedRun, outcome, events, told)
};

// Returns nothing if the run does not violate the invariant of `like`.
std::optional<ExplainedRun> ExplainRun(const ProtocolDriver& protocol,
                                       const scenario::Scenario& scenario, const Violation& like,
                                       const Runner& runner);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FINDINGS_EXPLAIN_RUN_H_
