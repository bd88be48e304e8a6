#ifndef STAMPEDE_INVARIANTS_VSR_QUORUM_DURABILITY_H_
#define STAMPEDE_INVARIANTS_VSR_QUORUM_DURABILITY_H_

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/show.h"
#include "stampede/core/vsr/vsr.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/vsr/specification.h"

namespace stampede::vsr {

// For every quorum of the newest epoch's members, the log that would win a view change holds all
// decided operations. This detects a loss several steps before a client can notice it. Also, a
// quorum of the deciding group holds each operation at the moment it is decided. That is checked
// even if no other member of the group is normal yet, so that no view change could lose it.
//
// A log wins by (last_normal, length). Some quorum elects a log that lacks a decided operation
// exactly if one such log is at least as good as those of q - 1 others.
class QuorumDurability {
 public:
  static constexpr InvariantInfo kInfo = {
      "quorum-durability", "the best log of every quorum contains all committed operations"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "logs held against decided operations";

  void Start(const Cluster<Vsr>& cluster) {
    decided_ = 0;
    lacking_.Clear();
    newest_ = Epoch(0);
    members_ = Members::First(cluster.config.first_members(cluster.replicas));
  }

  static bool Counts(const Observation<Vsr>&, const GhostState<Vsr>& ghost) {
    return ghost.decided.size() > 0;
  }

  // Tracks for each replica whether its log lacks a decided operation. A step updates only the
  // stepping replica, or all replicas if it decided more operations.
  std::optional<Violation> After(const Observation<Vsr>& seen, const GhostState<Vsr>& ghost) {
    if (seen.replica().group.epoch > newest_) {
      newest_ = seen.replica().group.epoch;
      members_ = seen.replica().group.members;
    }
    if (decided_ == ghost.decided.size()) {
      Update(seen, ghost, seen.node);
    } else {
      const std::uint64_t first = decided_ + 1;
      decided_ = ghost.decided.size();
      if (auto violation = CheckCopies(seen, ghost, first)) return violation;
      for (const NodeId id : seen.all_replicas()) Update(seen, ghost, id);
    }
    if (lacking_.empty()) return std::nullopt;
    const ReplicaSet voters = Voters(seen);
    for (const NodeId id : lacking_& voters) {
      int beaten = 0;  // counts `id` too
      for (const NodeId other : voters) {
        if (Rank(seen.replica(other)) <= Rank(seen.replica(id))) ++beaten;
      }
      if (beaten >= members_.quorum()) return Loses(seen, ghost, id);
    }
    return std::nullopt;
  }

  std::string Describe(const GhostState<Vsr>&) const {
    if (decided_ == 0) return "nothing is decided";
    const ReplicaSet holders = members_.set() - lacking_;
    return "decided operations: " + std::to_string(decided_) + ", all in the logs of " +
           (holders.empty() ? "nobody" : Show(holders)) + ", of " + Show(members_) + "; " +
           std::to_string(members_.quorum()) + " must hold what is decided";
  }

 private:
  // Counts the copies of the operations that this step decided. It checks only the last one of each
  // epoch, because a log that holds it holds all earlier ones.
  static std::optional<Violation> CheckCopies(const Observation<Vsr>& seen,
                                              const GhostState<Vsr>& ghost, std::uint64_t first) {
    for (std::uint64_t op = first; op <= ghost.decided.size(); ++op) {
      const Epoch epoch = ghost.decided.at(op).logged.epoch;
      const bool last =
          op == ghost.decided.size() || ghost.decided.at(op + 1).logged.epoch != epoch;
      if (!last) continue;
      const Group& group = seen.replica().group;
      Members members;
      if (epoch == group.epoch) members = group.members;
      if (epoch + 1 == group.epoch) members = group.previous;
      if (members.size() == 0) continue;  // the epoch ended long ago
      ReplicaSet holders;
      for (const NodeId id : members) {
        if (HasCopy(seen, ghost, id, op)) holders.Add(id);
      }
      if (holders.size() >= members.quorum()) continue;
      return Violated(kInfo, seen,
                      "operation " + std::to_string(op) + " was committed while " +
                          (holders.empty() ? "nobody" : Show(holders)) + " held it, of " +
                          Show(members),
                      {ghost.decided.Describe(op)}, {"commit-without-quorum"});
    }
    return std::nullopt;
  }

  // Whether replica `id` holds `op`. For a crashed replica this checks the disk if logs are
  // durable, and otherwise its last state in memory. A replica that has lost its memory counts as a
  // holder, because it may have acknowledged the operation before.
  static bool HasCopy(const Observation<Vsr>& seen, const GhostState<Vsr>& ghost, NodeId id,
                      std::uint64_t op) {
    const bool durable = seen.cluster.config.recovery_mode() == RecoveryMode::kDurableLog;
    if (durable && !seen.up.Contains(id)) {
      const Log& log = seen.disks[id.index()].log;
      return log.size() >= op &&
             (log.dropped() >= op || log.ChainAt(op) == ghost.decided.ChainAt(op));
    }
    return seen.replica(id).lost_memory || Holds(seen.replica(id), op, ghost);
  }

  // The replicas that can take part in a view change of the newest epoch.
  ReplicaSet Voters(const Observation<Vsr>& seen) const {
    ReplicaSet voters;
    for (const NodeId id : seen.up& members_.set()) {
      const Replica& replica = seen.replica(id);
      if (replica.group.epoch == newest_ && replica.last_normal >= View(0)) voters.Add(id);
    }
    return voters;
  }

  void Update(const Observation<Vsr>& seen, const GhostState<Vsr>& ghost, NodeId id) {
    if (Holds(seen.replica(id), decided_, ghost)) {
      lacking_.Remove(id);
    } else {
      lacking_.Add(id);
    }
  }

  static std::pair<View, OpNumber> Rank(const Replica& replica) {
    return {replica.last_normal, replica.log.last()};
  }

  // Whether the log holds operations 1..`decided`. Dropped operations count as held.
  static bool Holds(const Replica& replica, std::uint64_t decided, const GhostState<Vsr>& ghost) {
    return replica.log.size() >= decided &&
           (replica.log.dropped() >= decided ||
            replica.log.ChainAt(decided) == ghost.decided.ChainAt(decided));
  }

  static Violation Loses(const Observation<Vsr>& seen, const GhostState<Vsr>& ghost,
                         NodeId winner) {
    std::vector<std::string> details = {"decided: " + ghost.decided.Describe(ghost.decided.size())};
    for (const NodeId id : seen.all_replicas()) {
      const Replica& replica = seen.replica(id);
      const bool holds = Holds(replica, ghost.decided.size(), ghost);
      details.push_back(id.ToString() + (seen.up.Contains(id) ? "" : " (crashed)") +
                        ": last normal in view " + Show(replica.last_normal) + ", log " +
                        Show(replica.log) + (holds ? "" : ", lacks decided operations"));
    }
    return Violated(kInfo, seen,
                    "a view change could now elect the log of " + winner.ToString() +
                        ", which lacks decided operations",
                    std::move(details), {"incomplete-log-electable"});
  }

  std::uint64_t decided_ = 0;
  ReplicaSet lacking_;  // replicas whose log lacks one of operations 1..decided_
  Epoch newest_;        // the newest epoch that any replica has entered
  Members members_;     // the members of that epoch

 public:
  STAMPEDE_FIELDS(QuorumDurability, decided_, lacking_, newest_, members_)
};

}  // namespace stampede::vsr

#endif  // STAMPEDE_INVARIANTS_VSR_QUORUM_DURABILITY_H_
