// A corpus keeps findings, so that later hunts run them first.
#ifndef STAMPEDE_HUNT_FOLDER_CORPUS_H_
#define STAMPEDE_HUNT_FOLDER_CORPUS_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/fields.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/findings/shrink_within.h"
#include "stampede/hunt/folder/hunt_state.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/internal/verdict.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/regression/regression.h"

namespace stampede {

// The contents of CORPUS/PROTOCOL/ID/entry.json. The same folder holds story.json (the shrunk
// scenario) and story.trace.jsonl.zst (the decisions of the original run). These files still show
// what happened after a code change makes the seed produce another run.
struct CorpusEntry {
  std::string id;  // the group's id, see GroupId()
  std::string protocol;
  std::string defect;  // the planted defect; empty: none
  std::string signature;
  std::string invariant;
  std::string summary;
  std::uint64_t run_seed = 0;
  std::uint64_t actions = 0;  // of the scenario
  std::string replay_command;
  std::string added;       // UTC
  std::string fixed = {};  // UTC: when a hunt first saw it pass; empty: none has
  STAMPEDE_FIELDS(CorpusEntry, id, protocol, defect, signature, invariant, summary, run_seed,
                  actions, replay_command, added, fixed)
};

// The entries of `protocol` (empty: of all protocols), sorted by id. A missing folder has none.
absl::StatusOr<std::vector<CorpusEntry>> ReadCorpus(const std::string& corpus,
                                                    const std::string& protocol = "");
absl::Status RemoveFromCorpus(const std::string& corpus, const CorpusEntry& entry);

// The result of running an entry with this build.
struct CorpusVerdict {
  CorpusEntry entry;
  bool fails = false;            // the entry's invariant is violated again
  std::string violation;         // another invariant that is violated instead; empty: none
  std::string error;             // why the entry could not be run
  std::uint64_t idle = 0;        // actions of the scenario that never took effect
  std::uint64_t skipped = 0;     // decisions of the trace that no longer applied
  std::uint64_t decisions = 0;   // all decisions of the trace
  std::string stale = {};        // which of its files no longer fits the code, and why
  std::string failing_run = {};  // of the search, if only that fails: see Rechecked
  bool is_of_trace = false;      // the scenario has not failed, so the trace was replayed
  bool is_old = false;           // a baseline has its failure too
  std::string doubt = {};        // why it may pass with its bug: see Rechecked
  std::string undecided = {};    // why a run without a violation does not pass
  std::string signature = {};    // of the violation
  bool interrupted = false;      // then only `entry` is set
  STAMPEDE_FIELDS(CorpusVerdict, entry, fails, violation, error, idle, skipped, decisions, stale,
                  failing_run, is_of_trace, is_old, doubt, undecided, signature, interrupted)

  bool has_violation() const { return fails || !violation.empty(); }
  // Whether its scenario fails although a hunt has seen it pass. The long run of a trace does not
  // count, because another bug often breaks the same invariant there.
  bool is_back() const { return fails && !is_of_trace && !entry.fixed.empty(); }
  internal::Evidence evidence() const;
  // Whether it passes, without a doubt. Nothing else may mark an entry as fixed, or delete it.
  bool is_fixed() const { return internal::Decide(evidence()).passed() && doubt.empty(); }
};
// Runs the scenario, and searches near it as `run --search near` does. If that finds no violation,
// replays the trace tolerantly. Uses children, with the entry's own limits in place of defaults in
// `limits`.
CorpusVerdict RunEntry(const std::string& corpus, const CorpusEntry& entry,
                       const ProtocolDriver& protocol, const ChildLimits& limits,
                       const std::atomic<bool>& stop, const internal::IsOldFailure& is_old = {});
// The file and, unless empty, the option with which `replay` shows the violation of the verdict.
std::pair<std::string, std::string> FailingRunOf(const std::string& corpus,
                                                 const CorpusVerdict& verdict);
// The verdict as one human-readable line.
std::string ShowVerdict(const CorpusVerdict& verdict);

// Shrinks the entry's scenario further in a child, and returns its number of actions. After
// `shrink.stop` it changes nothing. REQUIRES: the scenario violates the entry's invariant.
absl::StatusOr<std::uint64_t> MinimizeEntry(const std::string& corpus, CorpusEntry entry,
                                            const ProtocolDriver& protocol,
                                            const ShrinkLimits& shrink, const ChildLimits& limits);

// A hunt runs the entries of its corpus first, and adds its own findings at the end.
class HuntCorpus {
 public:
  struct Setup {
    std::string folder;                        // empty: nothing is run or stored
    const ProtocolDriver* protocol = nullptr;  // must outlive this object
    std::string defect;                        // entries with another defect are skipped
    bool allow_known = false;                  // entries that still fail do not count
    internal::IsOldFailure is_old = {};  // optional: entries that fail on a baseline do not count
  };
  explicit HuntCorpus(Setup setup) : setup_(std::move(setup)) {}

  // Runs the entries, and calls `on_verdict` for each that `stop` has not interrupted.
  absl::Status Run(const ChildLimits& limits, const std::atomic<bool>& stop,
                   const std::function<void(const CorpusVerdict&)>& on_verdict);
  // Stores the report of a group, unless an entry of that group is still open. `runs` are the
  // hunt's. Several hunts may add at once. Call after Run().
  absl::Status Add(FindingReport report, const SeededRuns& runs, const Runner& runner) const;

  const CorpusResults& results() const { return results_; }
  // For the entries that could not be judged.
  const std::vector<internal::Caveat>& caveats() const { return caveats_; }
  // Whether the scenario of an entry still fails without an excuse, which ends a hunt as any other
  // finding does.
  bool ends_hunt() const { return ends_hunt_; }
  // Why Run() could not store that an entry is fixed. A corpus may be read-only.
  const absl::Status& unwritten() const { return unwritten_; }

 private:
  void Note(const CorpusVerdict& verdict);

  const Setup setup_;
  std::set<std::string> ids_;   // of all entries from before this hunt
  std::set<std::string> open_;  // the signatures of those that are not fixed
  CorpusResults results_;
  std::vector<internal::Caveat> caveats_;
  bool ends_hunt_ = false;
  absl::Status unwritten_;
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_CORPUS_H_
