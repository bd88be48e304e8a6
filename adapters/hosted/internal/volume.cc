#include "stampede/hosted/internal/volume.h"

#include <algorithm>
#include <iterator>
#include <sys/stat.h>

#include "stampede/core/process/fault_hits.h"
#include "stampede/hosted/env.h"
#include "stampede/hosted/internal/host.h"

namespace stampede::hosted::internal {

using ::stampede::internal::FaultHit;
using ::stampede::internal::ReportHitInStep;

void Volume::Mount(const Journal& journal) {
  journal_ = journal;
  image_ = ImageOf(journal);
}

void Volume::Do(Change change) {
  change.time = time_;
  if (journal_.empty() && env_.barrier_ > env_.synced_) journal_.Append({Change::Kind::kBlock});
  journal_.Append(change);
  image_.Apply(change);
}

void Volume::DoAlone(const Change& change) {
  if (env_.Logs()) env_.outlet_->LogOf(EffectKind::kWrite, image_.Show(change, 0));
  env_.BeforeChangeOfFile();
  Do(change);
  env_.AfterChangeOfFile();
}

Change Volume::NewName(std::string_view name, bool is_folder) const {
  const auto end = is_folder ? image_.contents.end() : image_.contents.lower_bound(kFolderBit);
  const std::uint64_t last = end == image_.contents.begin() ? 0 : std::prev(end)->first;
  const std::uint64_t inode = (is_folder && !IsFolder(last) ? kRootFolder : last) + 1;
  return {.kind = Change::Kind::kName, .inode = inode, .path = Bytes(std::string(name))};
}

std::uint64_t Volume::Create(std::string_view name, bool is_folder, std::uint32_t mode) {
  Change change = NewName(name, is_folder);
  change.mode = mode;
  DoAlone(change);
  return change.inode;
}

void Volume::Write(std::uint64_t inode, std::uint64_t offset, std::string_view bytes) {
  if (bytes.empty()) return;
  if (env_.Logs())
    env_.outlet_->LogOf(EffectKind::kWrite,
                        image_.Show({Change::Kind::kWrite, inode, offset}, bytes.size()));
  env_.BeforeChangeOfFile();
  while (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, kSectorSize - offset % kSectorSize);
    Do({Change::Kind::kWrite, inode, offset, Bytes(std::string(part))});
    offset += part.size();
    bytes.remove_prefix(part.size());
  }
  env_.AfterChangeOfFile();
}

// ext4 stops a write only where it needs a new block, and finds none.
std::size_t Volume::SizeOfWrite(std::uint64_t inode, std::uint64_t offset, std::size_t size,
                                bool is_direct) const {
  if (!faults_.short_writes) return size;
  const auto shorten = [size](std::size_t taken) {
    if (taken < size) ReportHitInStep(FaultHit::kShortWrite);
    return taken;
  };
  const Host& host = *env_.host_;
  if (host.file_system() == FileSystemKind::kPosix && !is_direct) return shorten(size - size / 2);
  constexpr std::uint64_t kBlock = Content::kBlockSize;
  const std::uint64_t first = std::max(offset + kBlock, offset + size / 2) / kBlock * kBlock;
  for (std::uint64_t at = first; at < offset + size && !is_direct; at += kBlock) {
    if (!image_.contents.at(inode).HasRoom(at, at + 1)) return shorten(at - offset);
  }
  return size;
}

// The target lies in the inode, so no crash leaves a link without it.
void Volume::CreateSymbolicLink(std::string_view name, std::string_view target) {
  const Change change = NewName(name, /*is_folder=*/false);
  Do({Change::Kind::kTarget, change.inode, 0, Bytes(std::string(target)), {}, S_IFLNK | 0777});
  DoAlone(change);
}

void Volume::Link(std::uint64_t inode, std::string_view name) {
  DoAlone({.kind = Change::Kind::kName, .inode = inode, .path = Bytes(std::string(name))});
}

void Volume::Resize(std::uint64_t inode, std::uint64_t size, bool reserves) {
  DoAlone({Change::Kind::kResize, inode, size, {}, {}, reserves ? Change::kReserves : 0});
}

void Volume::Rename(std::uint64_t inode, std::string_view from, std::string_view to) {
  DoAlone({Change::Kind::kName, inode, 0, Bytes(std::string(from)), Bytes(std::string(to))});
}

std::uint64_t Volume::GiveName(std::string_view name, bool is_folder) {
  const Change change = NewName(name, is_folder);
  Do(change);
  Do({Change::Kind::kGiven});
  return change.inode;
}

void Volume::GiveContent(std::uint64_t inode, std::string_view bytes) {
  Do({Change::Kind::kWrite, inode, 0, Bytes(std::string(bytes))});
  Do({Change::Kind::kGiven});
}

bool Volume::SyncFile(std::uint64_t inode, Done done, std::uint64_t begin, std::uint64_t end) {
  if (faults_.sync_errors) {
    ReportHitInStep(FaultHit::kSyncError);
    TellFailure("sync", inode, "the dirty pages will never be written");
    Do({Change::Kind::kSyncFailed, inode});
    failed_syncs_.push_back(inode);
    env_.AfterChangeOfFile();
    return false;
  }
  Sync({.kind = Change::Kind::kSyncFile, .inode = inode, .offset = begin, .end = end},
       std::move(done));
  return true;
}

void Volume::SyncFolder(std::string_view folder, Done done) {
  Sync({.kind = Change::Kind::kSyncFolder, .path = Bytes(std::string(folder))}, std::move(done));
}

void Volume::SyncAll(Done done) {
  Sync({Change::Kind::kSyncAll}, std::move(done));
}

// If the node never uses the volume, its journal stays empty and costs nothing.
void Volume::Sync(const Change& change, Done done) {
  env_.BeforeChangeOfFile();
  if (!journal_.empty()) {
    if (env_.Logs()) {
      syncing_.emplace_back(env_.issued_ + 1, image_.Show(change, 0));
      env_.outlet_->LogOf(EffectKind::kSync, syncing_.back().second + " begins");
    }
    Do(change);
    if (!done) Do({Change::Kind::kBlock});
  }
  done ? env_.AfterDisk(std::move(done)) : env_.WaitForDisk();
}

void Volume::Synced(std::uint64_t number) {
  for (; !syncing_.empty() && syncing_.front().first <= number; syncing_.pop_front()) {
    if (env_.Logs()) env_.outlet_->LogSynced(syncing_.front().second + " is done");
  }
}

void Volume::TellFailure(std::string_view call, std::uint64_t inode, std::string_view why) {
  if (env_.Logs())
    env_.AddLine(std::string(call) + " of " + image_.Show(inode) + " fails: " + std::string(why));
}

}  // namespace stampede::hosted::internal
