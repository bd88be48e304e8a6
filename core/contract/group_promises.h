// What a protocol with a layout promises by default: the promises of its groups, put together.
#ifndef STAMPEDE_CORE_CONTRACT_GROUP_PROMISES_H_
#define STAMPEDE_CORE_CONTRACT_GROUP_PROMISES_H_

#include <optional>
#include <span>

#include "absl/functional/function_ref.h"
#include "stampede/core/connectivity.h"
#include "stampede/core/groups/layout.h"
#include "stampede/core/replica_summary.h"

namespace stampede::internal {

using BudgetOfGroup = absl::FunctionRef<FaultBudget(const ReplicaGroup&)>;

// What the group's role declares.
FaultBudget DeclaredBudget(const ReplicaGroup& group);
// The faults that some group allows, and the clocks that all do.
FaultBudget BudgetOfAllGroups(const ClusterLayout& layout, BudgetOfGroup budget_of);
// The faults that both allow.
FaultBudget CommonBudget(const FaultBudget& a, const FaultBudget& b);

// While a replica recovers from its peers, all that are down or recovering count as crashed.
bool CanRecover(ReplicaSet group, const FaultBudget& budget, const ReplicaLosses& losses);

bool IsWithinBudget(const ReplicaGroup& group, const FaultBudget& budget,
                    const ReplicaLosses& losses);

// Members that are all in touch, and as many as the budget leaves. Nothing if there are too few.
std::optional<ReplicaSet> ConnectedWithinBudget(ReplicaSet members, const FaultBudget& budget,
                                                const Connectivity& connectivity);

// The replicas that make progress in each group, if those of every group do, and if they and the
// leaders of one group are in touch with those of all others. Otherwise none.
ReplicaSet ProgressOfAllGroups(
    const ClusterLayout& layout, ReplicaSet members, const Connectivity& connectivity,
    std::span<const ReplicaSummary> summaries,
    absl::FunctionRef<std::optional<ReplicaSet>(const ReplicaGroup&)> progress_of);

// The lasting leaders of each group, or the core of one that has none.
ReplicaSet LeadersOfAllGroups(const ClusterLayout& layout, ReplicaSet core, ReplicaSet members,
                              const Connectivity& connectivity,
                              std::span<const ReplicaSummary> summaries);

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_CONTRACT_GROUP_PROMISES_H_
