// Convergence by what the replicas report.
#ifndef STAMPEDE_INVARIANTS_INTERNAL_CATCH_UP_H_
#define STAMPEDE_INVARIANTS_INTERNAL_CATCH_UP_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>

#include "absl/functional/function_ref.h"
#include "stampede/core/groups/layout.h"
#include "stampede/core/replica_summary.h"

namespace stampede::internal {

// A replica has caught up if it has committed as much as any other in its group. A group that
// commits by itself, as a chain does, may never be level. So it is also enough to commit more than
// any replica had when the clients finished.
//
// At first a run also waits until all states are equal at one moment. A correct system may never
// get there, since the followers of a busy leader always lag. So after a long wait, Relax() lets
// it compare states at equal `committed`.
class CatchUp {
 public:
  // The clients have more to do.
  void Restart() { has_targets_ = has_state_targets_ = states_match_ = false; }
  // Returns false if it was relaxed before.
  bool Relax() { return !std::exchange(is_relaxed_, true); }
  bool is_relaxed() const { return is_relaxed_; }

  // REQUIRES for these two: the clients have finished.
  void Update(const ClusterLayout& layout, std::span<const ReplicaSummary> summaries,
              ReplicaSet among);
  // Compares each state with the one that the foremost replica had at the same `committed`.
  void CompareStates(const ClusterLayout& layout, std::span<const ReplicaSummary> summaries,
                     ReplicaSet among, absl::FunctionRef<std::uint64_t(NodeId)> digest_of);

  // As of the latest call of those.
  std::optional<NodeId> behind() const { return behind_; }
  std::optional<NodeId> recovering() const { return recovering_; }
  bool states_match() const { return states_match_; }
  bool has_commits() const { return has_commits_; }

 private:
  std::array<std::uint64_t, kMostGroups> targets_{};
  std::array<std::uint64_t, kMostGroups> state_targets_{};
  bool has_targets_ = false;
  bool has_state_targets_ = false;
  bool has_commits_ = false;
  bool is_relaxed_ = false;
  bool states_match_ = false;
  std::optional<NodeId> behind_;
  std::optional<NodeId> recovering_;
  std::map<std::pair<std::size_t, std::uint64_t>, std::uint64_t> digests_;  // by group and index
};

}  // namespace stampede::internal

#endif  // STAMPEDE_INVARIANTS_INTERNAL_CATCH_UP_H_
