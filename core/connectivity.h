// Connectivity: which nodes can still communicate after healing, when only lasting faults remain.
#ifndef STAMPEDE_CORE_CONNECTIVITY_H_
#define STAMPEDE_CORE_CONNECTIVITY_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"

namespace stampede {

// The returned sets contain only running replicas. Every replica reaches itself.
class Connectivity {
 public:
  // Restores the fault-free state: all replicas run, and all messages arrive in time.
  void Reset(std::uint16_t replicas, std::uint16_t clients);

  // Whether any fault lasts, and whether all running nodes still reach each other.
  bool anything_lasts() const { return anything_lasts_; }
  bool whole() const { return whole_; }
  // Whether links go on to lose a few of their messages. They still count as working.
  bool loses() const { return loses_; }

  // Whether LedMajority replaces the protocol's progress condition, as in an experiment.
  bool assumes_led_majority() const { return assumes_led_majority_; }

  // The replicas that are neither permanently down nor permanently paused.
  ReplicaSet running() const { return running_; }
  // Those of them whose disks are permanently full. They may send, but acknowledge no write.
  ReplicaSet full_disks() const { return full_disks_ & running_; }
  // The replicas that messages of `from` eventually reach.
  ReplicaSet ReachedBy(NodeId from) const { return At(from).reached & running_; }
  // The replicas whose messages eventually reach `to`.
  ReplicaSet HeardBy(NodeId to) const { return At(to).heard & running_; }
  // Those of them of which no message is lost. On an ordered network a cut in one direction breaks
  // the connection again and again, so the other direction loses some messages and not others.
  ReplicaSet ReliablyHeardBy(NodeId to) const { return HeardBy(to) - At(to).lossy; }
  // The replicas that `node` reaches and hears within the protocol's timeouts.
  ReplicaSet InTouchWith(NodeId node) const { return At(node).in_touch & running_; }

  // The links among `count` replicas from number `first` on, which become r0, r1, ...
  Connectivity Among(std::uint16_t first, std::uint16_t count) const;
  // Gives a result of all.Among(first, ...) so many clients: those of `all`, and then its replicas,
  // whose sessions are clients of a part.
  void AddClientsOf(const Connectivity& all, std::uint16_t first, std::uint16_t clients);

  void SetRunning(ReplicaSet running) { running_ = running; }
  void SetDiskFull(NodeId replica) { full_disks_.Add(replica); }
  void SetLasting() { anything_lasts_ = true; }
  void SetLosing() { loses_ = true; }
  void AssumeLedMajority(bool assumes) { assumes_led_majority_ = assumes; }
  // Records that messages from `from` to `to` are lost.
  void Cut(NodeId from, NodeId to);
  // Records that some messages from `from` to `to` are lost.
  void Lossy(NodeId from, NodeId to);
  // Cuts the lossy links between replicas. Returns whether there were any.
  bool CutLossyLinks();
  // Records that messages between `a` and `b` take longer than the protocol's timeouts.
  void Slow(NodeId a, NodeId b);

 private:
  struct Node {
    ReplicaSet reached;
    ReplicaSet heard;
    ReplicaSet in_touch;
    ReplicaSet lossy = {};  // senders
  };
  std::size_t SlotOf(NodeId node) const {
    return node.is_client() ? replicas_ + std::size_t{node.index()} : node.index();
  }
  const Node& At(NodeId node) const { return nodes_[SlotOf(node)]; }
  void Part(NodeId a, NodeId b);

  std::uint16_t replicas_ = 0;
  ReplicaSet running_;
  ReplicaSet full_disks_;
  bool anything_lasts_ = false;
  bool whole_ = true;
  bool loses_ = false;
  bool assumes_led_majority_ = false;
  std::vector<Node> nodes_;  // replicas, then clients
};

// Returns at least `least` replicas of `among` that are all in touch with each other, or else the
// empty set. The search is greedy: it repeatedly drops the replica with the fewest contacts, so it
// can miss such a set if many links are broken. It never drops a replica that is in touch with all.
ReplicaSet Connected(ReplicaSet among, int least, const Connectivity& connectivity);

// The leaders that clients have to reach: those in `core`, and the one with the latest term among
// those that can stay leader.
ReplicaSet LastingLeaders(ReplicaSet core, ReplicaSet members, const Connectivity& connectivity,
                          std::span<const ReplicaSummary> summaries);

// Progress conditions for P::CanProgress (docs/contract.md). docs/liveness.md has a picture
// of each.
//
// A majority of `members` that are all in touch with each other, regardless of the leader. Suits
// protocols in which any replica can depose a leader that some replicas do not hear (VSR, Paxos).
ReplicaSet ConnectedMajority(ReplicaSet members, const Connectivity& connectivity);

// The latest leader that is in touch with a majority of `members`, and the members in touch with
// it. Suits protocols whose members keep a leader that they hear, even if others do not (Raft with
// pre-vote and check-quorum). Without such a leader, any replica of a connected majority may become
// leader. That majority is then returned only if no replica beside it could be elected.
ReplicaSet LedMajority(ReplicaSet members, const Connectivity& connectivity,
                       std::span<const ReplicaSummary> summaries);

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONNECTIVITY_H_
