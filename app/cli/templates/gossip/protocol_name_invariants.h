// The invariants of the protocol, which are checked after every step.
#ifndef PROTOCOL_NAME_INVARIANTS_H_
#define PROTOCOL_NAME_INVARIANTS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "protocol_name.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"

// Unlike a node, an invariant can see the states of all nodes at once.
class CountedFirst {
 public:
  static constexpr stampede::InvariantInfo kInfo = {
      "counted-first", "nobody knows of more events than the node that counted them"};
  static constexpr stampede::Scope kScope = stampede::Scope::kState;

  void Start(const stampede::Cluster<ProtocolName>&) {}

  // A step changes one node. Its count of another node may be too high, or its own count too low.
  std::optional<stampede::Violation> After(const stampede::Observation<ProtocolName>& seen,
                                           const stampede::GhostState<ProtocolName>&) {
    for (std::uint16_t i = 0; i < seen.replicas.size(); ++i) {
      const auto other = stampede::NodeId::Replica(i);
      if (auto broken = Check(seen, seen.node, other)) return broken;
      if (auto broken = Check(seen, other, seen.node)) return broken;
    }
    return std::nullopt;
  }

 private:
  static std::optional<stampede::Violation> Check(const stampede::Observation<ProtocolName>& seen,
                                                  stampede::NodeId knows, stampede::NodeId counts) {
    const std::uint64_t known = CountOf(seen.replica(knows), counts);
    const std::uint64_t counted = CountOf(seen.replica(counts), counts);
    if (known <= counted) return std::nullopt;
    return stampede::Violated(kInfo, seen,
                              knows.ToString() + " knows of " + std::to_string(known) +
                                  " events of " + counts.ToString() + ", which knows of " +
                                  std::to_string(counted),
                              {});
  }
  static std::uint64_t CountOf(const ProtocolName::Replica& replica, stampede::NodeId node) {
    return replica.known.empty() ? 0 : replica.known[node.index()];  // empty before its first boot
  }
};

// The invariants are checked in this order. Stampede also checks the assertions in steps, and that
// all nodes converge after the faults heal.
using ProtocolNameInvariants = stampede::InvariantSet<ProtocolName, CountedFirst>;

template <>
struct stampede::InvariantsOf<ProtocolName> {
  using Type = ::ProtocolNameInvariants;
};

#endif  // PROTOCOL_NAME_INVARIANTS_H_
