// AnyHost: the nodes of one process, without their types. The server is compiled once against it,
// and holds messages, timers, operations and results as bytes (core/wire/wire.h).
#ifndef STAMPEDE_NODE_INTERNAL_ANY_HOST_H_
#define STAMPEDE_NODE_INTERNAL_ANY_HOST_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/core/effects.h"
#include "stampede/core/text/setting_info.h"
#include "stampede/core/versions.h"
#include "stampede/core/wire/record.h"
#include "stampede/core/wire/schema.h"
#include "stampede/node/options.h"

namespace stampede::internal {

// An effect without its value.
struct HostedEffect {
  EffectKind kind{};
  bool at_once = false;
  NodeId to;
  Duration delay;
  SyncToken token;
  OperationNumber operation;
};

struct HostFacts {
  struct Schemas {
    std::vector<WireType> messages;
    std::vector<WireType> disks;
  };

  ClusterSettings cluster;
  GroupSizes groups = {};  // also where the settings leave them open
  Versions versions;
  std::uint32_t version = 1;     // of this process
  std::vector<Schemas> schemas;  // of the versions from 1 to the newest, and then with every field
  bool ordered = false;
  std::uint16_t most_outstanding = 1;
  // Peers may have a kBehaviour that is up to this much lower, since a release of Stampede may
  // change the steps of a shipped protocol without a new version of the user's.
  std::uint32_t earlier_peer_behaviours = 0;
};

// A slot is a place in ServerOptions::nodes.
class AnyHost {
 public:
  virtual ~AnyHost() = default;

  virtual std::vector<SettingInfo> ListSettings() const = 0;
  // Makes the nodes, with empty disks. All that follows requires it.
  virtual absl::StatusOr<HostFacts> Configure(const ServerOptions& options) = 0;

  // These set the input of the next step. The bytes of a message may be anything.
  virtual void GiveBoot(std::size_t slot, std::uint32_t incarnation) = 0;
  virtual bool GiveMessage(NodeId from, std::string_view bytes, std::uint32_t version) = 0;
  virtual void GiveTimer(std::string_view bytes) = 0;
  virtual void GiveSynced(SyncToken token) = 0;
  virtual void GiveOperation(std::string_view bytes, OperationNumber number) = 0;
  virtual std::span<const HostedEffect> Step(std::size_t slot, LocalTime now,
                                             std::uint64_t entropy) = 0;

  // Of the latest step:
  virtual std::string_view failed_claim() const = 0;
  virtual void NameOperation(std::size_t effect, OperationNumber number) = 0;
  virtual std::uint64_t Digest() const = 0;
  virtual RecordedTimer ShowTimer() const = 0;
  virtual std::string ShowOperation() const = 0;  // JSON
  // Appends the effect's message, timer or result. Appends its write, and does it to the disk.
  virtual void TakeValue(std::size_t slot, std::size_t effect, std::string& bytes) = 0;
  // Such a message for a peer of an older version; "" if it is none that a peer would take.
  virtual std::string InVersion(std::string_view message, std::uint32_t version) const = 0;

  // The disk of a node, after all its writes so far.
  virtual void SaveDisk(std::size_t slot, WireWriter& out) const = 0;
  virtual void LoadDisk(std::size_t slot, WireReader& in) = 0;
  virtual void LoadWrite(std::size_t slot, WireReader& in) = 0;
  virtual WireScene SceneOfDisks(std::uint32_t version) const = 0;

  // From JSON to bytes, and from bytes to JSON.
  virtual absl::StatusOr<std::string> ParseOperation(std::string_view json) const = 0;
  virtual std::string ShowResult(std::string_view bytes) const = 0;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_ANY_HOST_H_
