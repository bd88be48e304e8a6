#include "stampede/hosted/file_system.h"

#include <filesystem>
#include <utility>

#include "stampede/core/process/fault_hits.h"

namespace stampede::hosted {

using ::stampede::internal::FaultHit;
using ::stampede::internal::ReportHitInStep;

namespace {

// The spelling that the volume knows: without ".", ".." and repeated slashes.
std::string PlainPath(std::string_view path) {
  constexpr auto kNowhere = std::string_view::npos;
  if (!path.ends_with('.') && path.find("./") == kNowhere && path.find("//") == kNowhere)
    return std::string(path);
  const std::string plain = std::filesystem::path(path).lexically_normal().string();
  return plain == "." ? "" : plain;
}

std::string PlainFolder(std::string_view folder) {
  std::string plain = PlainPath(folder);
  while (plain.ends_with('/')) plain.pop_back();
  return plain;
}

absl::Status CheckPath(std::string_view path) {
  const std::string plain = PlainPath(path);
  if (!plain.empty() && !plain.ends_with('/')) return absl::OkStatus();
  return absl::InvalidArgumentError("'" + std::string(path) + "' is not the path of a file");
}

absl::Status TooLarge(std::string_view path) {
  return absl::OutOfRangeError(std::string(path) + ": a simulated file holds at most 64 MiB");
}

}  // namespace

bool FileSystem::Exists(std::string_view path) const {
  return volume_.image().inodes.contains(PlainPath(path));
}

absl::StatusOr<std::uint64_t> FileSystem::InodeOf(std::string_view path) const {
  const auto found = volume_.image().inodes.find(PlainPath(path));
  if (found != volume_.image().inodes.end()) return found->second;
  return absl::NotFoundError(std::string(path) + ": no such file");
}

absl::StatusOr<std::uint64_t> FileSystem::Size(std::string_view path) const {
  const auto inode = InodeOf(path);
  if (!inode.ok()) return inode.status();
  return volume_.image().contents.at(*inode).size();
}

std::vector<std::string> FileSystem::List(std::string_view folder) const {
  if (folder.ends_with('/')) folder.remove_suffix(1);
  const std::string plain = PlainFolder(folder);
  std::vector<std::string> paths;
  for (const auto& [path, inode] : volume_.image().inodes) {
    if (internal::FolderOf(path) != plain) continue;
    // Callers cut off the folder as they have spelled it.
    paths.push_back(folder == plain ? path
                                    : std::string(folder) + "/" + path.substr(path.rfind('/') + 1));
  }
  return paths;
}

absl::StatusOr<std::string> FileSystem::Read(std::string_view path, std::uint64_t offset,
                                             std::uint64_t size) const {
  const auto inode = InodeOf(path);
  if (!inode.ok()) return inode.status();
  if (volume_.faults().read_errors) {
    ReportHitInStep(FaultHit::kReadError);
    volume_.TellFailure("read", *inode, "input/output error");
    return absl::UnavailableError(std::string(path) + ": input/output error");
  }
  return volume_.image().contents.at(*inode).Read(offset, size);
}

absl::StatusOr<std::size_t> FileSystem::Write(std::string_view path, std::uint64_t offset,
                                              std::string_view bytes) {
  if (auto status = CheckPath(path); !status.ok()) return status;
  if (offset > kLargestFile || bytes.size() > kLargestFile - offset) return TooLarge(path);
  if (volume_.faults().full && offset + bytes.size() > Size(path).value_or(0)) {
    ReportHitInStep(FaultHit::kFullDisk);
    stampede::internal::NoteSymptom(FaultHit::kNoSpace);
    if (Exists(path)) volume_.TellFailure("write", *InodeOf(path), "the disk is full");
    return absl::ResourceExhaustedError(std::string(path) + ": no space left on device");
  }
  const std::uint64_t inode = Exists(path) ? *InodeOf(path) : volume_.Create(PlainPath(path));
  bytes = bytes.substr(0, volume_.SizeOfWrite(inode, offset, bytes.size()));
  volume_.Write(inode, offset, bytes);
  return bytes.size();
}

absl::StatusOr<std::size_t> FileSystem::Append(std::string_view path, std::string_view bytes) {
  return Write(path, Size(path).value_or(0), bytes);
}

absl::Status FileSystem::Truncate(std::string_view path, std::uint64_t size) {
  if (size > kLargestFile) return TooLarge(path);
  const auto inode = InodeOf(path);
  if (inode.ok()) volume_.Resize(*inode, size);
  return inode.status();
}

absl::Status FileSystem::Rename(std::string_view from, std::string_view to) {
  if (auto status = CheckPath(to); !status.ok()) return status;
  const auto inode = InodeOf(from);
  if (inode.ok()) volume_.Rename(*inode, PlainPath(from), PlainPath(to));
  return inode.status();
}

absl::Status FileSystem::Remove(std::string_view path) {
  const auto inode = InodeOf(path);
  if (inode.ok()) volume_.Rename(*inode, PlainPath(path), "");
  return inode.status();
}

absl::Status FileSystem::SyncFile(std::string_view path, std::function<void()> done) {
  const auto inode = InodeOf(path);
  if (!inode.ok() || volume_.SyncFile(*inode, std::move(done))) return inode.status();
  return absl::DataLossError(std::string(path) + ": input/output error");
}

void FileSystem::SyncFolder(std::string_view folder, std::function<void()> done) {
  volume_.SyncFolder(PlainFolder(folder), std::move(done));
}

}  // namespace stampede::hosted
