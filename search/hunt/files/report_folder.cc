#include "stampede/hunt/files/report_folder.h"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>
#include <vector>

#include "stampede/core/process/folders.h"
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
