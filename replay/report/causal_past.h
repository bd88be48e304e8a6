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

// What that needs of each step.
struct CausalLink {
  std::uint64_t because = 0;
  std::uint64_t before = 0;  // the latest earlier change of its node's state; 0: do not follow it
};
// These steps and all their causes, in order. Step n is at `links[n - 1]`.
std::vector<std::uint64_t> StepsBehind(std::span<const CausalLink> links,
                                       std::vector<std::uint64_t> steps);

// Whether the nodes are live objects or processes. Any step may change what they do not report.
bool HidesState(const CheckedRun& run);

// The last `most` steps of CausalPast(), for a small picture.
std::vector<std::uint64_t> EndOfCausalPast(const RecordedRun& run, std::size_t most);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_CAUSAL_PAST_H_
