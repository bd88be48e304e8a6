// The progress of a hunt, as stored in a line of progress.jsonl.
#ifndef STAMPEDE_HUNT_FOLDER_HUNT_STATE_H_
#define STAMPEDE_HUNT_FOLDER_HUNT_STATE_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "nlohmann/json_fwd.hpp"
#include "stampede/core/values/time.h"
#include "stampede/hunt/runs/hunt_summary.h"
#include "stampede/hunt/runs/run_ranges.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/internal/caveat_table.h"
#include "stampede/sim/run_totals.h"

namespace stampede {

// RunTotals with tallies keyed by name, so that they can be summed without knowing the protocol.
struct NamedCounts {
  std::uint64_t runs = 0;
  std::uint64_t events = 0;
  std::uint64_t fewest_events = ~std::uint64_t{0};
  std::uint64_t undecided = 0;
  std::uint64_t undecided_seed = 0;
  std::uint64_t halted = 0;
  Duration virtual_time;
  std::uint64_t fingerprint = 0;
  Tally cuts;
  NamedTotals named;
  AnswerCounts answers = {};
  std::uint64_t brief = 0;
  std::vector<CheckTally> checks = {};
  internal::RunNotes notes = {};
  Performance performance = {};

  void Add(const NamedCounts& other);
};
NamedCounts CountsOf(const RunTotals& totals, const ProtocolDriver& protocol);
// The inverse of CountsOf(). Skips names that the protocol does not have.
RunTotals TotalsOf(const NamedCounts& counts, const ProtocolDriver& protocol);

// How many kinds of faults, marks, message types and changes of status occurred.
std::uint64_t CoveredBy(const NamedTotals& named);
std::uint64_t CoveredBy(const NamedCounts& counts);
std::uint64_t CoveredBy(const RunTotals& totals);
// The tallies, with zero for each fault that was injected but whose symptom no node met.
NamedTotals CoveredTotals(const NamedCounts& counts);

// Pairs (runs, coverage), one for each time that coverage grew. Both values increase.
using CoverageGrowth = std::vector<std::pair<std::uint64_t, std::uint64_t>>;

// What the corpus has contributed to a hunt's verdict.
struct CorpusResults {
  struct FailingEntry {
    std::string id;
    std::string text;         // see ShowVerdict()
    bool is_allowed = false;  // by --allow-known, or because it `is_old`
    bool is_old = false;      // a baseline has its failure too
    STAMPEDE_FIELDS(FailingEntry, id, text, is_allowed, is_old)

    bool is_known() const { return is_allowed && !is_old; }
  };
  std::uint64_t entries_run = 0;
  std::vector<FailingEntry> failing;
  STAMPEDE_FIELDS(CorpusResults, entries_run, failing)

  // Whether --allow-known has excused an entry.
  bool allows_known() const { return std::ranges::any_of(failing, &FailingEntry::is_known); }
};

// The runs of a hunt with a baseline that fail in one way (see RowOf), and what is known about
// them.
struct FailureRow {
  enum class Status : std::uint8_t { kNotCompared, kOld, kNew, kCannotTell };
  friend constexpr auto EnumNames(Status) {
    return Names("not-compared", "old", "new", "cannot-tell");
  }
  struct Run {
    std::uint64_t run = 0;
    std::uint64_t run_seed = 0;
    bool is_old = false;  // the baseline fails this seed alike
    STAMPEDE_FIELDS(Run, run, run_seed, is_old)
  };
  // Of each sort, old or not. Each line of progress has them all.
  static constexpr std::size_t kMaxStored = 200;

  std::string name;
  Status status = Status::kNotCompared;
  std::uint64_t failures = 0;  // in `runs` runs of this build
  std::uint64_t runs = 0;
  std::uint64_t baseline_failures = 0;  // in `baseline_runs`, which is 0 if none were counted
  std::uint64_t baseline_runs = 0;
  std::uint64_t old_by_seed = 0;  // of `failures`
  std::uint64_t examined = 0;     // of the other failures
  std::uint64_t excused = 0;      // of `examined`
  std::vector<Run> stored = {};   // the first failures, by run
  RunOutcome example = {};
  std::set<std::uint64_t> doubtful = {};  // runs that are findings, but are not known to be new
  STAMPEDE_FIELDS(FailureRow, name, status, failures, runs, baseline_failures, baseline_runs,
                  old_by_seed, examined, excused, stored, example, doubtful)
};

// What a hunt's verdict depends on besides its runs.
struct HuntConditions {
  std::vector<internal::Caveat> caveats = {};  // of its options and its process
  std::string allow_undecided = "0";
  bool has_fewer_faults = false;
  bool is_shard = false;
  bool was_interrupted = false;
  bool has_time_limit = false;
  CorpusResults corpus = {};
  bool expects_finding = false;
  // The number of findings if none of them needs the planted defect; else 0.
  std::uint64_t findings_without_defect = 0;
  std::vector<FailureRow> rows = {};         // of a hunt with a baseline. Each shard has its own
  std::vector<std::string> faults_off = {};  // see FaultsThatAreOff()
  bool had_time_left = false;                // its runs ended before its time limit
  STAMPEDE_FIELDS(HuntConditions, caveats, allow_undecided, has_fewer_faults, is_shard,
                  was_interrupted, has_time_limit, corpus, expects_finding, findings_without_defect,
                  rows, faults_off, had_time_left)

  // For a merge.
  void Add(const HuntConditions& other);
};

// A snapshot of a hunt's results. It covers exactly the runs in `made`.
struct HuntState {
  std::string time;         // UTC, such as 2026-11-28T15:04:05Z
  double seconds = 0;       // real time, summed over all resumes
  double core_seconds = 0;  // processor time, summed likewise
  RunRanges made;
  NamedCounts counts;
  std::uint64_t findings = 0;
  // The HuntId() of the folder, and the number of lines in its findings.jsonl at that time.
  std::string hunt;
  std::uint64_t recorded = 0;
  std::uint64_t repeated_runs = 0;
  std::uint64_t repeated_in_second_process = 0;
  double repetition_seconds = 0;
  std::uint64_t second_opinions = 0;
  CoverageGrowth growth;
  std::vector<UnfinishedRun> unfinished;  // not in `made`
  // The marks and faults that must occur in the whole hunt; see demands.h.
  std::vector<std::string> required;
  std::vector<std::string> possible_faults;       // the kinds of faults that the runs may have
  std::vector<std::string> disabled;              // the invariants that the runs do not check
  bool ended = false;                             // the hunt finished or was interrupted
  std::optional<HuntConditions> conditions = {};  // see CompleteSummary()
  double shrink_seconds = 0;  // the part of `seconds` after the runs, in which findings were shrunk
  std::string no_second_process = {};  // for these two see Repetitions
  std::vector<std::string> same_in_second_process = {};
};
nlohmann::ordered_json StateToJson(const HuntState& state);
absl::StatusOr<HuntState> StateFromJson(nlohmann::ordered_json json);

// The current time in the format of HuntState::time.
std::string UtcNow();

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_HUNT_STATE_H_
