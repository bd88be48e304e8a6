// Reads and writes the files that a user names, with messages that say what is wrong.
#ifndef STAMPEDE_HUNT_FILES_FILES_H_
#define STAMPEDE_HUNT_FILES_FILES_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "nlohmann/json_fwd.hpp"
#include "stampede/core/process/system_call.h"

namespace stampede {

// Reads a whole file or pipe; "-" means standard input. Decompresses gzip and Zstandard, whatever
// the file's name. Fails above 1 GiB, before or after decompression. Converts UTF-16 to UTF-8 and
// line ends to LF (core/text/plain_text.h).
absl::StatusOr<std::string> ReadFile(const std::string& path);
// Like ReadFile(), but keeps the encoding and the line ends.
absl::StatusOr<std::string> ReadBytes(const std::string& path);

// Writes a file atomically: the path keeps its old contents until the new file is complete and on
// disk. If the file system supports unnamed files, a killed process leaves no temporary file. For a
// link, the target is replaced and the link stays. A pipe or device is written directly.
class NewFile {
 public:
  NewFile() = default;
  NewFile(const NewFile&) = delete;
  NewFile& operator=(const NewFile&) = delete;
  ~NewFile();  // without Commit() there is no file

  // Creates the parent folder if needed.
  absl::Status Open(const std::string& path);
  absl::Status Write(std::string_view text);
  absl::Status Commit();

 private:
  absl::Status Name();

  std::string path_;       // as the user wrote it
  std::string target_;     // the file to create or replace; empty for a pipe or device
  std::string temporary_;  // the name before Commit(); empty if the file is unnamed
  internal::FileDescriptor file_;
};

// Writes the file atomically (see NewFile). Compresses it if the name ends in .gz or .zst.
absl::Status WriteFile(const std::string& path, std::string_view text);

// Appends `text` and syncs the file, creating it if needed. On an error, nothing is appended.
// REQUIRES: nobody else writes the file.
absl::Status AppendToFile(const std::string& path, std::string_view text);

// Formats JSON with indentation. Bytes that are not UTF-8 are replaced.
std::string JsonText(const nlohmann::ordered_json& json);

struct FileList {
  std::vector<std::string> files;
  std::vector<std::string> unread;  // paths that could not be read, each with the reason
};

// Expands each folder in `paths` to the sorted files below it that end in one of `endings`,
// compressed or not. Does not follow links to folders. A folder without such files goes into
// `unread`. Fails if no file is left.
absl::StatusOr<FileList> ExpandPaths(const std::vector<std::string>& paths,
                                     const std::vector<std::string_view>& endings);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FILES_FILES_H_
