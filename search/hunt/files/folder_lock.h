// A lock that allows only one process to write a folder.
#ifndef STAMPEDE_HUNT_FILES_FOLDER_LOCK_H_
#define STAMPEDE_HUNT_FILES_FOLDER_LOCK_H_

#include <string>

#include "absl/status/status.h"
#include "stampede/core/process/system_call.h"

namespace stampede {

// An flock on the file `lock` in the folder. The kernel releases it however the process ends. The
// lock is reliable on one machine, and NFS forwards it to the server. Other network volumes may
// refuse it, which gives a warning and not an error.
class FolderLock {
 public:
  // Waits up to a second in case the holder is dying. Then fails with an error that names the
  // holder.
  absl::Status Take(const std::string& folder);
  // Warning if the file system has no locks; else empty.
  const std::string& warning() const { return warning_; }

 private:
  internal::FileDescriptor file_;
  std::string warning_;
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FILES_FOLDER_LOCK_H_
