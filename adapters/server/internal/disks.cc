#include "stampede/node/internal/disks.h"

#include <algorithm>
#include <fcntl.h>

#include "stampede/core/wire/wire.h"
#include "stampede/node/internal/hello.h"

namespace stampede::internal {
namespace {

// The state in the log is this, and for each node the number of its writes and its disk. A change
// is a slot and a write.
struct LogHead {
  std::string cluster;
  std::string protocol;
  std::uint16_t replicas = 0;
  Incarnation process;
  std::vector<WireType> schema;
  STAMPEDE_FIELDS(LogHead, cluster, protocol, replicas, process, schema)
};

std::string OwnerOfLog(const std::string& cluster, const std::string& protocol,
                       std::uint16_t replicas, const std::vector<NodeId>& nodes) {
  return Printable(ShowNodes(nodes) + " of the cluster '" + cluster + "' of " +
                   std::to_string(replicas) + " replicas of " + protocol);
}

}  // namespace

absl::Status Disks::Open(std::uint64_t seed) {
  seed_ = seed;
  incarnation_ = {options_.nodes, Mix(seed, 0),
                  static_cast<std::uint32_t>(options_.first_incarnation)};
  const auto bytes = file_.Open();
  if (!bytes.ok() || bytes->empty()) return bytes.status();
  const absl::Status status = Load(*bytes);
  if (status.ok() && dropped_ > 0) {
    auto copy = PosixFile::Open(file_.path() + ".torn", O_WRONLY | O_CREAT | O_TRUNC);
    if (copy.ok()) copy->WriteAt(0, *bytes).IgnoreError();
  }
  if (status.ok()) return status;
  return {status.code(), file_.path() + ": " + std::string(status.message())};
}

absl::Status Disks::Load(std::string_view bytes) {
  const auto contents = ParseLog(bytes);
  if (!contents.ok()) return contents.status();
  const auto unreadable = [] {
    return absl::DataLossError("its checksums are right, but this program cannot read it");
  };
  WireReader in(contents->front(), host_.scene_of_disks());
  LogHead head;
  Decode(in, head);
  if (!in.ok()) return unreadable();
  const ClusterSettings& own = facts_.cluster;
  if (head.cluster != own.name || head.protocol != own.protocol || head.replicas != own.replicas ||
      head.process.nodes != options_.nodes) {
    return absl::FailedPreconditionError(
        "it belongs to " +
        OwnerOfLog(head.cluster, head.protocol, head.replicas, head.process.nodes) + ", not to " +
        OwnerOfLog(own.name, own.protocol, own.replicas, options_.nodes));
  }
  if (const std::string other = DifferenceOfSchemas(facts_.disks, head.schema); !other.empty())
    return absl::FailedPreconditionError("another program has written it: " + other);
  incarnation_ = head.process;
  incarnation_.number =
      std::max(incarnation_.number + 1, static_cast<std::uint32_t>(options_.first_incarnation));
  const std::string_view last = contents->back();
  const std::string_view tail =
      bytes.substr(static_cast<std::size_t>(last.data() + last.size() - bytes.data()));
  dropped_ = tail.find_last_not_of('\0') + 1;

  for (std::size_t slot = 0; slot < writes_.size(); ++slot) {
    writes_[slot] = in.Unsigned();
    host_.LoadDisk(slot, in);
  }
  for (std::size_t batch = 1; batch < contents->size() && in.done(); ++batch) {
    in = WireReader((*contents)[batch], host_.scene_of_disks());
    while (!in.rest().empty()) {
      const std::size_t slot = in.Unsigned(writes_.size() - 1);
      host_.LoadWrite(slot, in);
      ++writes_[slot];
    }
  }
  return in.done() ? absl::OkStatus() : unreadable();
}

void Disks::Write(std::size_t slot, std::size_t effect) {
  ++writes_[slot];
  WireWriter(changes_).Unsigned(slot);
  host_.TakeValue(slot, effect, changes_);
}

absl::Status Disks::Sync() {
  if (rewrites_ > 0 && changes_.empty()) return absl::OkStatus();
  if (rewrites_ > 0 && !file_.IsWorthRewriting()) {
    absl::Status status = file_.Append(changes_);
    changes_.clear();
    return status;
  }
  changes_.clear();
  std::string state;
  WireWriter out(state);
  const ClusterSettings& own = facts_.cluster;
  Encode(out, LogHead{own.name, own.protocol, own.replicas, incarnation_, facts_.disks});
  for (std::size_t slot = 0; slot < writes_.size(); ++slot) {
    out.Unsigned(writes_[slot]);
    host_.SaveDisk(slot, out);
  }
  return file_.Rewrite(state, Mix(seed_, ++rewrites_));
}

}  // namespace stampede::internal
