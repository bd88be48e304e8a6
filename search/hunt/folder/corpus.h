// A corpus keeps findings, so that later hunts run them first.
#ifndef STAMPEDE_HUNT_FOLDER_CORPUS_H_
#define STAMPEDE_HUNT_FOLDER_CORPUS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/fields.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/findings/shrink_within.h"
#include "stampede/hunt/process/child_process.h"
#include "stampede/replay/driver/protocol_driver.h"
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
  std::string added;          // UTC
  bool tells_causes = false;  // the signature tells findings by their faults
  // All that a finding may match: `signature`, the outline of its steps, and after RunEntry() both
  // as this build computes them from the scenario.
  std::vector<std::string> signatures = {};
  std::vector<std::string> path = {};  // see FailureSite; RunEntry() sets it
  std::string fixed = {};  // UTC: when a hunt first saw its scenario pass; empty: none has
  STAMPEDE_FIELDS(CorpusEntry, id, protocol, defect, signature, invariant, summary, run_seed,
                  actions, replay_command, added, tells_causes, signatures, path, fixed)
};

// The entries of `protocol` (empty: of all protocols), sorted by id. A missing folder has none.
absl::StatusOr<std::vector<CorpusEntry>> ReadCorpus(const std::string& corpus,
                                                    const std::string& protocol = "");
std::string FolderOf(const std::string& corpus, const CorpusEntry& entry);

// Adds the report unless the corpus has an equally short or shorter one under `entry.id`, which by
// default is its group's. Returns whether it was added. The entry appears atomically, so several
// hunts may add at once.
absl::StatusOr<bool> AddToCorpus(const std::string& corpus, CorpusEntry entry,
                                 const FindingReport& report);
// Stores that the entry's bug is fixed, so that nothing excuses its return.
absl::Status MarkAsFixed(const std::string& corpus, CorpusEntry entry);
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
  std::string stale = {};        // why its scenario no longer fits the code; empty if it fits
  std::string failing_run = {};  // of the search, if only that fails: see Rechecked
  bool is_of_trace = false;      // the scenario has not failed, so the trace was replayed
  bool is_old = false;           // a baseline has its failure too
  std::string doubt = {};        // why it may pass with its bug: see Rechecked
  STAMPEDE_FIELDS(CorpusVerdict, entry, fails, violation, error, idle, skipped, decisions, stale,
                  failing_run, is_of_trace, is_old, doubt)

  // Whether the entry was run with what found it, so that a pass means something.
  bool is_conclusive() const { return error.empty() && stale.empty() && doubt.empty(); }
};
// Updates an entry from the run in which it still fails. It is called in a child.
using EntryUpdate = void (*)(const ProtocolDriver&, const scenario::Scenario& failing,
                             const Violation&, CorpusEntry&);
// Runs the scenario and, if that has no violation, replays the trace tolerantly. Uses children,
// with the entry's own limits in place of defaults in `limits`.
// With `searches`, also searches near the scenario, as `run --search near` does.
CorpusVerdict RunEntry(const std::string& corpus, const CorpusEntry& entry,
                       const ProtocolDriver& protocol, const ChildLimits& limits,
                       bool searches = false, EntryUpdate update = nullptr,
                       const internal::IsOldFailure& is_old = {});
// The file and, unless empty, the option with which `replay` shows the violation of the verdict.
std::pair<std::string, std::string> FailingRunOf(const std::string& corpus,
                                                 const CorpusVerdict& verdict);
// The verdict as one human-readable line.
std::string ShowVerdict(const CorpusVerdict& verdict);

// Shrinks the entry's scenario further in a child. Returns the updated entry, which by
// `shrink.rules` may now belong to another group.
absl::StatusOr<CorpusEntry> MinimizeEntry(const std::string& corpus, const CorpusEntry& entry,
                                          const ProtocolDriver& protocol,
                                          const ShrinkLimits& shrink, const ChildLimits& limits);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_CORPUS_H_
