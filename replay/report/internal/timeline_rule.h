// The rule for which steps a finding shows.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RULE_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RULE_H_

#include "stampede/replay/report/internal/run_events.h"

namespace stampede::report {

TrackedValues ValuesOfViolation(const RunEvents& run);

// Sets the verdict of each event. A mistake makes a node do something unusual, and may do so long
// before the violation. So the first step of each kind ranks highest, and the rarest kind first.
// The lines of binaries have a rank of their own: see line_chooser.h.
void ChooseEvents(RunEvents& run);

// The same for RowChoice::is_query().
void AnswerQuery(const RowChoice& choice, RunEvents& run);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RULE_H_
