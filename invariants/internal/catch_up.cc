#include "stampede/invariants/internal/catch_up.h"

#include <algorithm>

namespace stampede::internal {
namespace {

std::uint64_t HighestCommitted(std::span<const ReplicaSummary> summaries, ReplicaSet replicas) {
  std::uint64_t highest = 0;
  for (const NodeId id : replicas) highest = std::max(highest, summaries[id.index()].committed);
  return highest;
}

}  // namespace

void CatchUp::Update(const ClusterLayout& layout, std::span<const ReplicaSummary> summaries,
                     ReplicaSet among) {
  behind_.reset();
  recovering_.reset();
  for (const ReplicaGroup group : layout) {
    const ReplicaSet replicas = among & group.members();
    const std::uint64_t highest = HighestCommitted(summaries, replicas);
    if (!has_targets_) targets_[group.number] = highest;
    has_commits_ |= highest > 0;
    for (const NodeId id : replicas) {
      const ReplicaSummary& own = summaries[id.index()];
      // A new voter that has heard nothing does not know that it is a member.
      if (!own.member && own.voters.empty()) continue;
      if (own.committed < highest && own.committed <= targets_[group.number]) behind_ = id;
      if (own.recovering) recovering_ = id;
    }
  }
  has_targets_ = true;
}

void CatchUp::CompareStates(const ClusterLayout& layout, std::span<const ReplicaSummary> summaries,
                            ReplicaSet among, absl::FunctionRef<std::uint64_t(NodeId)> digest_of) {
  states_match_ = true;
  for (const ReplicaGroup group : layout) {
    const ReplicaSet replicas = among & group.members();
    const std::uint64_t highest = HighestCommitted(summaries, replicas);
    if (!has_state_targets_) state_targets_[group.number] = highest;
    for (const NodeId id : replicas) {
      if (summaries[id.index()].committed == highest)
        digests_[{group.number, highest}] = digest_of(id);
    }
    for (const NodeId id : replicas) {
      const std::uint64_t committed = summaries[id.index()].committed;
      const auto known = digests_.find({group.number, committed});
      // Only a group that goes on committing can have a replica beyond the target and yet behind.
      states_match_ &= (committed == highest || committed > state_targets_[group.number]) &&
                       (known == digests_.end() || known->second == digest_of(id));
    }
  }
  has_state_targets_ = true;
}

}  // namespace stampede::internal
