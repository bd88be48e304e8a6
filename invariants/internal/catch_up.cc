#include "stampede/invariants/internal/catch_up.h"

#include <algorithm>

namespace stampede::internal {

void CatchUp::Update(const ClusterLayout& layout, std::span<const ReplicaSummary> summaries,
                     ReplicaSet among, bool compares_committed) {
  laggard_.reset();
  for (const ReplicaGroup group : layout) {
    const ReplicaSet replicas = among & group.members();
    std::uint64_t highest = 0;
    for (const NodeId id : replicas) highest = std::max(highest, summaries[id.index()].committed);
    if (!has_targets_) targets_[group.number] = highest;
    has_commits_ |= highest > 0;
    for (const NodeId id : replicas) {
      const ReplicaSummary& own = summaries[id.index()];
      // A new voter that has heard nothing does not know that it is a member.
      if (!own.member && own.voters.empty()) continue;
      const bool is_behind = own.committed < highest && own.committed <= targets_[group.number];
      // A Raft replica that has lost its disk follows the log, but never votes again.
      const bool follows_log = own.serving && own.committed > 0 && !is_behind;
      if ((is_behind && compares_committed) || (own.recovering && !follows_log)) laggard_ = id;
    }
  }
  has_targets_ = true;
}

std::string CatchUp::Describe(std::span<const ReplicaSummary> summaries) const {
  const NodeId id = laggard_.value_or(NodeId());
  const ReplicaSummary& own = summaries[id.index()];
  if (own.recovering) return id.ToString() + " is still recovering";
  return id.ToString() + " is still behind, with " + std::to_string(own.committed) + " committed";
}

}  // namespace stampede::internal
