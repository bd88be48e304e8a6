// The file system of a hosted node: files of bytes, with only the promises of its kind.
// docs/files.md describes which data survives a crash.
#ifndef STAMPEDE_HOSTED_FILE_SYSTEM_H_
#define STAMPEDE_HOSTED_FILE_SYSTEM_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/core/contract/disk_faults.h"
#include "stampede/hosted/file_system_kind.h"
#include "stampede/hosted/internal/volume.h"

namespace stampede::hosted {

// Paths are names with slashes: "wal/3" is in the folder "wal", "meta" in the folder "". Folders
// need not be created. A call on a missing file returns NotFound, except for Write and Append.
// "./wal//3" is another spelling of "wal/3", and "." of the folder "".
class FileSystem {
 public:
  static constexpr std::uint64_t kLargestFile = std::uint64_t{64} << 20;

  FileSystem(const FileSystem&) = delete;
  FileSystem& operator=(const FileSystem&) = delete;

  bool Exists(std::string_view path) const;
  absl::StatusOr<std::uint64_t> Size(std::string_view path) const;
  // The paths of the files in the folder, sorted.
  std::vector<std::string> List(std::string_view folder) const;
  // Reads at most `size` bytes. Returns Unavailable under the fault `read-errors`.
  absl::StatusOr<std::string> Read(std::string_view path, std::uint64_t offset = 0,
                                   std::uint64_t size = kLargestFile) const;

  // Both create a missing file and return the number of bytes written, only half under the fault
  // `short-writes`. Under `full-disk` they return ResourceExhausted if the file would grow.
  absl::StatusOr<std::size_t> Write(std::string_view path, std::uint64_t offset,
                                    std::string_view bytes);
  absl::StatusOr<std::size_t> Append(std::string_view path, std::string_view bytes);
  // If the file grows, the new part is filled with zeros.
  absl::Status Truncate(std::string_view path, std::uint64_t size);
  // Replaces `to` atomically, even across a crash. Syncing the folder of `to` makes this durable.
  absl::Status Rename(std::string_view from, std::string_view to);
  absl::Status Remove(std::string_view path);

  // Makes the bytes and the size of a file durable, but not its name. With `done` the node keeps
  // running, as in Env::Sync. Without it the call blocks, as Env::SyncNow does. Under the
  // fault `sync-errors` it returns DataLoss and never calls `done`: what was not synced stays
  // readable, and no later sync writes it.
  absl::Status SyncFile(std::string_view path, std::function<void()> done = nullptr);
  // Makes the names in a folder durable. `done` works as in SyncFile.
  void SyncFolder(std::string_view folder, std::function<void()> done = nullptr);

 private:
  friend class Env;

  explicit FileSystem(internal::Volume& volume) : volume_(volume) {}
  absl::StatusOr<std::uint64_t> InodeOf(std::string_view path) const;

  internal::Volume& volume_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_FILE_SYSTEM_H_
