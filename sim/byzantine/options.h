// The Byzantine faults of one run. docs/byzantine.md explains them.
#ifndef STAMPEDE_SIM_BYZANTINE_OPTIONS_H_
#define STAMPEDE_SIM_BYZANTINE_OPTIONS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/node_id.h"

namespace stampede {

// The scalar values of a message as text, by paths such as "request.amount" or "votes.size".
using FlatFields = std::map<std::string, std::string>;

// Until healing, each message of this type and link that has the values `with` gets the values
// `says`, and its numbers change by `adds`. The protocol's hook must be able to tell that lie, so
// no scenario can forge a signature.
struct MessageLie {
  std::string type;
  NodeId from;
  std::optional<NodeId> to;  // none: every receiver
  FlatFields with;
  FlatFields says;
  std::map<std::string, std::int64_t> adds = {};
  STAMPEDE_FIELDS(MessageLie, type, from, to, with, says, adds)

  std::string Link() const;  // "Prepare r0->r2"
  // The values that it gives a message with these fields. Nothing if it does not apply to them.
  std::optional<FlatFields> ValuesFor(const FlatFields& truth) const;
  // Whether it may have given a message these fields.
  bool Explains(const FlatFields& told) const;
};

// The engine counts twins among its replicas, after the protocol's own. Cluster::replicas does not.
struct ByzantineOptions {
  ReplicaSet replicas;
  std::vector<NodeId> twins;  // the identity of each
  std::vector<MessageLie> lies;
  std::uint64_t lie_salt = 0;  // of further, random lies; 0: there are none
  STAMPEDE_FIELDS(ByzantineOptions, replicas, twins, lies, lie_salt)

  // Convert a number of replicas.
  std::uint16_t WithTwins(std::size_t count) const {
    return static_cast<std::uint16_t>(count + twins.size());
  }
  std::uint16_t WithoutTwins(std::size_t count) const {
    return static_cast<std::uint16_t>(count - twins.size());
  }
  // `identities` is Cluster::replicas. REQUIRES: the node exists.
  NodeId IdentityOf(NodeId node, std::size_t identities) const {
    return node.is_client() || node.index() < identities ? node : twins[node.index() - identities];
  }

  absl::Status Validate(std::size_t identities) const;
  // "r0 is Byzantine, and r4 is its twin", for each such replica.
  std::vector<std::string> Describe(std::size_t identities) const;
};

struct FaultChoice;

// The faults of a hunt's run with up to `budget` Byzantine replicas.
ByzantineOptions DrawByzantine(std::uint64_t key, std::uint16_t identities, int budget,
                               const FaultChoice& faults, bool can_lie);

}  // namespace stampede

#endif  // STAMPEDE_SIM_BYZANTINE_OPTIONS_H_
