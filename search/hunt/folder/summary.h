// The one description of a hunt's results. A hunt that has just ended and the directories of hunts
// both become a HuntSummary, and the verdict and all output formats are computed from it alone.
#ifndef STAMPEDE_HUNT_FOLDER_SUMMARY_H_
#define STAMPEDE_HUNT_FOLDER_SUMMARY_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "stampede/hunt/findings/overview.h"
#include "stampede/hunt/folder/hunt_records.h"
#include "stampede/hunt/folder/hunt_state.h"
#include "stampede/hunt/runs/run_ranges.h"

namespace stampede {

class ProtocolRegistry;

struct HuntGroup {
  RecordedGroup group;      // the record with the shortest report
  std::string folder;       // the folder of that report; empty if there is none yet
  std::uint64_t count = 0;  // the number of findings
  std::optional<FindingReport> report = {};        // if it can be read
  std::vector<std::string> first_difference = {};  // from a baseline; not stored

  // The report, or what is known without one.
  FindingReport ReportOrStub() const;
};

struct HuntSummary {
  HuntDescription hunt;                   // has a shard only in that shard's own process
  HuntState state;                        // sums; `seconds` of the longest shard
  std::vector<RecordedFinding> findings;  // by run, each once
  std::vector<HuntGroup> groups;

  // Only of a summary that was read from directories.
  RunRanges not_covered;             // runs not made; only for a hunt with an end
  RunRanges made_twice;              // runs in several folders; they count twice in sums
  std::vector<std::string> unread;   // folders that could not be read, and why
  std::vector<std::string> damaged;  // missing or damaged files in the other folders
  std::vector<std::string> builds;   // the builds that made the runs
  std::uint64_t folders = 0;
  std::uint64_t ended = 0;  // folders whose hunt has ended
  // Folders whose hunt still runs or was killed, each with the time of its last line of progress.
  std::vector<std::pair<std::string, std::string>> not_ended;
  std::string replay_options = {};  // that follow "replay SEED" in this program; "" or " --..."

  // Only of a hunt that has just ended. Neither affects the verdict.
  std::vector<Finding> extra = {};               // see HuntResult
  std::optional<RunDifference> difference = {};  // of the first nondeterministic run

  bool is_stored() const { return folders > 0; }
  // These two are empty if the directories lack them: see CompleteSummary().
  const ProtocolOutline& outline() const;
  const HuntConditions& conditions() const;
  // Whether this is one finished hunt, which may stop early. Shards must make all their runs.
  bool is_whole() const;
  bool was_interrupted() const;
  // The marks and faults that these runs must cover. A shard leaves them to the merge.
  std::vector<std::string> required() const;
  // The number of findings with a violation, and the other findings.
  std::uint64_t failing_runs() const;
  std::vector<Nondeterminism> nondeterministic() const;
  // Whether the finding of this run may be an old failure, which the baseline could not confirm.
  bool is_doubtful(std::uint64_t run) const;
  // The findings that are not in doubt, and the failing corpus entries that nothing excuses.
  std::uint64_t violations() const;
  std::vector<internal::OverviewRow> overview() const;
};

namespace internal {

// The summary of a hunt that has ended, without its groups. `state` and `result` are those after
// HuntRecorder::End(). `runs` gives findings their roles, and may be null.
HuntSummary SummaryOf(HuntDescription hunt, HuntState state, const HuntResult& result,
                      const SeededRuns* runs);

// Prepares a summary from directories for printing: calls Upgrade(), which may fail, and makes
// hints use the language of the hunt's nodes.
absl::Status CompleteSummary(HuntSummary& summary, const ProtocolRegistry& protocols);

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_SUMMARY_H_
