#include "stampede/core/process/folders.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

#include "stampede/core/process/system_call.h"

namespace stampede::internal {

namespace fs = std::filesystem;

absl::Status MakeFolder(const std::string& path, mode_t mode) {
  std::error_code error;
  if (path.empty() || fs::is_directory(path, error)) return absl::OkStatus();
  const std::string above = fs::path(path).parent_path().string();
  if (above != path) {
    if (auto status = MakeFolder(above, mode); !status.ok()) return status;
  }
  if (mkdir(path.c_str(), mode) == 0) return SyncFolder(above);
  if (errno == EEXIST && fs::is_directory(path, error)) return absl::OkStatus();
  return SystemError("cannot create the directory " + path);
}

absl::StatusOr<std::string> MakeTemporaryFolder() {
  std::error_code error;
  const fs::path above = fs::temp_directory_path(error);
  std::string path = (error ? fs::path("/tmp") : above) / "stampede-XXXXXX";
  if (mkdtemp(path.data()) == nullptr) return SystemError("cannot create " + path);
  return path;
}

absl::Status SyncFolder(const std::string& path) {
  const std::string folder = path.empty() ? "." : path;
  const FileDescriptor opened(open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  // The folder may be writable but not readable, and some file systems have nothing to sync.
  if (opened.is_open() ? Uninterrupted([&] { return fsync(opened.get()); }) == 0 ||
                             errno == EINVAL || errno == EROFS || errno == ENOTSUP
                       : errno == EACCES)
    return absl::OkStatus();
  return SystemError("cannot write " + folder);
}

absl::Status SyncFoldersAbove(const std::string& path) {
  absl::Status status;
  std::string folder = path.starts_with('/') ? "/" : ".";
  for (std::size_t end = 0; status.ok() && end != std::string::npos; folder = path.substr(0, end)) {
    status = SyncFolder(folder);
    end = path.find('/', end + 1);
  }
  return status;
}

std::vector<std::string> NamesIn(const std::string& folder, std::error_code& error) {
  std::vector<std::string> names;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    names.push_back(entry->path().filename().string());
  }
  if (error == std::errc::no_such_file_or_directory) error.clear();
  std::sort(names.begin(), names.end());
  return names;
}

std::vector<std::string> NamesIn(const std::string& folder) {
  std::error_code ignored;
  return NamesIn(folder, ignored);
}

}  // namespace stampede::internal
