// Who a process is, and whom it has met. Protocols rely on it that no incarnation of a node is
// there twice, and that a replica keeps its disk.
#ifndef STAMPEDE_NODE_INTERNAL_IDENTITY_H_
#define STAMPEDE_NODE_INTERNAL_IDENTITY_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "stampede/core/wire/record.h"

namespace stampede::internal {

inline constexpr std::uint32_t kLastIncarnation = 0x7FFFFFFF;
inline constexpr std::size_t kMostEarlierStarts = 1'000;

struct Identity {
  Incarnation process;
  std::uint64_t start = 0;  // drawn at each start; 0 for a peer that a log has without it
  // The latest --first-incarnation that took effect. With it the operator has declared that the
  // folder replaces those of all earlier incarnations.
  std::uint32_t replaces = 0;
  // Until then the incarnation is only claimed. Of a peer: as far as this process has seen.
  bool has_booted = false;
  // Of the latest incarnations before this one, the oldest first. An old copy of a folder catches
  // up in number by being started, but never has the starts that it has missed.
  std::vector<std::uint64_t> earlier_starts = {};
  STAMPEDE_FIELDS(Identity, process, start, replaces, has_booted)
  STAMPEDE_LEFT_OUT(earlier_starts)  // only a node's own are stored, at the end of its state

  using Wire = std::tuple<Incarnation, std::uint64_t, std::uint32_t, bool>;
  Wire ToWire() const { return {process, start, replaces, has_booted}; }
  bool FromWire(Wire wire) {
    std::tie(process, start, replaces, has_booted) = std::move(wire);
    return true;
  }

  bool has_replica() const { return !process.nodes.front().is_client(); }
};

// What one process answers to the identity of another.
struct Admission {
  std::string refusal;  // empty: it is accepted
  // The least incarnation that would be accepted; 0 if the refusal has another reason.
  std::uint32_t next = 0;
  STAMPEDE_FIELDS(Admission, refusal, next)
};

// The latest process of each node. A replica keeps this in its log.
struct MetPeers {
  std::vector<Identity> processes;  // each has a node, and no two have the same
  // The least incarnation for a client that it has not met.
  std::uint32_t floor = 0;
  STAMPEDE_FIELDS(MetPeers, processes, floor)

  Admission Judge(const Identity& peer) const;
  // Returns whether that has changed anything. REQUIRES: Judge() accepts it.
  bool Add(const Identity& peer);
};

// Whether it has nodes, in order, and a number that can be followed.
bool IsWellFormed(const Incarnation& process);

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_IDENTITY_H_
