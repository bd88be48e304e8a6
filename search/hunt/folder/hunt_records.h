// Reads the files of a hunt's folder, even while a hunt writes them.
#ifndef STAMPEDE_HUNT_FOLDER_HUNT_RECORDS_H_
#define STAMPEDE_HUNT_FOLDER_HUNT_RECORDS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/fields.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/folder/hunt_description.h"
#include "stampede/hunt/folder/hunt_state.h"
#include "stampede/hunt/runs/determinism.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/same_finding.h"

namespace stampede {

// A line of findings.jsonl. If several lines describe the same run, the last one counts.
struct RecordedFinding {
  std::uint64_t run = 0;
  std::uint64_t run_seed = 0;
  std::string invariant;  // "determinism" if there is no outcome
  std::string signature;  // of the violation alone
  std::string summary;
  std::string replay_command;
  std::optional<RunOutcome> outcome;
  std::optional<Nondeterminism> nondeterminism;
  std::string role = {};                    // see RoleOfFailure()
  std::optional<StoredLimits> limits = {};  // see LimitsToStore()
  STAMPEDE_FIELDS(RecordedFinding, run, run_seed, invariant, signature, summary, replay_command,
                  outcome, nondeterminism, role, limits)
};
RecordedFinding Record(const Finding& finding, std::string replay_command);
RecordedFinding Record(const Nondeterminism& found, std::string replay_command);

// The contents of groups/ID/group.json (for groups, see Finding). The same folder holds the report
// of the group's shortest finding.
struct RecordedGroup {
  std::string id;
  std::string signature;
  bool provisional = false;  // see FindingReport
  std::string invariant;
  std::string summary;
  std::uint64_t run = 0;  // the run of the shortest finding
  std::uint64_t run_seed = 0;
  std::uint64_t actions = 0;  // steps in the shrunk scenario; 0: there is none
  std::string replay_command;
  std::vector<std::string> kinds;        // the signatures of its violations
  std::vector<std::uint64_t> runs_told;  // the group's runs whose reports were completed
  std::vector<std::uint64_t> runs;       // all its runs; empty if `kinds` says which they are
  std::uint64_t steps = 0;               // of the shrunk run; 0: not known
  STAMPEDE_FIELDS(RecordedGroup, id, signature, provisional, invariant, summary, run, run_seed,
                  actions, replay_command, kinds, runs_told, runs, steps)
};
// The group that has only this report. It lacks `replay_command`, `kinds` and the lists of runs.
RecordedGroup Record(const FindingReport& report);

// Whether a's report is preferred: it is shorter, or equally short with a lower run number. Of two
// reports of one run, the finished one is.
bool IsShorter(const RecordedGroup& a, const RecordedGroup& b);

// The readable contents of a hunt's folder.
struct HuntFolderContents {
  std::string path;
  HuntDescription hunt;
  HuntState state;
  std::vector<RecordedFinding> findings;  // by run, each run once
  std::vector<RecordedGroup> groups;      // by run
  // The groups whose reports could be read, with those reports.
  std::vector<std::pair<RecordedGroup, FindingReport>> stories;
  // Messages about files that are unreadable or inconsistent with the others, as after an
  // incomplete copy. The other fields hold the rest.
  std::vector<std::string> damage;
};

inline constexpr const char* kHuntFile = "hunt.json";
inline constexpr const char* kProgressFile = "progress.jsonl";
inline constexpr const char* kFindingsFile = "findings.jsonl";
inline constexpr const char* kLockFile = "lock";
inline constexpr const char* kMergedFile = "merged.json";  // only in a folder made by a merge
inline constexpr const char* kGroupsFolder = "groups";
inline constexpr const char* kGroupFile = "group.json";
// story.json is a scenario, story.trace.jsonl the trace of the run that was found, story.txt the
// report as text.
inline constexpr const char* kStoryName = "story";
inline constexpr const char* kReportFile = "report.json";

// Whether the folder holds a hunt; whether a merge made the folder.
bool HoldsHunt(const std::string& path);
bool IsMerged(const std::string& path);
// Whether the folder has any file of a hunt, or cannot be listed.
bool MayHoldHunt(const std::string& path);

// Fails if a file of the hunt is a link or a special file. Call this before reading, locking or
// writing anything in the folder, which may come from an untrusted source.
absl::Status CheckHuntFolder(const std::string& path);

// The id that ties a line of progress to its hunt.
std::string HuntId(const HuntDescription& hunt, bool merged);

// The non-empty lines of `text` that end in a newline.
std::vector<std::string_view> WholeLines(std::string_view text);

// Reads a group's report.json. The report's files are taken to be beside it.
absl::StatusOr<FindingReport> ReadReportFile(const std::string& file);

// Reads a hunt's folder, skipping a last line that a kill cut off. Fails if the folder holds no
// hunt, has a later format version, or contains links. Reads reports only if `with_stories`.
absl::StatusOr<HuntFolderContents> ReadHuntFolder(const std::string& path,
                                                  bool with_stories = false);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_HUNT_RECORDS_H_
