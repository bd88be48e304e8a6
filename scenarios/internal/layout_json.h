// Groups, their names and the defects of parts in scenarios and traces.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_LAYOUT_JSON_H_
#define STAMPEDE_SCENARIOS_INTERNAL_LAYOUT_JSON_H_

#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "stampede/core/groups/layout.h"
#include "stampede/core/text/json.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {

// {"shard0": 3, "shard1": 5}: the groups whose size may vary.
Json GroupSizesToJson(const ClusterLayout& layout);
// Reads that. A role's name sets the size of each of its groups.
absl::Status ReadGroupSizes(const Json& json, std::span<const LayoutRole> roles, GroupSizes& sizes);

// Whether this key of a step holds text of the user's, or values.
bool IsWithoutNodes(const std::string& key, const Json& value);

// A step of a scenario with "r4" for "shard1.r0", and a list of replicas for a role, a group or a
// zone. And the reverse of the first.
Json StepWithNumbers(Json step, const ClusterLayout& layout);
Json StepWithNames(Json step, const ClusterLayout& layout);
// ShowStepOf() each step, with the names of the scenario's layout.
std::vector<std::string> ShowStepsOf(const scenario::Scenario& scenario, const Vocabulary& words);

// Whether the field `part` of this configuration has a planted defect of its own.
bool HasDefectOfPart(const Json& config, const std::string& part);
// The field that plants `defect`, and its value: "raft.defect" and "x" for "raft.x".
std::pair<std::string, std::string> SettingOfDefect(const Json& config, const std::string& defect);

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_INTERNAL_LAYOUT_JSON_H_
