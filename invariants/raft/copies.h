#ifndef STAMPEDE_INVARIANTS_RAFT_COPIES_H_
#define STAMPEDE_INVARIANTS_RAFT_COPIES_H_

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "stampede/core/fingerprint.h"
#include "stampede/core/raft/raft.h"
#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"

namespace stampede::raft {

// Whether `log` holds the first `index` entries of `original`. Entries that either log has dropped
// count as equal. REQUIRES: index <= original.last().
inline bool HoldsCopy(const Log& log, const Log& original, Index index) {
  if (log.last() < index) return false;
  if (index.value() < log.dropped() || index.value() < original.dropped()) return true;
  return log.ChainAt(index.value()) == original.ChainAt(index.value());
}

// Whether a replica's disk has lost its contents. The invariants then expect nothing of the disk.
template <class P>
bool IsDiskLost(const Observation<P>& seen, NodeId id) {
  const Record& disk = seen.disks[id.index()];
  return disk.lost || (!disk.started && seen.cluster.config.disks_fail);
}

// Every entry that a leader counts as replicated to a follower is on that follower's disk. The
// follower keeps the entry as long as it follows that leader.
template <class P>
class Copies {
 public:
  static constexpr InvariantInfo kInfo = {
      "copies",
      "entries that a leader counts as copies are on the follower's disk, and stay there"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "copies that a leader counts";

  void Start(const Cluster<P>& cluster) { known_.assign(cluster.replicas, {}); }

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    const auto is_counted = [](const auto& peer) { return peer.match > Index(); };
    return seen.summary().leading && std::ranges::any_of(seen.replica().lead.peers, is_counted);
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    if (seen.summary().leading) return CheckLeader(seen);
    for (const NodeId leader : seen.up) {
      const Replica& leads = seen.replica(leader);
      if (!seen.summary(leader).leading || leads.term != seen.replica().term) continue;
      const Index match = leads.lead.peers[seen.node.index()].match;
      if (match > leads.log.last() || IsDiskLost(seen, seen.node)) continue;
      if (HoldsCopy(seen.replica().log, leads.log, match)) continue;
      return Report(seen, leader, seen.node, match, "no longer holds them", "copy-removed");
    }
    return std::nullopt;
  }

 private:
  struct Known {
    Term term;
    std::vector<Index> matches;
    STAMPEDE_FIELDS(Known, term, matches)
  };

  std::optional<Violation> CheckLeader(const Observation<P>& seen) {
    const Replica& leader = seen.replica();
    Known& known = known_[seen.node.index()];
    if (known.term != leader.term) known = {leader.term, {}};
    known.matches.resize(leader.lead.peers.size());
    for (const NodeId id : seen.all_replicas()) {
      const Index match = leader.lead.peers[id.index()].match;
      Index& before = known.matches[id.index()];
      if (match == before) continue;
      if (match < before)
        return Report(seen, seen.node, id, before, "has acknowledged them", "lower-match");
      before = match;
      const Record& disk = seen.disks[id.index()];
      if (disk.term > leader.term || IsDiskLost(seen, id)) continue;  // may have a new leader
      if (match > leader.log.last() || !HoldsCopy(disk.log, leader.log, match)) {
        return Report(seen, seen.node, id, match, "does not hold them on its disk",
                      "copy-not-on-disk");
      }
    }
    return std::nullopt;
  }

  static Violation Report(const Observation<P>& seen, NodeId leader, NodeId follower, Index match,
                          const std::string& but, const char* kind) {
    return Violated(kInfo, seen,
                    leader.ToString() + " counts " + follower.ToString() +
                        " for the entries up to " + Show(match) + ", and that replica " + but,
                    {leader.ToString() + " holds " + Show(seen.replica(leader).log),
                     follower.ToString() + " holds " + Show(seen.replica(follower).log) +
                         ", on its disk " + Show(seen.disks[follower.index()].log)},
                    {kind, {leader, follower}});
  }

  std::vector<Known> known_;  // by leader

 public:
  STAMPEDE_FIELDS(Copies, known_)
};

}  // namespace stampede::raft

#endif  // STAMPEDE_INVARIANTS_RAFT_COPIES_H_
