// Operations on the folders of hunts, merges and corpora. Such a folder may come from an untrusted
// source, and users may put their own files into it.
#ifndef STAMPEDE_HUNT_FILES_REPORT_FOLDER_H_
#define STAMPEDE_HUNT_FILES_REPORT_FOLDER_H_

#include <string>

#include "absl/status/status.h"

namespace stampede::internal {

// Fails if `path`, or anything below it, is neither a regular file nor a folder. A link could
// redirect reads and writes, and a pipe could block. A path that does not exist passes.
absl::Status RefuseLinks(const std::string& path);

// Moves the folder `draft`, which holds a finding's report, to `place`. Replaces an old report
// atomically if the file system can, else file by file. Users' files stay. The caller syncs the
// parent folder.
absl::Status PutReport(const std::string& draft, const std::string& place);

// Removes a report's files, and the folder if it is then empty. The caller syncs the parent folder.
absl::Status RemoveReport(const std::string& folder);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FILES_REPORT_FOLDER_H_
