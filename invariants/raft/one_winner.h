#ifndef STAMPEDE_INVARIANTS_RAFT_ONE_WINNER_H_
#define STAMPEDE_INVARIANTS_RAFT_ONE_WINNER_H_

#include <optional>
#include <string>

#include "stampede/core/raft/raft.h"
#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/raft/electable.h"

namespace stampede::raft {

// During a membership change, replicas know different groups. Majorities of two groups may be
// disjoint, and both could then elect a leader in the same term. This invariant detects that before
// any replica becomes a candidate.
template <class P>
class OneWinner {
 public:
  static constexpr InvariantInfo kInfo = {
      "one-winner", "no two replicas could win the same election, whatever groups they know"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "groups held against those of others";

  void Start(const Cluster<P>&) {}

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    return seen.up.size() > 1;
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    for (const NodeId other : seen.up) {
      if (seen.replica(other).group == seen.replica().group || !BothCouldWin(seen, other)) continue;
      return Violated(
          kInfo, seen,
          seen.node.ToString() + " and " + other.ToString() + " could both win the next election",
          {ShowNode(seen, seen.node), ShowNode(seen, other)},
          {"disjoint-quorums", {seen.node, other}});
    }
    return std::nullopt;
  }

 private:
  static bool BothCouldWin(const Observation<P>& seen, NodeId other) {
    const Group& a = seen.replica().group;
    const Group& b = seen.replica(other).group;
    if (a.joint() || b.joint() || !MayStand(seen, seen.node) || !MayStand(seen, other)) {
      return false;
    }
    const ReplicaSet for_a = a.voters & WouldVoteFor(seen, seen.node);
    const ReplicaSet for_b = b.voters & WouldVoteFor(seen, other);
    const int needed = a.voters.size() / 2 + 1 + b.voters.size() / 2 + 1;
    return a.IsMajority(for_a) && b.IsMajority(for_b) && (for_a | for_b).size() >= needed;
  }

  static std::string ShowNode(const Observation<P>& seen, NodeId id) {
    return id.ToString() + " knows the group " + Show(seen.replica(id).group) +
           "; its log would win the votes of " + Show(WouldVoteFor(seen, id));
  }
};

}  // namespace stampede::raft

#endif  // STAMPEDE_INVARIANTS_RAFT_ONE_WINNER_H_
