#include "stampede/node/internal/disks.h"

#include <algorithm>
#include <fcntl.h>
#include <optional>
#include <utility>

#include "stampede/core/process/folders.h"
#include "stampede/core/wire/frame.h"
#include "stampede/core/wire/wire.h"
#include "stampede/node/internal/hello.h"

namespace stampede::internal {
namespace {

// The state in the log is this, and for each node the number of its writes and its disk. A change
// is a slot and a write, or the slot after the last and the Identity of a peer.
struct LogHead {
  std::string cluster;
  std::string protocol;
  std::uint16_t replicas = 0;
  Incarnation process;
  std::vector<WireType> schema;
  std::uint32_t version = 1;  // of the protocol
  std::optional<GroupSizes> groups;
  std::uint32_t replaces = 0;
  bool has_booted = true;
  // A log of version 1 does not say which incarnations its clients have had.
  MetPeers met = {{}, 1 << 15};
  STAMPEDE_FIELDS(LogHead, cluster, protocol, replicas, process, schema, version, groups, replaces,
                  has_booted, met)
  STAMPEDE_SINCE(2, version, groups, replaces, has_booted, met)  // of the format
};

std::string ShowGroupSizes(const GroupSizes& sizes) {
  std::string text;
  for (const std::uint8_t size : sizes) {
    if (size > 0) text.append(text.empty() ? "" : "+").append(std::to_string(size));
  }
  return text;
}

std::string OwnerOfLog(const std::string& cluster, const std::string& protocol,
                       std::uint16_t replicas, const std::vector<NodeId>& nodes) {
  return Printable(ShowNodes(nodes) + " of the cluster '" + cluster + "' of " +
                   std::to_string(replicas) + " replicas of " + protocol);
}

// Why this process cannot go on with a log of that version; "" if it can.
std::string WhyNotOfVersion(const HostFacts& facts, std::uint32_t version) {
  if (1 <= version && version <= facts.version) return "";
  const std::string written = "version " + std::to_string(version) + " has written it, and ";
  if (version == 0 || version > facts.versions.newest) {
    return written + "this program ends at version " + std::to_string(facts.versions.newest) +
           ". If the later program can roll back, first start it with --as-version";
  }
  if (!facts.versions.rolls_back) return written + "the protocol does not roll back";
  return version == facts.version + 1 ? "" : written + "a node rolls back by one version at a time";
}

// Why the log is not this process's; "" if it is.
std::string WhyNotOwnLog(const LogHead& head, const HostFacts& facts,
                         const std::vector<NodeId>& nodes) {
  const ClusterSettings& own = facts.cluster;
  if (head.cluster != own.name || head.protocol != own.protocol || head.replicas != own.replicas ||
      head.process.nodes != nodes) {
    return "it belongs to " +
           OwnerOfLog(head.cluster, head.protocol, head.replicas, head.process.nodes) +
           ", not to " + OwnerOfLog(own.name, own.protocol, own.replicas, nodes);
  }
  if (head.groups.value_or(facts.groups) != facts.groups) {
    return "it belongs to a cluster with groups of " + ShowGroupSizes(*head.groups) +
           " replicas, not of " + ShowGroupSizes(facts.groups) + "; check --group";
  }
  if (std::string why = WhyNotOfVersion(facts, head.version); !why.empty()) return why;
  const std::string other = DifferenceOfSchemas(facts.schemas[head.version - 1].disks, head.schema);
  if (other.empty()) return "";
  return "another program has written it: " + other +
         ". A later version may only add fields, with STAMPEDE_SINCE";
}

}  // namespace

absl::Status Disks::Open(std::uint64_t seed, bool needs_folder) {
  seed_ = seed;
  self_ = {{options_.nodes, Mix(seed, 0), 0}, Mix(Mix(seed, 0), 0) | 1};
  needs_folder_ = needs_folder || SizeOfFile(file_.path()) > 0;
  if (!needs_folder_) return absl::OkStatus();
  const auto bytes = file_.Open();
  if (!bytes.ok()) return bytes.status();
  has_folder_ = true;
  if (auto status = Read(*bytes); !status.ok()) return status;
  if (auto status = CheckRefusal(); !status.ok()) return status;
  // The flag may stay on a command line: it counts where it is beyond the log.
  if (options_.first_incarnation >= std::max(self_.process.number, 1U)) {
    self_.replaces = self_.process.number = static_cast<std::uint32_t>(options_.first_incarnation);
    self_.earlier_starts.clear();
  }
  return absl::OkStatus();
}

absl::Status Disks::Read(const std::string& bytes) {
  if (bytes.empty()) return absl::OkStatus();
  if (const absl::Status status = Load(bytes); !status.ok())
    return {status.code(), file_.path() + ": " + std::string(status.message())};
  return dropped_ > 0 ? SaveTornLog(bytes) : absl::OkStatus();
}

// The tail may hold acknowledged writes, so the copy is durable before the log is rewritten.
absl::Status Disks::SaveTornLog(const std::string& bytes) {
  for (int number = 1;; ++number) {
    torn_copy_ = file_.path() + ".torn." + std::to_string(number);
    if (SizeOfFile(torn_copy_) == 0) break;
    if (SizeOfFile(torn_copy_) != bytes.size()) continue;
    // A process that fails to start again and again must not fill the disk with copies.
    auto earlier = PosixFile::Open(torn_copy_, O_RDONLY);
    if (earlier.ok() && earlier->ReadAll().value_or("") == bytes) return absl::OkStatus();
  }
  auto copy = PosixFile::Open(file_.path() + ".torn.new", O_WRONLY | O_CREAT | O_TRUNC);
  if (!copy.ok()) return copy.status();
  absl::Status status = copy->WriteAt(0, bytes);
  if (status.ok()) status = copy->SyncData();
  if (status.ok()) status = copy->RenameTo(torn_copy_);
  return status.ok() ? SyncFoldersAbove(torn_copy_) : status;
}

// Each start counts, so a process that is started again and again would outgrow its refusal.
absl::Status Disks::CheckRefusal() {
  const auto refusal = file_.ReadRefusal();
  if (!refusal.ok() || refusal->empty()) return refusal.status();
  if (options_.first_incarnation >= std::max(self_.process.number, 1U))
    return file_.WriteRefusal("");
  return absl::FailedPreconditionError(file_.refusal_path() + ": " +
                                       Printable(refusal->substr(0, refusal->find('\n'))));
}

absl::Status Disks::Load(std::string_view bytes) {
  const auto contents = ParseLog(bytes);
  if (!contents.ok()) return contents.status();
  const auto unreadable = [] {
    return absl::DataLossError("its checksums are right, but this program cannot read it");
  };
  WireReader in(contents->front(), {.version = VersionOfFormat(bytes, kLogMagic)});
  LogHead head;
  Decode(in, head);
  if (!in.ok() || !IsWellFormed(head.process) ||
      !std::ranges::all_of(head.met.processes, IsWellFormed, &Identity::process))
    return unreadable();
  if (const std::string why = WhyNotOwnLog(head, facts_, options_.nodes); !why.empty())
    return absl::FailedPreconditionError(why);
  is_used_ = head.has_booted;
  self_.process = head.process;
  self_.process.number += is_used_ ? 1 : 0;
  self_.replaces = head.replaces;
  if (self_.has_replica()) met_ = std::move(head.met);
  const std::string_view last = contents->back();
  const std::string_view tail =
      bytes.substr(static_cast<std::size_t>(last.data() + last.size() - bytes.data()));
  dropped_ = tail.find_last_not_of('\0') + 1;

  const WireScene scene = host_.SceneOfDisks(head.version);
  in = WireReader(in.rest(), scene);
  for (std::size_t slot = 0; slot < writes_.size(); ++slot) {
    writes_[slot] = in.Unsigned();
    host_.LoadDisk(slot, in);
  }
  if (!in.rest().empty()) Decode(in, self_.earlier_starts);

  for (std::size_t batch = 1; batch < contents->size() && in.done(); ++batch) {
    in = WireReader((*contents)[batch], scene);
    while (!in.rest().empty()) {
      if (const std::size_t slot = in.Unsigned(writes_.size()); slot < writes_.size()) {
        host_.LoadWrite(slot, in);
        ++writes_[slot];
        continue;
      }
      Identity peer;
      Decode(in, peer);
      if (!in.ok() || !IsWellFormed(peer.process)) return unreadable();
      met_.Add(peer);
    }
  }
  // A node that rolls back forgets the fields of the later version.
  for (std::size_t slot = 0; slot < writes_.size() && head.version > facts_.version && in.done();
       ++slot) {
    std::string disk;
    WireWriter out(disk, facts_.version);
    host_.SaveDisk(slot, out);
    WireReader again(disk, host_.SceneOfDisks(facts_.version));
    host_.LoadDisk(slot, again);
    if (!again.done()) return unreadable();
  }
  return in.done() ? absl::OkStatus() : unreadable();
}

void Disks::NoteBoot() {
  self_.has_booted = true;
  is_head_durable_ = false;
}

bool Disks::Meet(const Identity& peer) {
  if (!met_.Add(peer) || !self_.has_replica()) return false;
  WireWriter out(changes_);
  out.Unsigned(writes_.size());
  Encode(out, peer);
  return true;
}

void Disks::Write(std::size_t slot, std::size_t effect) {
  needs_folder_ = true;
  ++writes_[slot];
  WireWriter(changes_).Unsigned(slot);
  host_.TakeValue(slot, effect, changes_);
}

absl::Status Disks::Sync() {
  if (!needs_folder_) return absl::OkStatus();
  if (is_head_durable_ && changes_.empty()) return absl::OkStatus();
  if (!is_head_durable_ || file_.IsWorthRewriting()) return Rewrite();
  absl::Status status = file_.Append(changes_);
  changes_.clear();
  return status;
}

absl::Status Disks::Rewrite() {
  if (!std::exchange(has_folder_, true)) {
    const auto bytes = file_.Open();
    if (!bytes.ok()) return bytes.status();
    if (!bytes->empty())
      return absl::FailedPreconditionError("another process has made " + file_.path());
  }
  changes_.clear();
  const ClusterSettings& own = facts_.cluster;
  std::string state =
      Encoded(LogHead{own.name, own.protocol, own.replicas, self_.process,
                      facts_.schemas[facts_.version - 1].disks, facts_.version, facts_.groups,
                      self_.replaces, self_.has_booted, self_.has_replica() ? met_ : MetPeers()});
  WireWriter out(state, facts_.version);
  for (std::size_t slot = 0; slot < writes_.size(); ++slot) {
    out.Unsigned(writes_[slot]);
    host_.SaveDisk(slot, out);
  }
  std::vector<std::uint64_t> starts = self_.earlier_starts;
  if (self_.has_booted) starts.push_back(self_.start);
  if (starts.size() > kMostEarlierStarts) starts.erase(starts.begin());
  if (self_.has_replica()) Encode(out, starts);
  is_head_durable_ = true;

  return file_.Rewrite(state, Mix(seed_, ++rewrites_));
}

absl::Status Disks::Close() {
  return rewrites_ > 0 ? file_.Append("") : absl::OkStatus();
}

}  // namespace stampede::internal
