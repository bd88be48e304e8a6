// `run --update`: puts the values that checks found into the text of a scenario file.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_UPDATED_TEXT_H_
#define STAMPEDE_SCENARIOS_INTERNAL_UPDATED_TEXT_H_

#include <string>
#include <vector>

#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"

namespace stampede::internal {

struct UpdatedText {
  std::string text;                  // empty if no value differs
  std::vector<std::string> changes;  // such as `line 7, "is.view": 7 -> 0`
};

// Replaces only the values that differ, so comments, layout and version stay.
// REQUIRES: `scenario` was parsed from a text, and `result` is of its run.
UpdatedText WithFoundValues(const scenario::Scenario& scenario, const ScenarioResult& result);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_UPDATED_TEXT_H_
