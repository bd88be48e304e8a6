// The report of a finding. report_finding.cc makes it, and finding_text.cc shows it.
#ifndef STAMPEDE_HUNT_FINDINGS_FINDING_REPORT_H_
#define STAMPEDE_HUNT_FINDINGS_FINDING_REPORT_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "nlohmann/json_fwd.hpp"
#include "stampede/hunt/files/text_style.h"
#include "stampede/hunt/findings/last_events.h"
#include "stampede/hunt/findings/shrink_within.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/handover.h"
#include "stampede/replay/report/internal/timeline.h"
#include "stampede/replay/same_finding.h"

namespace stampede {

// The report of one finding, which may represent others of its group (see Finding).
struct FindingReport {
  RunOutcome outcome;                       // with a violation
  std::optional<std::uint64_t> run;         // the run's number, if it is from a hunt
  std::uint64_t count = 1;                  // findings represented, including this one
  std::string replay_command;               // of the origin: the run before shrinking
  std::string trace_file;                   // empty: none was written
  std::vector<std::string> scenario_steps;  // the shrunk scenario as text; empty: not shrunk
  std::string scenario;                     // the text of the scenario file
  std::string scenario_file;                // empty: none was written
  std::string page_file;                    // the HTML page; empty: none was written
  std::string not_shrunk;                   // why shrinking failed; empty if it did not
  std::string not_written;                  // which file could not be written and why, or empty
  LastEvents last_events;                   // from the shrunk scenario, if there is one
  std::string signature;                    // of its group
  bool provisional = true;  // the finding was not shrunk, or shrinking was cut short
  std::string rule = {};  // the invariant's claim; empty for an assertion, whose name is its claim
  // How the scenario ends. Its steps, times and nodes are not those of `outcome`.
  std::optional<Violation> scenario_violation = {};
  bool shortest = false;                 // no single action of the scenario can be removed
  std::vector<std::string> causes = {};  // the lines of `timeline`, or a substitute for it
  std::string node_name = {};     // of the shown violation's node, if the protocol has a layout
  std::string strategy = {};      // that made the run; empty if not known
  bool is_small_plan = false;     // see ShrinkReport
  bool has_logs = false;          // they are beside `trace_file`
  std::string save_command = {};  // for display only; it is not stored
  std::vector<std::pair<std::string, std::string>> page_commands = {};  // nor are these
  std::uint64_t actions = 0;             // of the scenario, see CountActions(); 0: not known
  std::vector<std::string> faults = {};  // those of `scenario_steps` that inject one
  std::string shrunk_command = {};       // replays the shrunk run; like `save_command`, not stored
  std::string mismatch = {};             // see ReplayMismatch()
  report::Timeline timeline = {};        // in place of `last_events`
  std::vector<std::string> assumptions = {};  // see FindAssumptions()
  bool interrupted = false;          // `scenario` is the shortest at the time of an interrupt
  std::uint64_t origin_actions = 0;  // like `actions`, before shrinking
  std::string shrink_command = {};   // shrinks with a larger limit; not stored

  void SetTimeline(report::ToldRun told);

  std::uint64_t size() const { return actions > 0 ? actions : scenario_steps.size(); }

  // The violation of the run whose steps the report shows.
  const Violation& shown_violation() const {
    return scenario_violation.has_value() ? *scenario_violation : *outcome.violation;
  }

  STAMPEDE_FIELDS(FindingReport, outcome, run, count, replay_command, trace_file, scenario_steps,
                  scenario, scenario_file, page_file, not_shrunk, not_written, last_events,
                  signature, provisional, rule, scenario_violation, shortest, causes, node_name,
                  strategy, is_small_plan, has_logs, actions, faults, mismatch, timeline,
                  assumptions, interrupted, origin_actions)
  STAMPEDE_LEFT_OUT(save_command, page_commands, shrunk_command, shrink_command)
};

struct FindingReportOptions {
  std::string folder;  // for traces and scenarios; empty: no files
  // The base name of the files, without ".trace.jsonl" or ".json"; empty: PROTOCOL-SEED.
  std::string file_name = {};
  std::optional<ShrinkLimits> shrink;  // nullopt: do not shrink
  // These return the command that replays a run seed. replay_command is shown to the user.
  // recorded_command goes into files and should not depend on the program's path; null: the same.
  std::function<std::string(std::uint64_t run_seed)> replay_command;
  std::function<std::string(std::uint64_t run_seed)> recorded_command = nullptr;
  // Makes a command for a file from its arguments, such as "debug story.json". May be null.
  std::function<std::string(const std::string& arguments)> command_with = nullptr;
  // Sets `shrunk_command` and `save_command` once the report's files are in place. May be null.
  std::function<void(FindingReport&)> add_commands = nullptr;
  // Optional. Gets each report that an interrupt could leave, for ReportOfInterrupted().
  const internal::Handover* handover = nullptr;
};

// Records the finding's run, shrinks it, explains it and writes its files. Returns a report even if
// shrinking or writing fails, or a child process dies. Returns an AbortedError if the run does not
// repeat. `stop` kills the runner's child, and the result is then that of ReportOfInterrupted().
absl::StatusOr<FindingReport> ReportFinding(const Finding& finding, const SeededRuns& runs,
                                            const FindingReportOptions& options,
                                            const Runner& runner = Runner(),
                                            const std::function<bool()>& stop = {});

// How `replayed`, the run of the scenario that was recorded from `run`, differs from it; "" if it
// does not. Shrinking, `save` and the corpus rely on that, so a difference is a bug in Stampede.
std::string ReplayMismatch(const RunOutcome& run, const RunOutcome& replayed);

// A report with only the hunt's own data about the finding. `why` becomes its `not_shrunk`.
FindingReport ReportWithoutStory(const Finding& finding, const FindingReportOptions& options,
                                 std::string why);

// The last report that a killed child has handed over, whose scenario file this writes. Returns a
// CancelledError if shrinking had not begun.
absl::StatusOr<FindingReport> ReportOfInterrupted(const internal::Handover& handover);

// The claim of the protocol's invariant of this name, or "".
std::string RuleOf(const std::string& invariant, const ProtocolDriver& protocol);

// The lines of the report's scenario without its title, to be pasted into a file.
std::vector<std::string> ScenarioToPaste(const FindingReport& report);

// The commands that show the report's run again and save it, and then its origin, as lines.
std::vector<std::string> CommandsOf(const FindingReport& report);

// The report as human-readable text, with all steps and fields.
std::string ShowFinding(const FindingReport& report, const TextStyle& style = {});
// The same with the brief timeline, whose last line counts what it leaves out. `rest` names where
// to find that, such as "--whole".
std::string ShowFindingOnScreen(const FindingReport& report, const TextStyle& style,
                                const std::string& rest);
// The lines of either below the summary, without the commands: for the report of a failed test.
std::vector<std::string> ExplainOnScreen(const FindingReport& report, bool whole = false);
nlohmann::ordered_json FindingToJson(const FindingReport& report);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FINDINGS_FINDING_REPORT_H_
