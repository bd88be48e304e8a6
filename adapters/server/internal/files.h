// Plain POSIX files, with errors that name the file.
#ifndef STAMPEDE_NODE_INTERNAL_FILES_H_
#define STAMPEDE_NODE_INTERNAL_FILES_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/core/process/system_call.h"

namespace stampede::internal {

class PosixFile {
 public:
  // `flags` are those of open(). A missing file is a NotFoundError.
  static absl::StatusOr<PosixFile> Open(const std::string& path, int flags);

  absl::StatusOr<std::string> ReadAll();
  absl::Status WriteAt(std::uint64_t place, std::string_view bytes);
  absl::Status SyncData();

  absl::Status SyncAll();
  absl::Status RenameTo(const std::string& path);
  // Until the file is closed. False if somebody else has the lock.
  absl::StatusOr<bool> Lock();

 private:
  FileDescriptor file_;
  std::string path_;
};

// 0 if there is no such file.
std::uint64_t SizeOfFile(const std::string& path);

absl::StatusOr<std::uint64_t> RandomBits();

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_FILES_H_
