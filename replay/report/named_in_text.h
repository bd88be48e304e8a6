// Finds the nodes and steps that a violation lists or its text mentions, so that reports can mark
// them.
#ifndef STAMPEDE_REPLAY_REPORT_NAMED_IN_TEXT_H_
#define STAMPEDE_REPLAY_REPORT_NAMED_IN_TEXT_H_

#include <cstdint>
#include <vector>

#include "stampede/core/contract/violation.h"
#include "stampede/core/values/node_id.h"
#include "stampede/replay/report/recorded_run.h"

namespace stampede::report {

struct NamedInText {
  std::vector<NodeId> nodes;         // the violation's node first; no duplicates
  std::vector<std::uint64_t> steps;  // the violation's step first
};
NamedInText NamedIn(const Violation& violation, const RecordedRun& run);
// The same for a run of `steps` steps with these nodes.
NamedInText NamedIn(const Violation& violation, std::uint64_t steps, const NodeSlots& nodes,
                    const ClusterLayout& layout = {});

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_NAMED_IN_TEXT_H_
