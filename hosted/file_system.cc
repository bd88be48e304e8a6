#include "stampede/hosted/file_system.h"

#include <utility>

#include "stampede/hosted/env.h"

namespace stampede::hosted {
namespace {

using ChangeKind = internal::Change::Kind;

Bytes BytesOf(std::string_view text) {
  return Bytes(std::string(text));
}

absl::Status CheckPath(std::string_view path) {
  if (!path.empty() && !path.ends_with('/')) return absl::OkStatus();
  return absl::InvalidArgumentError("'" + std::string(path) + "' is not the path of a file");
}

absl::Status TooLarge(std::string_view path) {
  return absl::OutOfRangeError(std::string(path) + ": a simulated file holds at most 64 MiB");
}

}  // namespace

absl::StatusOr<std::uint64_t> FileSystem::InodeOf(std::string_view path) const {
  const auto found = image_.inodes.find(path);
  if (found != image_.inodes.end()) return found->second;
  return absl::NotFoundError(std::string(path) + ": no such file");
}

void FileSystem::Do(const internal::Change& change) {
  if (journal_.empty() && env_.barrier_ > env_.synced_) journal_.Append({ChangeKind::kBlock});
  journal_.Append(change);
  image_.Apply(change);
}

absl::StatusOr<std::uint64_t> FileSystem::Size(std::string_view path) const {
  const auto inode = InodeOf(path);
  if (!inode.ok()) return inode.status();
  return image_.contents.at(*inode).size();
}

std::vector<std::string> FileSystem::List(std::string_view folder) const {
  if (folder.ends_with('/')) folder.remove_suffix(1);
  std::vector<std::string> paths;
  for (const auto& [path, inode] : image_.inodes) {
    if (internal::FolderOf(path) == folder) paths.push_back(path);
  }
  return paths;
}

absl::StatusOr<std::string> FileSystem::Read(std::string_view path, std::uint64_t offset,
                                             std::uint64_t size) const {
  const auto inode = InodeOf(path);
  if (!inode.ok()) return inode.status();
  if (faults_.read_errors)
    return absl::UnavailableError(std::string(path) + ": input/output error");
  const std::string& content = image_.contents.at(*inode);
  return offset < content.size() ? content.substr(offset, size) : std::string();
}

absl::StatusOr<std::size_t> FileSystem::Write(std::string_view path, std::uint64_t offset,
                                              std::string_view bytes) {
  if (auto status = CheckPath(path); !status.ok()) return status;
  if (offset > kLargestFile || bytes.size() > kLargestFile - offset) return TooLarge(path);
  if (faults_.full && offset + bytes.size() > Size(path).value_or(0)) {
    return absl::ResourceExhaustedError(std::string(path) + ": no space left on device");
  }
  if (!Exists(path)) {
    const std::uint64_t unused = image_.contents.empty() ? 1 : image_.contents.rbegin()->first + 1;
    Do({.kind = ChangeKind::kName, .inode = unused, .path = BytesOf(path)});
  }
  if (faults_.short_writes) bytes.remove_suffix(bytes.size() / 2);
  const std::uint64_t inode = *InodeOf(path);
  for (std::string_view left = bytes; !left.empty();) {
    const auto part = left.substr(0, internal::kSectorSize - offset % internal::kSectorSize);
    Do({ChangeKind::kWrite, inode, offset, BytesOf(part)});
    offset += part.size();
    left.remove_prefix(part.size());
  }
  return bytes.size();
}

absl::StatusOr<std::size_t> FileSystem::Append(std::string_view path, std::string_view bytes) {
  return Write(path, Size(path).value_or(0), bytes);
}

absl::Status FileSystem::Truncate(std::string_view path, std::uint64_t size) {
  if (size > kLargestFile) return TooLarge(path);
  const auto inode = InodeOf(path);
  if (inode.ok()) Do({ChangeKind::kResize, *inode, size});
  return inode.status();
}

absl::Status FileSystem::Rename(std::string_view from, std::string_view to) {
  if (auto status = CheckPath(to); !status.ok()) return status;
  const auto inode = InodeOf(from);
  if (inode.ok()) Do({ChangeKind::kName, *inode, 0, BytesOf(from), BytesOf(to)});
  return inode.status();
}

absl::Status FileSystem::Remove(std::string_view path) {
  const auto inode = InodeOf(path);
  if (inode.ok()) Do({ChangeKind::kName, *inode, 0, BytesOf(path)});
  return inode.status();
}

absl::Status FileSystem::SyncFile(std::string_view path, std::function<void()> done) {
  const auto inode = InodeOf(path);
  if (inode.ok()) Sync({ChangeKind::kSyncFile, *inode}, std::move(done));
  return inode.status();
}

void FileSystem::SyncFolder(std::string_view folder, std::function<void()> done) {
  if (folder.ends_with('/')) folder.remove_suffix(1);
  Sync({.kind = ChangeKind::kSyncFolder, .path = BytesOf(folder)}, std::move(done));
}

// If the node never uses the FileSystem, its journal stays empty and costs nothing.
void FileSystem::Sync(const internal::Change& change, std::function<void()> done) {
  if (!journal_.empty()) {
    Do(change);
    if (!done) Do({ChangeKind::kBlock});
  }
  done ? env_.AfterDisk(std::move(done)) : env_.WaitForDisk();
}

}  // namespace stampede::hosted
