#ifndef STAMPEDE_INVARIANTS_RAFT_LEADER_COMPLETENESS_H_
#define STAMPEDE_INVARIANTS_RAFT_LEADER_COMPLETENESS_H_

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/fingerprint.h"
#include "stampede/core/raft/raft.h"
#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/raft/copies.h"
#include "stampede/invariants/raft/electable.h"
#include "stampede/invariants/raft/specification.h"

namespace stampede::raft {

// Leader Completeness (Raft paper, figure 3): a leader holds every entry committed in earlier
// terms. Three more checks detect a loss early. No log loses an entry committed up to its term. A
// majority has an entry on disk when it is committed. No replica that lacks it could be elected.
//
// A log may lose an entry that other replicas committed in a later term:
//   1. r0 leads term 1 and appends a, which r1 gets. r4 leads term 2 and appends b.
//   2. r1 leads term 3. r1, r2 and r3 hold a and commit it. r0 and r4 know of nothing.
//   3. r4 sends b to r0, which removes a.
template <class P>
class LeaderCompleteness {
 public:
  static constexpr InvariantInfo kInfo = {
      "leader-completeness",
      "every leader and every electable replica holds all committed entries"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "logs held against committed entries";

  void Start(const Cluster<P>& cluster) {
    decided_ = 0;
    decided_in_.clear();
    held_.assign(cluster.replicas, 0);
    committed_.assign(cluster.replicas, Index());
  }

  static bool Counts(const Observation<P>&, const GhostState<P>& ghost) {
    return ghost.decided.size() > 0;
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost) {
    const Replica& replica = seen.replica();
    if (std::holds_alternative<Boot<P>>(seen.input.event)) {
      held_[seen.node.index()] = 0;
      committed_[seen.node.index()] = replica.commit;
    }
    const Index before = std::exchange(committed_[seen.node.index()], replica.commit);
    if (replica.commit > replica.log.last()) return std::nullopt;  // an assertion reports this
    if (std::uint64_t& held = held_[seen.node.index()]; !Holds(replica.log, held, ghost)) {
      held = std::min(held, DecidedBefore(replica.term + 1));
      if (!Holds(replica.log, held, ghost)) {
        return Broken(seen, ghost, seen.node.ToString() + " has removed a committed entry",
                      "entry-removed");
      }
    }
    const bool led = seen.before.leading && seen.before.term == replica.term.value();
    if (led && replica.commit > before && !replica.group.IsMajority(HoldersOf(seen, replica))) {
      return Broken(seen, ghost,
                    seen.node.ToString() + " commits entry " + Show(replica.commit) +
                        ", which no majority has on its disks",
                    "unsafe-commit");
    }
    if (decided_ == ghost.decided.size()) {
      Learn(seen, ghost, seen.node);
    } else {
      decided_ = ghost.decided.size();
      decided_in_.erase(decided_in_.upper_bound(replica.term), decided_in_.end());
      decided_in_[replica.term] = decided_;
      for (const NodeId id : seen.all_replicas()) Learn(seen, ghost, id);
    }
    if (replica.role == Role::kLeader && !seen.before.leading &&
        !Holds(replica.log, DecidedBefore(replica.term), ghost)) {
      return Broken(seen, ghost, seen.node.ToString() + " leads without a committed entry",
                    "incomplete-leader");
    }
    for (const NodeId id : seen.up) {
      if (held_[id.index()] >= decided_ || !CouldBeElected(seen, id)) continue;
      if (Holds(seen.replica(id).log, decided_, ghost)) continue;
      return Broken(seen, ghost,
                    id.ToString() + " could now be elected, and lacks a committed entry",
                    "incomplete-candidate");
    }
    return std::nullopt;
  }

 private:
  // Whether `log` holds the decided entries up to `index`. Dropped entries count as held.
  static bool Holds(const Log& log, std::uint64_t index, const GhostState<P>& ghost) {
    if (log.size() < index) return false;
    if (log.dropped() > index || !ghost.decided.Knows(index)) return true;
    return log.ChainAt(index) == ghost.decided.ChainAt(index);
  }

  void Learn(const Observation<P>& seen, const GhostState<P>& ghost, NodeId id) {
    const Log& log = seen.replica(id).log;
    const std::uint64_t both = std::min(log.size(), decided_);
    if (both > held_[id.index()] && Holds(log, both, ghost)) held_[id.index()] = both;
  }

  static ReplicaSet HoldersOf(const Observation<P>& seen, const Replica& leader) {
    ReplicaSet holders;
    for (const NodeId id : seen.all_replicas()) {
      const bool holds = HoldsCopy(seen.disks[id.index()].log, leader.log, leader.commit);
      if (holds || IsDiskLost(seen, id)) holders.Add(id);
    }
    return holders;
  }

  std::uint64_t DecidedBefore(Term term) const {
    const auto later = decided_in_.lower_bound(term);
    return later == decided_in_.begin() ? 0 : std::prev(later)->second;
  }

  static bool CouldBeElected(const Observation<P>& seen, NodeId candidate) {
    return MayStand(seen, candidate) &&
           seen.replica(candidate).group.IsMajority(WouldVoteFor(seen, candidate));
  }

  Violation Broken(const Observation<P>& seen, const GhostState<P>& ghost, std::string what,
                   const char* kind) const {
    std::vector<std::string> details = {"committed: " + ghost.decided.Describe(decided_)};
    for (const NodeId id : seen.all_replicas()) {
      details.push_back(id.ToString() + (seen.up.Contains(id) ? "" : " (crashed)") + ": term " +
                        Show(seen.replica(id).term) + ", log " + Show(seen.replica(id).log) +
                        ", group " + Show(seen.replica(id).group));
    }
    return Violated(kInfo, seen, std::move(what), std::move(details), {kind});
  }

  std::uint64_t decided_ = 0;
  std::map<Term, std::uint64_t> decided_in_;  // the last entry that was decided up to each term
  std::vector<std::uint64_t> held_;           // by replica: the last decided entry that it held
  std::vector<Index> committed_;              // by replica: its commit index

 public:
  STAMPEDE_FIELDS(LeaderCompleteness, decided_, decided_in_, held_, committed_)
};

}  // namespace stampede::raft

#endif  // STAMPEDE_INVARIANTS_RAFT_LEADER_COMPLETENESS_H_
