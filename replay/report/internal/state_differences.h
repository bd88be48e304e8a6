// The part of a node's state that a timeline shows, and where two replicas differ in it.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_STATE_DIFFERENCES_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_STATE_DIFFERENCES_H_

#include <string>
#include <vector>

#include "stampede/core/contract/violation.h"
#include "stampede/replay/report/internal/change_text.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::report {

// A node that hides its state (HidesState) has what it reports under "summary" and "state". This
// lifts their fields to the top. The harness's own client has no state worth showing.
std::string ShownState(NodeId node, std::string state, bool hides_state);

// Such a node lists the commands that it executed for one step only.
bool IsEndOfExecution(const Change& change);

// {"r0 and r1 differ in: data.x 1 | 2", "committed 4 | 3"}, for the two replicas among `named`. A
// violation of convergence names all, so the first two that disagree are taken. May be empty.
std::vector<std::string> ShowDifferences(const Violation& violation, std::vector<NodeId> named,
                                         const CheckedRun& run, bool hides_state);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_STATE_DIFFERENCES_H_
