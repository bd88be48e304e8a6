// Merges the folders of a hunt's shards into one hunt.
#ifndef STAMPEDE_HUNT_FOLDER_MERGE_H_
#define STAMPEDE_HUNT_FOLDER_MERGE_H_

#include <atomic>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/folder/hunt_records.h"
#include "stampede/hunt/folder/hunt_state.h"
#include "stampede/hunt/folder/summary.h"
#include "stampede/hunt/runs/run_ranges.h"

namespace stampede {

// Finds the hunt folders in `paths`: each path itself, or folders at most two levels below it.
// Skips merged folders below a path. Includes incomplete and unreadable folders. Fails if a path
// has no hunt folder.
absl::StatusOr<std::vector<std::string>> FindHunts(const std::vector<std::string>& paths);

// Merges hunts one at a time.
class HuntMerger {
 public:
  // Fails if `contents` belong to another hunt.
  absl::Status Add(HuntFolderContents contents);
  void AddUnread(std::string why) { merged_.unread.push_back(std::move(why)); }
  // REQUIRES: something was added.
  HuntSummary Finish();

 private:
  void AddGroups(const HuntFolderContents& contents);

  HuntSummary merged_;
  std::string first_folder_;
  std::vector<RunRange> wholes_;
  std::map<std::pair<std::uint64_t, bool>, RecordedFinding> findings_;
  std::map<std::string, HuntGroup> groups_;  // by id
  bool lists_runs_ = false;                  // some group has RecordedGroup::runs
  // Group ids, by the signature of the violation and by run.
  std::map<std::string, std::string> group_of_signature_;
  std::map<std::uint64_t, std::string> group_of_run_;
};

// Reads and merges the folders. Lists unreadable folders in `unread`; fails if none is readable.
absl::StatusOr<HuntSummary> MergeHunts(const std::vector<std::string>& folders);

// Writes the merged hunt and the reports of its groups to the folder `path`. Replaces the files of
// an earlier merge and keeps other files. Fails if the folder is neither empty nor an earlier
// merge. The files are first written to a draft folder, so a merge that fails or is stopped leaves
// the old contents and none of its own.
absl::Status WriteMerged(const HuntSummary& merged, const std::string& path,
                         const std::atomic<bool>* stop = nullptr);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_MERGE_H_
