// The invariants of the protocol, which are checked after every step.
#ifndef PROTOCOL_NAME_INVARIANTS_H_
#define PROTOCOL_NAME_INVARIANTS_H_

#include <optional>

#include "protocol_name.h"
#include "stampede/core/show.h"
#include "stampede/invariants/key_value_history.h"

// This invariant reads the nodes' disks, because a crash may just have erased their memory.
class OnMajority {
 public:
  static constexpr stampede::InvariantInfo kInfo = {
      "on-majority",
      "an operation ends only when a majority of disks has its record, or a newer one"};
  static constexpr stampede::Scope kScope = stampede::Scope::kAll;  // also check clients' steps

  void Start(const stampede::Cluster<ProtocolName>&) {}

  bool Concerns(const stampede::Observation<ProtocolName>& seen,
                const stampede::GhostState<ProtocolName>&) const {
    return seen.effects.Answers();
  }

  std::optional<stampede::Violation> After(const stampede::Observation<ProtocolName>& seen,
                                           const stampede::GhostState<ProtocolName>&) {
    const ProtocolName::Client& client = seen.client();
    const stampede::ReplicaGroup group = ProtocolName::GroupOf(seen.cluster.layout(), client.key);
    int disks = 0;
    for (const stampede::NodeId id : group.members()) {
      if (seen.disks[id.index()].records.Get(client.key).version >= client.record.version) ++disks;
    }
    if (disks >= group.majority()) return std::nullopt;
    return stampede::Violated(kInfo, seen, "only a minority of " + group.name() + " has the record",
                              {stampede::Show(client.record)});
  }
};

// Translates operations and results for the linearizability checker's key-value model.
template <>
struct stampede::HistoryOf<ProtocolName> : stampede::KeyValueHistory<::ProtocolName> {
  static Access AccessOf(const ::ProtocolName::Operation& operation) {
    return operation.put.has_value() ? Write(operation.key, *operation.put) : Read(operation.key);
  }
  static Value ValueOf(::ProtocolName::Result result) { return result; }
};

// The invariants are checked in this order. Stampede also checks the assertions in steps, and that
// every operation completes after the faults heal.
using ProtocolNameInvariants =
    stampede::InvariantSet<ProtocolName, OnMajority, stampede::Linearizability<ProtocolName>>;

template <>
struct stampede::InvariantsOf<ProtocolName> {
  using Type = ::ProtocolNameInvariants;
};

#endif  // PROTOCOL_NAME_INVARIANTS_H_
