// Describes nondeterminism: the first difference between two runs of the same run seed.
#ifndef STAMPEDE_REPLAY_RUN_DIFFERENCE_H_
#define STAMPEDE_REPLAY_RUN_DIFFERENCE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "stampede/core/fields.h"

namespace stampede {

// A part of a step that is not the same in both runs.
struct FieldDifference {
  std::string field;  // a JSON pointer, such as "/state/said" or "/effects/0/send/Rumour/number"
  std::string first;  // JSON, shortened if long; "nothing" if absent
  std::string second;
  STAMPEDE_FIELDS(FieldDifference, field, first, second)
};

// The first step that differs.
struct RunDifference {
  std::uint64_t step = 0;
  std::string node;
  std::string input;                    // the name of the step's input
  bool ended = false;                   // one of the runs has ended before this step
  std::vector<FieldDifference> fields;  // the first few that differ; empty if `ended`
  STAMPEDE_FIELDS(RunDifference, step, node, input, ended, fields)
};

// Compares the texts of one step in two runs (see SeededRuns::StepTexts). An empty text means that
// the run has ended. Returns nullopt if the texts are equal, or differ only in their log lines.
std::optional<RunDifference> DifferenceOfStep(std::uint64_t step, const std::string& first,
                                              const std::string& second);

// Readable text: a summary line, then a line for each field.
std::string Show(const RunDifference& difference);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_RUN_DIFFERENCE_H_
