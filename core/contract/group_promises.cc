#include "stampede/core/contract/group_promises.h"

#include <algorithm>

namespace stampede::internal {
namespace {

ReplicaSet LeadersOf(const ReplicaGroup& group, ReplicaSet core, ReplicaSet members,
                     const Connectivity& connectivity, std::span<const ReplicaSummary> summaries) {
  if (summaries.empty()) return {};
  return group.Outward(LastingLeaders(group.Inward(core), group.Inward(members),
                                      connectivity.Among(group.first, group.size),
                                      summaries.subspan(group.first, group.size)));
}

}  // namespace

FaultBudget DeclaredBudget(const ReplicaGroup& group) {
  const LayoutRole& role = *group.role;
  return {.crashes = role.crashes == LayoutRole::kAnyMinority
                         ? (group.size - 1) / 2
                         : std::min<int>(role.crashes, group.size),
          .restarts = role.restarts,
          .wipes = role.wipes};
}

FaultBudget BudgetOfAllGroups(const ClusterLayout& layout, BudgetOfGroup budget_of) {
  FaultBudget all{.crashes = 0, .restarts = false};
  for (const ReplicaGroup group : layout) {
    const FaultBudget one = budget_of(group);
    all.crashes += one.crashes;
    all.byzantine += one.byzantine;
    all.restarts |= one.restarts;
    all.wipes |= one.wipes;
    all.rots = group.number == 0 ? one.rots : std::min(all.rots, one.rots);
    all.client_crashes &= one.client_crashes;
    all.clocks = group.number == 0 ? one.clocks : Narrower(all.clocks, one.clocks);
  }
  return all;
}

FaultBudget CommonBudget(const FaultBudget& a, const FaultBudget& b) {
  return {
      std::min(a.crashes, b.crashes),       a.restarts && b.restarts,     a.wipes && b.wipes,
      a.client_crashes && b.client_crashes, Narrower(a.clocks, b.clocks), std::min(a.rots, b.rots),
      std::max(a.byzantine, b.byzantine)  // so that it is refused, and not lost
  };
}

// One replica may always recover, or a budget without permanent crashes would allow no restart.
bool CanRecover(ReplicaSet group, const FaultBudget& budget, const ReplicaLosses& losses) {
  return (losses.recovering & group).empty() ||
         ((losses.crashed | losses.unavailable) & group).size() <= std::max(budget.crashes, 1);
}

bool IsWithinBudget(const ReplicaGroup& group, const FaultBudget& budget,
                    const ReplicaLosses& losses) {
  const ReplicaSet lost =
      budget.restarts || budget.wipes ? losses.crashed : losses.crashed | losses.unavailable;
  return (lost & group.members()).size() <= budget.crashes &&
         CanRecover(group.members(), budget, losses);
}

std::optional<ReplicaSet> ConnectedWithinBudget(ReplicaSet members, const FaultBudget& budget,
                                                const Connectivity& connectivity) {
  const int needed = members.size() - budget.crashes;
  const ReplicaSet connected = Connected(members, std::max(needed, 1), connectivity);
  if (connected.size() < needed) return std::nullopt;
  return connected;
}

ReplicaSet ProgressOfAllGroups(
    const ClusterLayout& layout, ReplicaSet members, const Connectivity& connectivity,
    std::span<const ReplicaSummary> summaries,
    absl::FunctionRef<std::optional<ReplicaSet>(const ReplicaGroup&)> progress_of) {
  ReplicaSet core;
  ReplicaSet needed;  // of the groups so far
  for (const ReplicaGroup group : layout) {
    const std::optional<ReplicaSet> own = progress_of(group);
    if (!own.has_value()) return {};
    const ReplicaSet speakers = *own | LeadersOf(group, *own, members, connectivity, summaries);
    for (const NodeId id : speakers) {
      if (!(needed - connectivity.InTouchWith(id)).empty()) return {};
    }
    core = core | *own;
    needed = needed | speakers;
  }
  return core;
}

ReplicaSet LeadersOfAllGroups(const ClusterLayout& layout, ReplicaSet core, ReplicaSet members,
                              const Connectivity& connectivity,
                              std::span<const ReplicaSummary> summaries) {
  ReplicaSet all;
  for (const ReplicaGroup group : layout) {
    const ReplicaSet leaders = LeadersOf(group, core, members, connectivity, summaries);
    all = all | (leaders.empty() ? core & group.members() : leaders);
  }
  return all;
}

}  // namespace stampede::internal
