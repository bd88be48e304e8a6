// Operations on the folders of hunts, merges and corpora. Such a folder may come from an untrusted
// source, and users may put their own files into it.
#ifndef STAMPEDE_HUNT_FILES_FOLDERS_H_
#define STAMPEDE_HUNT_FILES_FOLDERS_H_

#include <string>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace stampede::internal {

// Creates the folder and its parents if needed, and syncs them to disk.
absl::Status MakeFolder(const std::string& path);

// Creates a private folder in $TMPDIR, for a file that the user needs but has given no place.
absl::StatusOr<std::string> MakeTemporaryFolder();

// Syncs the folder's entries to disk, which fsync(2) of a file does not do.
absl::Status SyncFolder(const std::string& path);

// Fails if `path`, or anything below it, is neither a regular file nor a folder. A link could
// redirect reads and writes, and a pipe could block. A path that does not exist passes.
absl::Status RefuseLinks(const std::string& path);

// The sorted names in a folder; empty if it does not exist. Sets `error` if the list is incomplete.
std::vector<std::string> NamesIn(const std::string& folder, std::error_code& error);

// Moves the folder `draft`, which holds a finding's report, to `place`. Replaces an old report
// atomically if the file system can, else file by file. Users' files stay. The caller syncs the
// parent folder.
absl::Status PutReport(const std::string& draft, const std::string& place);

// Removes a report's files, and the folder if it is then empty. The caller syncs the parent folder.
absl::Status RemoveReport(const std::string& folder);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FILES_FOLDERS_H_
