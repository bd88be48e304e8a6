// A hunt's folder keeps the hunt's whole state in small files. docs/hunt-folder.md describes them.
#ifndef STAMPEDE_HUNT_FOLDER_HUNT_FOLDER_H_
#define STAMPEDE_HUNT_FOLDER_HUNT_FOLDER_H_

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/files/folder_lock.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/folder/hunt_description.h"
#include "stampede/hunt/folder/hunt_records.h"
#include "stampede/hunt/folder/hunt_state.h"

namespace stampede {

// Writes a hunt's folder. Every file is complete at all times, except for the last line of a file
// that is appended to. Errors name the file and the reason.
class HuntFolder {
 public:
  struct Options {
    bool resume = false;     // continue the folder's hunt, if it has one
    bool any_build = false;  // even if another build began it
  };
  // Creates a hunt's folder or resumes one. Fails if another process writes the folder, or if the
  // folder holds a different hunt or one that may not be resumed.
  static absl::StatusOr<std::unique_ptr<HuntFolder>> Open(const std::string& path,
                                                          const HuntDescription& hunt,
                                                          const Options& options);

  // The folder's contents when it was opened.
  const HuntFolderContents& before() const { return before_; }
  // Whether the folder already held a hunt.
  bool resumed() const { return resumed_; }
  // Warning if the file system has no locks; else empty.
  const std::string& lock_warning() const { return lock_.warning(); }

  // Appends the finding and syncs it, unless it is already recorded. A failed write is retried with
  // the next finding and before the next line of progress.
  absl::Status Add(const RecordedFinding& finding);
  // Update() writes a line of progress; one is due every two seconds. It writes pending findings
  // first, because a resumed hunt does not repeat the runs that the line counts.
  bool IsUpdateDue() const;
  absl::Status Update(const HuntState& state);

  // The folder for a report's files until the report's group is known.
  std::string DraftOf(std::uint64_t run) const;
  // Moves the report's files to its group's folder, unless the group has a shorter report, and
  // updates the paths in `report`. `kind` is the signature of the violation. `replay_command`
  // replays the run and must not depend on the program's path. See FindingReportOptions for
  // `add_commands`.
  absl::StatusOr<RecordedGroup> KeepStory(
      FindingReport& report, const std::string& kind, const std::string& replay_command,
      const std::function<void(FindingReport&)>& add_commands = nullptr);
  // Stores which group each run is in, for a hunt in which signatures do not say so.
  absl::Status KeepMembers(const std::map<std::uint64_t, std::string>& group_of_run);
  // Removes leftover drafts. Restores a group whose replacement was interrupted.
  void ClearDrafts() const;

 private:
  HuntFolder() = default;
  absl::Status Begin(const HuntDescription& hunt, const Options& options);
  // Fails if the folder holds a different hunt. Records new limits in hunt.json, and a new build
  // if any_build.
  absl::Status Compare(const HuntDescription& hunt, const Options& options) const;
  absl::Status TakeTornLinesAway();
  absl::Status WriteFindings();
  absl::Status WriteProgress();

  std::string path_;
  FolderLock lock_;
  HuntFolderContents before_;
  bool resumed_ = false;
  std::set<std::pair<std::uint64_t, std::string>> known_;  // findings, by run and invariant
  std::string unwritten_;                                  // lines for findings.jsonl
  std::map<std::string, RecordedGroup> groups_;            // by id
  // The lines of progress.jsonl. Older lines are thinned out.
  std::vector<std::string> lines_;
  std::size_t written_ = 0;  // how many of lines_ are in the file
  std::optional<std::chrono::steady_clock::time_point> updated_;
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_HUNT_FOLDER_H_
