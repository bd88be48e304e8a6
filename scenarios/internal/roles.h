// Steps that name a replica by its role, such as "the leader". The run decides who that is.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_ROLES_H_
#define STAMPEDE_SCENARIOS_INTERNAL_ROLES_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "stampede/core/text/json.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

// Like ReadStep(), for a step that may use roles and the names of a layout.
absl::StatusOr<scenario::Step> ReadStepWithRoles(const Json& json, const std::string& where,
                                                 const Vocabulary& vocabulary,
                                                 const ClusterLayout& layout);

// Who has had the roles in the steps of one run.
class RoleCast {
 public:
  // The step's action with the replicas that have its roles now. `draw` chooses among followers.
  absl::StatusOr<scenario::Action> ActionOf(const scenario::Step& step, std::uint64_t draw,
                                            const Vocabulary& vocabulary, const CheckedRun& run);

 private:
  std::optional<NodeId> leader_;
  std::optional<NodeId> follower_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_ROLES_H_
