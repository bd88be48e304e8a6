// The file system of a hosted node: files of bytes, with only the guarantees of POSIX.
// docs/bring-your-code.md describes which data survives a crash.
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
#include "stampede/core/disk_faults.h"
#include "stampede/hosted/internal/journal.h"

namespace stampede::hosted {

class Env;
namespace internal {
class Host;
}  // namespace internal

// Paths are names with slashes: "wal/3" is in the folder "wal", "meta" in the folder "". Folders
// need not be created. A call on a missing file returns NotFound, except for Write and Append.
class FileSystem {
 public:
  static constexpr std::uint64_t kLargestFile = std::uint64_t{64} << 20;

  FileSystem(const FileSystem&) = delete;
  FileSystem& operator=(const FileSystem&) = delete;

  bool Exists(std::string_view path) const { return image_.inodes.contains(path); }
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
  // running, as in Env::Sync. Without it the call blocks, as Env::SyncNow does.
  absl::Status SyncFile(std::string_view path, std::function<void()> done = nullptr);
  // Makes the names in a folder durable. `done` works as in SyncFile.
  void SyncFolder(std::string_view folder, std::function<void()> done = nullptr);

 private:
  friend class Env;
  friend class internal::Host;

  explicit FileSystem(Env& env) : env_(env) {}
  absl::StatusOr<std::uint64_t> InodeOf(std::string_view path) const;
  void Do(const internal::Change& change);
  void Sync(const internal::Change& change, std::function<void()> done);

  Env& env_;
  internal::Journal journal_;
  internal::Image image_;  // the result of applying the whole journal
  FileFaults faults_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_FILE_SYSTEM_H_
