// The rule for what a finding shows: the faults, the operations and the violation's causal past,
// with repetitions folded.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RULE_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RULE_H_

#include "stampede/replay/report/internal/run_events.h"

namespace stampede::report {

TrackedValues ValuesOfViolation(const RunEvents& run);

// Sets the verdict of each event. Never folded are crashes, the faults of nodes and links, the
// steps that the violation names, and those that write, move or remove a value that it names. The
// lines of binaries have no causal past, so the highest ranks are shown.
void ChooseEvents(const TrackedValues& tracked, RunEvents& run);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RULE_H_
