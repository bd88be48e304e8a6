// Directories, for the tools and the server. Nothing in a run uses them.
#ifndef STAMPEDE_CORE_PROCESS_FOLDERS_H_
#define STAMPEDE_CORE_PROCESS_FOLDERS_H_

#include <string>
#include <sys/types.h>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace stampede::internal {

// Creates the folder and its parents if needed, and syncs them to disk.
absl::Status MakeFolder(const std::string& path, mode_t mode = 0777);

// Creates a private folder in $TMPDIR, for a file that the user needs but has given no place.
absl::StatusOr<std::string> MakeTemporaryFolder();

// Syncs the folder's entries to disk, which fsync(2) of a file does not do.
absl::Status SyncFolder(const std::string& path);

// Syncs each folder that leads to `path`.
absl::Status SyncFoldersAbove(const std::string& path);

// The sorted names in a folder; empty if it does not exist. Sets `error` if the list is incomplete.
std::vector<std::string> NamesIn(const std::string& folder, std::error_code& error);
// The same, for a caller to whom an unreadable folder is empty.
std::vector<std::string> NamesIn(const std::string& folder);

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PROCESS_FOLDERS_H_
