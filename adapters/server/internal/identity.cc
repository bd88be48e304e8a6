#include "stampede/node/internal/identity.h"

#include <algorithm>
#include <functional>

namespace stampede::internal {
namespace {

bool Runs(const Identity& identity, NodeId node) {
  return std::ranges::binary_search(identity.process.nodes, node);
}

bool IsSameStart(const Identity& a, const Identity& b) {
  return a.process.disk == b.process.disk && a.process.number == b.process.number &&
         (a.start == b.start || a.start == 0 || b.start == 0);
}

// Whether `known` is not among the earlier starts of `peer`, though these reach back to it.
bool HasMissed(const Identity& peer, const Identity& known) {
  const std::vector<std::uint64_t>& starts = peer.earlier_starts;
  if (!known.has_booted || known.start == 0 || peer.process.number <= known.process.number)
    return false;
  const std::size_t ago = peer.process.number - known.process.number;
  return ago <= starts.size() && starts[starts.size() - ago] != known.start;
}

// Whether `peer` may run `node` after `known` has.
bool Follows(const Identity& peer, const Identity& known, NodeId node) {
  if (IsSameStart(peer, known)) return true;
  if (node.is_client()) {
    // A client boots when a majority has granted its claim. That beats a claim that may have
    // failed.
    const bool has_won = peer.has_replica() || peer.has_booted;
    return peer.process.number > known.process.number || (has_won && !known.has_booted);
  }
  if (peer.process.disk != known.process.disk) return peer.replaces > known.process.number;
  // A replica that ends before it boots keeps its number.
  return peer.process.number >= known.process.number + (known.has_booted ? 1 : 0) &&
         !HasMissed(peer, known);
}

}  // namespace

Admission MetPeers::Judge(const Identity& peer) const {
  Admission worst;
  const auto refuse = [&worst](std::uint32_t next, const std::string& why) {
    if (next > worst.next) worst = {why, next};
  };
  for (const NodeId node : peer.process.nodes) {
    const auto known =
        std::ranges::find_if(processes, [node](const Identity& one) { return Runs(one, node); });
    if (known == processes.end()) {
      if (!peer.has_replica() && !peer.has_booted && peer.process.number < floor)
        refuse(floor, node.ToString() + " may have had that incarnation before");
      continue;
    }
    const NodeId host = known->process.nodes.front();
    if (known->has_replica() && host != peer.process.nodes.front())
      return {node.ToString() + " belongs to the process of " + host.ToString(), 0};
    if (Follows(peer, *known, node)) continue;
    const bool has_moved = !node.is_client() && peer.process.disk != known->process.disk;
    refuse(known->process.number + 1,
           node.ToString() + " has had incarnation " + std::to_string(known->process.number) +
               " before" +
               (has_moved ? ", with another data directory"
                : !node.is_client() && HasMissed(peer, *known)
                    ? ", which this copy of its data directory has no record of"
                    : ""));
  }
  return worst;
}

bool MetPeers::Add(const Identity& peer) {
  Identity added = {peer.process, peer.start, peer.replaces, peer.has_booted};

  std::vector<NodeId>& nodes = added.process.nodes;
  for (const Identity& known : processes) {
    const bool stays = IsSameStart(peer, known)
                           ? known.has_booted || !peer.has_booted
                           : !peer.has_replica() && known.process.number > peer.process.number;
    if (stays) std::erase_if(nodes, [&known](NodeId node) { return Runs(known, node); });
  }
  if (nodes.empty()) return false;
  for (Identity& known : processes)
    std::erase_if(known.process.nodes, [&added](NodeId node) { return Runs(added, node); });
  std::erase_if(processes, [](const Identity& known) { return known.process.nodes.empty(); });
  processes.push_back(std::move(added));
  return true;
}

bool IsWellFormed(const Incarnation& process) {
  const std::vector<NodeId>& nodes = process.nodes;
  return !nodes.empty() && process.number <= kLastIncarnation &&
         std::adjacent_find(nodes.begin(), nodes.end(), std::greater_equal<>()) == nodes.end();
}

}  // namespace stampede::internal
