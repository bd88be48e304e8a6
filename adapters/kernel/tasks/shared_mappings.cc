#include "stampede/kernel/tasks/shared_mappings.h"

#include <algorithm>
#include <string>
#include <unistd.h>
#include <utility>

#include "stampede/core/process/check.h"
#include "stampede/core/process/fault_hits.h"
#include "stampede/kernel/disk/open_file.h"
#include "stampede/sim/line_kind.h"

namespace stampede::kernel {

std::shared_ptr<RealFile> SharedMappings::Of(std::uint64_t inode, bool is_written) {
  if (!mappings_.contains(inode)) {
    // Only its maps can still see a file that has no name and is not open, and those keep the copy.
    std::erase_if(mappings_, [this](const auto& one) {
      return volume_.image().NameOf(one.first).empty() &&
             process_.FindAny<OpenFile>(
                 [&](const OpenFile& file) { return file.inode() == one.first; }) == nullptr;
    });
    const std::shared_ptr<RealFile> file = RealFile::InMemory("");
    if (file->number() < 0) return nullptr;
    mappings_[inode].file = file;
    Follow(inode, 0, {});
    for (const auto& [offset, bytes] : volume_.image().contents.at(inode).extents()) {
      const std::size_t end = bytes.find_last_not_of('\0') + 1;  // zeros may stay a hole
      if (end > 0)
        Follow(inode, static_cast<std::int64_t>(offset), std::string_view(bytes).substr(0, end));
    }
  }
  Mapping& mapping = mappings_.at(inode);
  mapping.is_written |= is_written;
  return mapping.file;
}

void SharedMappings::Follow(std::uint64_t inode, std::int64_t offset, std::string_view bytes) {
  const auto found = mappings_.find(inode);
  if (found == mappings_.end()) return;
  const int file = found->second.file->number();
  const bool follows = bytes.empty()
                           ? ftruncate(file, std::ssize(volume_.image().contents.at(inode))) == 0
                           : pwrite(file, bytes.data(), bytes.size(), offset) == std::ssize(bytes);
  STAMPEDE_CHECK(follows, "there is memory for the copy of a mapped file");
}

// Pages that nobody has touched are holes, and cost nothing. Pages of zeros become holes again:
// Galera reads all 128 MiB of its empty cache when it starts.
void SharedMappings::AddChangedSectors(std::uint64_t inode, int file,
                                       std::vector<hosted::internal::Change>& changes) {
  constexpr std::size_t kSector = hosted::internal::kSectorSize;
  constexpr std::size_t kPage = 4'096;
  constexpr off_t kMostRead = 1 << 20;
  for (off_t at = lseek(file, 0, SEEK_DATA); at >= 0; at = lseek(file, at, SEEK_DATA)) {
    std::string now(static_cast<std::size_t>(std::min(lseek(file, at, SEEK_HOLE) - at, kMostRead)),
                    0);
    if (pread(file, now.data(), now.size(), at) != std::ssize(now)) return;
    const auto begin = static_cast<std::uint64_t>(at);
    const std::string before = volume_.image().contents.at(inode).Read(begin, now.size());
    for (std::size_t i = 0; i < before.size(); i += kSector) {
      const std::string_view sector = std::string_view(now).substr(i, kSector);
      if (sector == std::string_view(before).substr(i, kSector)) continue;
      changes.push_back({hosted::internal::Change::Kind::kWrite, inode, begin + i,
                         hosted::Bytes(std::string(sector))});
    }
    for (std::size_t i = 0; i < now.size();) {
      const std::size_t end = std::min(now.find_first_not_of('\0', i), now.size()) & -kPage;
      if (end > i)
        fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at + static_cast<off_t>(i),
                  static_cast<off_t>(end - i));
      i = end + kPage;
    }
    at += std::ssize(now);
  }
}

// What is only noted reaches the World with the next write, as one effect.
void SharedMappings::WriteAllBack() {
  std::vector<hosted::internal::Change> changes;
  for (const auto& [inode, mapping] : mappings_) {
    if (mapping.is_written) AddChangedSectors(inode, mapping.file->number(), changes);
  }
  if (changes.empty()) return;
  for (const auto& change : std::span(changes).first(changes.size() - 1)) {
    if (process_.env().Logs())
      process_.env().Log("{}",
                         Tagged(stampede::internal::LineKind::kDiskWrite,
                                "  " + volume_.image().Show(change, change.data.view().size())));
    volume_.Note(change);
  }
  volume_.Write(changes.back().inode, changes.back().offset, changes.back().data.view());
}

bool SharedMappings::UndoStoresWithoutRoom() {
  constexpr std::size_t kBlock = hosted::internal::Content::kBlockSize;
  bool has_undone = false;
  for (const auto& [inode, mapping] : mappings_) {
    const hosted::internal::Content& content = volume_.image().contents.at(inode);
    if (!mapping.is_written || content.HasRoom(0, content.size())) continue;
    const int file = mapping.file->number();
    for (off_t at = lseek(file, 0, SEEK_DATA); at >= 0;
         at = lseek(file, at + off_t{kBlock}, SEEK_DATA)) {
      const auto begin = static_cast<std::uint64_t>(at);
      if (content.HasRoom(begin, begin + 1)) continue;
      const std::string before = content.Read(begin, kBlock);
      std::string now(before.size(), 0);
      if (pread(file, now.data(), now.size(), at) != std::ssize(now) || now == before) continue;
      Follow(inode, at, before);
      if (std::exchange(has_undone, true)) continue;
      stampede::internal::ReportHitInStep(stampede::internal::FaultHit::kFullDisk);
      volume_.TellFailure("a store into the mapping", inode, "the disk is full");
    }
  }
  return has_undone;
}

void SharedMappings::WriteBack(std::uint64_t inode) {
  const auto found = mappings_.find(inode);
  if (found != mappings_.end() && found->second.is_written) WriteAllBack();
}

}  // namespace stampede::kernel
