#include "stampede/core/connectivity.h"

#include <optional>
#include <utility>

namespace stampede {

void Connectivity::Reset(std::uint16_t replicas, std::uint16_t clients) {
  replicas_ = replicas;
  running_ = ReplicaSet::First(replicas);
  full_disks_ = {};
  anything_lasts_ = loses_ = false;
  whole_ = true;
  nodes_.assign(std::size_t{replicas} + clients, {running_, running_, running_});
}

Connectivity Connectivity::Among(std::uint16_t first, std::uint16_t count) const {
  const ReplicaSet all = ReplicaSet::First(count);
  const auto inward = [&](ReplicaSet set) { return ReplicaSet::OfBits(set.bits() >> first) & all; };
  Connectivity among;
  among.replicas_ = count;
  among.running_ = inward(running_);
  among.full_disks_ = inward(full_disks_);
  among.anything_lasts_ = anything_lasts_;
  among.loses_ = loses_;
  for (std::size_t slot = first; slot < std::size_t{first} + count; ++slot) {
    const Node& node = nodes_[slot];
    among.nodes_.push_back(
        {inward(node.reached), inward(node.heard), inward(node.in_touch), inward(node.lossy)});
    among.whole_ = among.whole_ && inward(node.in_touch) == all;
  }
  return among;
}

void Connectivity::AddClientsOf(const Connectivity& all, std::uint16_t first,
                                std::uint16_t clients) {
  const auto inward = [&](ReplicaSet set) {
    return ReplicaSet::OfBits(set.bits() >> first) & ReplicaSet::First(replicas_);
  };
  for (std::size_t client = 0; client < clients; ++client) {
    const Node& node = all.nodes_[(all.replicas_ + client) % all.nodes_.size()];
    nodes_.push_back(
        {inward(node.reached), inward(node.heard), inward(node.in_touch), inward(node.lossy)});
  }
}

void Connectivity::Part(NodeId a, NodeId b) {
  whole_ = false;
  if (!b.is_client()) nodes_[SlotOf(a)].in_touch.Remove(b);
  if (!a.is_client()) nodes_[SlotOf(b)].in_touch.Remove(a);
}

void Connectivity::Cut(NodeId from, NodeId to) {
  if (!to.is_client()) nodes_[SlotOf(from)].reached.Remove(to);
  if (!from.is_client()) nodes_[SlotOf(to)].heard.Remove(from);
  Part(from, to);
}

void Connectivity::Lossy(NodeId from, NodeId to) {
  if (!from.is_client()) nodes_[SlotOf(to)].lossy.Add(from);
  Part(from, to);
}

bool Connectivity::CutLossyLinks() {
  bool any = false;
  for (const NodeId to : ReplicaSet::First(replicas_)) {
    for (const NodeId from : At(to).lossy& At(to).heard) {
      Cut(from, to);
      any = true;
    }
  }
  return any;
}

void Connectivity::Slow(NodeId a, NodeId b) {
  Part(a, b);
}

ReplicaSet Connected(ReplicaSet among, int least, const Connectivity& connectivity) {
  ReplicaSet rest = among & connectivity.running();
  while (rest.size() >= least) {
    NodeId loneliest;
    int fewest = rest.size();
    for (const NodeId id : rest) {
      const int in_touch = (connectivity.InTouchWith(id) & rest).size();
      if (in_touch >= fewest) continue;
      fewest = in_touch;
      loneliest = id;
    }
    if (fewest == rest.size()) return rest;
    rest.Remove(loneliest);
  }
  return {};
}

// A leader can stay if it is in touch with all of `core`, or with a majority while all of `core`
// hear it. Example with seven replicas: r3->r0 and r6->r0 are cut. r0 keeps its majority and no
// replica suspects it, even if `core` contains r3 and r6.
ReplicaSet LastingLeaders(ReplicaSet core, ReplicaSet members, const Connectivity& connectivity,
                          std::span<const ReplicaSummary> summaries) {
  ReplicaSet leaders;
  if (core.empty()) return leaders;
  const auto term = [summaries](NodeId id) {
    return std::pair(summaries[id.index()].epoch, summaries[id.index()].term);
  };
  std::optional<NodeId> latest;
  for (const NodeId id : connectivity.running()) {
    if (!summaries[id.index()].leading) continue;
    if (core.Contains(id)) leaders.Add(id);
    const ReplicaSet in_touch = connectivity.InTouchWith(id);
    const bool followed = (core - connectivity.ReachedBy(id)).empty() &&
                          2 * (in_touch & members).size() > members.size();
    const bool stays = core.Contains(id) || (core - in_touch).empty() || followed;
    if (stays && (!latest.has_value() || term(id) > term(*latest))) latest = id;
  }
  if (latest.has_value()) leaders.Add(*latest);
  return leaders;
}

ReplicaSet ConnectedMajority(ReplicaSet members, const Connectivity& connectivity) {
  return Connected(members, members.size() / 2 + 1, connectivity);
}

ReplicaSet LedMajority(ReplicaSet members, const Connectivity& connectivity,
                       std::span<const ReplicaSummary> summaries) {
  ReplicaSet led;
  std::pair<std::uint64_t, std::uint64_t> latest;  // epoch and term
  for (const NodeId id : members& connectivity.running()) {
    if (id.index() >= summaries.size()) break;  // without summaries the leader is unknown
    const ReplicaSummary& summary = summaries[id.index()];
    const std::pair term(summary.epoch, summary.term);
    const ReplicaSet followers = connectivity.InTouchWith(id) & members;
    if (!summary.leading || followers.size() <= members.size() / 2) continue;
    if (!led.empty() && term < latest) continue;
    led = followers;
    latest = term;
  }
  if (!led.empty()) return led;
  ReplicaSet majority = ConnectedMajority(members, connectivity);
  for (const NodeId id : majority) {
    for (const NodeId outside : connectivity.InTouchWith(id) - majority) {
      const int voters = (connectivity.InTouchWith(outside) & members).size();
      if (!members.Contains(outside) || 2 * voters > members.size()) return {};
    }
  }
  // A leader that is only slow may stay. If r0 has a slow disk and r0-r2 is cut, r1 keeps following
  // r0 and refuses to elect r2, so r2 stays behind. r1 makes progress whoever leads, unless
  // r0's disk is full: then r0 keeps its quorum, but only r1 can store an entry.
  for (const NodeId id : members& connectivity.running()) {
    if (id.index() >= summaries.size() || !summaries[id.index()].leading) continue;
    const ReplicaSet followers = connectivity.ReachedBy(id) & connectivity.HeardBy(id) & members;
    if (followers.size() <= members.size() / 2) continue;
    if ((followers - connectivity.full_disks()).size() <= members.size() / 2) return {};
    majority = majority & followers;
  }
  return majority;
}

}  // namespace stampede
