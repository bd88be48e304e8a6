// Reads one step of a scenario.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_STEP_READER_H_
#define STAMPEDE_SCENARIOS_INTERNAL_STEP_READER_H_

#include <string>

#include "absl/status/statusor.h"
#include "stampede/core/text/json.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// The step names its nodes by their numbers. An error begins with `where`.
absl::StatusOr<scenario::Step> ReadStep(const Json& json, std::string where,
                                        const Vocabulary& vocabulary);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_STEP_READER_H_
