// Convergence by what the replicas report, for protocols whose states cannot be compared.
#ifndef STAMPEDE_INVARIANTS_INTERNAL_CATCH_UP_H_
#define STAMPEDE_INVARIANTS_INTERNAL_CATCH_UP_H_

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "stampede/core/groups/layout.h"
#include "stampede/core/replica_summary.h"

namespace stampede::internal {

// A replica has caught up if it is not recovering, and has committed as much as any other in its
// group. A group that commits by itself, as a chain does, may never be level. So it is also enough
// to commit more than any replica had when the clients finished.
class CatchUp {
 public:
  // The clients have more to do.
  void Restart() { has_targets_ = false; }
  // REQUIRES: the clients have finished.
  void Update(const ClusterLayout& layout, std::span<const ReplicaSummary> summaries,
              ReplicaSet among, bool compares_committed);

  // As of the latest Update().
  bool is_done() const { return !laggard_.has_value(); }
  bool has_commits() const { return has_commits_; }
  // "r2 is still recovering". REQUIRES: !is_done().
  std::string Describe(std::span<const ReplicaSummary> summaries) const;

 private:
  std::array<std::uint64_t, kMostGroups> targets_{};
  bool has_targets_ = false;
  bool has_commits_ = false;
  std::optional<NodeId> laggard_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_INVARIANTS_INTERNAL_CATCH_UP_H_
