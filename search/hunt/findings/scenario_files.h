// Runs scenario files and compares each with what it expects.
#ifndef STAMPEDE_HUNT_FINDINGS_SCENARIO_FILES_H_
#define STAMPEDE_HUNT_FINDINGS_SCENARIO_FILES_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/hunt/findings/last_events.h"
#include "stampede/replay/driver/protocol_registry.h"
#include "stampede/replay/internal/verdict.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/replay/process/runner.h"

namespace stampede {

struct ScenarioFileResult {
  std::string file;
  std::string title;
  std::string error;                     // why the file cannot be run; empty if it can
  std::string failure;                   // the expected and the actual result; empty if they agree
  std::string variant;                   // "without its defect" if that run failed
  std::string expected_violation;        // the invariant's name; empty if none is expected
  std::vector<std::string> idle;         // steps that never took effect, as text
  std::vector<std::string> not_reached;  // steps that the run ended before reaching, as text
  LastEvents last_events;                // before the failure
  std::vector<std::string> story;        // every event, if ScenarioTrace::story is set
  std::string updated;      // the file's text with the actual check results; empty: no change
  std::uint64_t steps = 0;  // the number of steps that nodes took
  std::chrono::duration<double> seconds{};
  bool undecided = false;                // `failure` says why
  std::vector<std::string> not_checked;  // what the run left out, though it passed
  bool stale = false;                    // the file no longer fits the code. It is `undecided` too
  std::uint64_t runs = 0;                // of the file and its search
  std::vector<std::string> warnings = {};  // what needs attention, though it does not fail the file
  std::vector<std::string> changes = {};   // the old and new values of `updated`
  bool is_saved_finding = false;
  std::uint64_t skipped = 0;  // steps of a saved finding that had nothing to act on
  // The violation, if only the last stage of the search found it. It may be another bug.
  std::string found_by_hunt = {};
  std::string replay_command = {};  // of the run of the search that failed
  bool explains_idle = false;       // `failure` or `warnings` already name the steps of `idle`
  std::vector<std::string> explanation = {};  // of the failure, as a hunt gives it; may be empty
  STAMPEDE_FIELDS(ScenarioFileResult, file, title, error, failure, variant, expected_violation,
                  idle, not_reached, last_events, story, updated, steps, undecided, not_checked,
                  stale, runs, warnings, changes, is_saved_finding, skipped, found_by_hunt,
                  replay_command, explains_idle, explanation)
  STAMPEDE_LEFT_OUT(seconds)

  const std::vector<std::string>& shown_events() const {
    return explanation.empty() ? last_events.lines() : explanation;
  }
  internal::Evidence evidence() const;
  bool passed() const { return internal::Decide(evidence()).passed(); }
};

// How often a scenario is run, and what to record of its run.
struct ScenarioTrace {
  std::string file;     // the trace file; empty: none
  std::string command;  // the command for the trace's header
  bool states = false;  // the trace holds states, too
  bool story = false;   // every event, in ScenarioFileResult::story
  // Each further run has other salts, where the file has none. The first that fails is recorded.
  std::uint64_t runs = 1;
  std::string search = "full";  // as `run --search`
  // Returns the command that runs `file` with another `search`.
  std::function<std::string(const std::string& file, const std::string& search)> search_command =
      nullptr;
  bool whole = false;  // a failure's timeline has all steps and fields
  // Optional. Whether a baseline has this failure of a saved finding's search too.
  std::function<bool(const ProtocolDriver&, const scenario::Scenario&, const Violation&)> is_old =
      nullptr;
};

// Runs one file. If the file says that the run passes without its defect, also runs that variant.
// The trace is from the first run.
ScenarioFileResult RunScenarioFile(const std::string& file, const ProtocolRegistry& protocols,
                                   const ScenarioTrace& trace = {});

struct ScenarioRunOptions {
  unsigned jobs = 1;
  std::chrono::milliseconds timeout =
      std::chrono::seconds(60);  // real time, for each run in a child
  ScenarioTrace trace = {};
};

// The results are in the order of the files. In a child, a step that crashes or hangs is a
// violation, which a scenario may expect.
std::vector<ScenarioFileResult> RunScenarioFiles(const std::vector<std::string>& files,
                                                 const ProtocolRegistry& protocols,
                                                 const ScenarioRunOptions& options,
                                                 const Runner& runner);

// Writes one line of JSON for each file.
void WriteAsJson(const std::vector<ScenarioFileResult>& results, std::ostream& out);

// A JUnit test suite of that name with one case for each file.
void WriteAsJunit(const std::vector<ScenarioFileResult>& results, std::string_view suite,
                  std::ostream& out);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FINDINGS_SCENARIO_FILES_H_
