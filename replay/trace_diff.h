// Compares two traces. Steps and decisions are matched by name, not by position.
#ifndef STAMPEDE_REPLAY_TRACE_DIFF_H_
#define STAMPEDE_REPLAY_TRACE_DIFF_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace stampede {

// A step that occurs in both runs but differs between them.
struct StepDifference {
  std::string name;  // of its input
  std::string node;
  std::uint64_t step_a = 0;  // the step's number in each run
  std::uint64_t step_b = 0;
  std::vector<std::string> fields;  // JSON pointers, with both values
};

struct TraceDifference {
  std::vector<std::string> options;  // header fields that differ, with both values
  std::vector<std::string> only_a;   // decisions that only one run has
  std::vector<std::string> only_b;
  std::uint64_t same = 0;                 // steps of the same name, input and effects
  std::vector<StepDifference> changed;    // in the order of run A; times alone do not count
  std::vector<std::string> steps_only_a;  // names of inputs that only one run has, in its order
  std::vector<std::string> steps_only_b;
  // The first step in which a node acts differently, with its fields; empty if none was found.
  std::vector<std::string> first_action;
  std::string verdict_a;
  std::string verdict_b;
};

// Compares two traces. Returns an error if either text is not a trace. Only the first
// `most_detailed` changed steps list their fields, because a full list would outgrow the traces.
absl::StatusOr<TraceDifference> DiffTraces(std::string_view a, std::string_view b,
                                           std::size_t most_detailed = 1'000);

// Readable text: the first difference, the differing decisions, and each step's changed fields.
std::string ShowDifference(const TraceDifference& difference, std::size_t most_lines);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_TRACE_DIFF_H_
