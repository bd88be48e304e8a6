#include "stampede/hunt/files/folders.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>
#include <vector>

#include "stampede/core/process/system_call.h"

namespace stampede::internal {
namespace {

namespace fs = std::filesystem;

// Whether hunts and corpora write a file of this name into the folder of a report.
bool IsOfReport(const std::string& name) {
  return name.starts_with("story.") || name == "group.json" || name == "report.json" ||
         name == "entry.json";
}

}  // namespace

absl::Status MakeFolder(const std::string& path) {
  std::error_code error;
  if (path.empty() || fs::is_directory(path, error)) return absl::OkStatus();
  const std::string above = fs::path(path).parent_path().string();
  if (above != path) {
    if (auto status = MakeFolder(above); !status.ok()) return status;
  }
  if (mkdir(path.c_str(), 0777) == 0) return SyncFolder(above);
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
  if (!opened.is_open() || fsync(opened.get()) == 0 || errno == EINVAL || errno == EROFS)
    return absl::OkStatus();
  return SystemError("cannot write " + folder);
}

absl::Status RefuseLinks(const std::string& path) {
  struct stat found {};
  if (lstat(path.c_str(), &found) != 0)
    return errno == ENOENT ? absl::OkStatus() : SystemError("cannot read " + path);
  if (S_ISREG(found.st_mode)) return absl::OkStatus();
  if (!S_ISDIR(found.st_mode)) {
    return absl::InvalidArgumentError(
        path + (S_ISLNK(found.st_mode) ? " is a link" : " is not a regular file") +
        ": this directory may contain only regular files, so that nothing else is read or written");
  }
  std::error_code error;
  for (const std::string& name : NamesIn(path, error)) {
    if (auto status = RefuseLinks(path + "/" + name); !status.ok()) return status;
  }
  if (!error) return absl::OkStatus();
  return absl::InvalidArgumentError("cannot read " + path + ": " + error.message());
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

absl::Status PutReport(const std::string& draft, const std::string& place) {
  if (auto status = RefuseLinks(place); !status.ok()) return status;
  std::error_code error;
  if (!fs::exists(fs::symlink_status(place, error))) {
    if (std::rename(draft.c_str(), place.c_str()) == 0) return absl::OkStatus();
    if (errno != EEXIST && errno != ENOTEMPTY) return SystemError("cannot write " + place);
  }
  // If the exchange succeeds, the old report is in `draft`.
  const bool exchanged =
      renameat2(AT_FDCWD, draft.c_str(), AT_FDCWD, place.c_str(), RENAME_EXCHANGE) == 0;
  bool moved = false;
  for (const std::string& name : NamesIn(draft, error)) {
    if (exchanged == IsOfReport(name)) continue;
    const std::string to = place + "/" + name;
    if (exchanged && fs::exists(fs::symlink_status(to, error))) continue;
    if (std::rename((draft + "/" + name).c_str(), to.c_str()) != 0) {
      return SystemError("cannot write " + to);
    }
    moved = true;
  }
  const auto status = moved ? SyncFolder(place) : absl::OkStatus();
  if (status.ok()) fs::remove_all(draft, error);
  return status;
}

absl::Status RemoveReport(const std::string& folder) {
  if (auto status = RefuseLinks(folder); !status.ok()) return status;
  std::error_code error;
  for (const std::string& name : NamesIn(folder, error)) {
    const std::string file = folder + "/" + name;
    if (IsOfReport(name) && unlink(file.c_str()) != 0) return SystemError("cannot remove " + file);
  }
  if (rmdir(folder.c_str()) != 0 && errno != ENOTEMPTY && errno != EEXIST && errno != ENOENT) {
    return SystemError("cannot remove " + folder);
  }
  return absl::OkStatus();
}

}  // namespace stampede::internal
