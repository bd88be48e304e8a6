// Finds the steps of a run that led to its violation.
#ifndef STAMPEDE_REPLAY_REPORT_CAUSAL_PAST_H_
#define STAMPEDE_REPLAY_REPORT_CAUSAL_PAST_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "stampede/replay/report/recorded_run.h"

namespace stampede::report {

// The steps that the violation names, the latest change of each of its `nodes` (of all nodes, if it
// has none), and all their causes, in order. Without a violation, the last
// step and its causes. A step's direct causes are the step that sent its message or set its timer,
// and the latest earlier step that changed its node's state. This is Lamport's happened-before,
// without the steps that had no effect.
std::vector<std::uint64_t> CausalPast(const RecordedRun& run);

// The same from no more than it needs of each step. `violation` may be null.
struct CausalLink {
  std::uint64_t because = 0;
  NodeId node;
  bool changed = true;
};
std::vector<std::uint64_t> CausalPast(std::span<const CausalLink> steps, const NodeSlots& nodes,
                                      const Violation* violation);

// Whether the nodes are live objects or processes. Any step may change what they do not report.
bool HidesState(const CheckedRun& run);

// The last `most` steps of CausalPast(), for a small picture.
std::vector<std::uint64_t> EndOfCausalPast(const RecordedRun& run, std::size_t most);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_CAUSAL_PAST_H_
