// Findings as regression tests. This is the one place that decides whether a stored finding still
// applies: for `run`, the test helpers, the corpus, and runs without a planted defect.
// docs/regression-tests.md has the rules.
#ifndef STAMPEDE_REPLAY_REGRESSION_REGRESSION_H_
#define STAMPEDE_REPLAY_REGRESSION_REGRESSION_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede::internal {

// --- Saving (save.cc) ----------------------------------------------------------------------------

// Lengthens the faults and waits that shrinking has trimmed to today's timeouts, as far as the
// scenario still `fails`. No clock jump grows beyond `max_jump`.
scenario::Scenario WithMargins(scenario::Scenario scenario, Duration max_jump,
                               const std::function<bool(const scenario::Scenario&)>& fails);

// Returns a flexible scenario with the same run, whatever it expects, and a record of the finding.
// `violation` is that of `failing`. If it ends the process, the runs here stop before its step.
scenario::Scenario AsRegressionTest(const ProtocolDriver& protocol, scenario::Scenario failing,
                                    const Violation& violation,
                                    Duration max_jump = ClockBounds().jump);

// The parts of that for a scenario that must be ready at any moment. Only the first makes a run.
// `run` is the outcome of `failing`.
bool ExceedsFaultModel(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                       const Violation& violation, Duration max_jump);
void MarkAsFinding(const ProtocolDriver& protocol, const RunOutcome& run, Duration max_jump,
                   bool is_beyond_fault_model, scenario::Scenario& failing);

// --- Running (recheck.cc) ------------------------------------------------------------------------

// One run of a scenario.
struct Attempt {
  ScenarioResult result;
  std::string beyond;  // how a failed run exceeded the fault model; empty if it did not
  // Replay has left the fault model, so the violation was taken out of `result`.
  bool is_excused = false;
  bool is_discounted = false;  // the same, for that reason or because it came after the last step
};
// REQUIRES: `outputs` has no `observer`.
absl::StatusOr<Attempt> RunAttempt(const ProtocolDriver& protocol,
                                   const scenario::Scenario& scenario, bool without_defect = false,
                                   RunOutputs outputs = {});

// How far to search if the steps of a saved test pass: the value of `run --search`.
struct SearchChoice {
  enum class Depth : std::uint8_t { kNone, kNear, kFull };  // kNear: all stages but the hunt
  Depth depth = Depth::kFull;
  // If `run` is not 0, only that run of that stage is wanted.
  std::size_t stage = 0;
  std::uint64_t run = 0;
};
// Parses "none", "near", "full" or the name of a run, such as "hunt:17".
absl::StatusOr<SearchChoice> ParseSearchChoice(const std::string& text);
// The run of the search that `choice` names.
absl::StatusOr<scenario::Scenario> RunOfSearch(const ProtocolDriver& protocol,
                                               const scenario::Scenario& saved,
                                               const SearchChoice& choice);

// Takes out of a saved finding the planted defects and the disabled invariants that no longer
// exist. Those invariants become unknown names. Returns a note on the defects, or "".
std::string FitToProtocol(const ProtocolDriver& protocol, scenario::Scenario& scenario);
// What the file names that the protocol no longer has, and how to repair it; "" if nothing.
std::string UnknownNamesOf(const ProtocolDriver& protocol, const scenario::Scenario& scenario);

struct Rechecked {
  std::optional<scenario::Scenario> failing;  // a run of the search that shows the bug
  std::string failing_run;                    // its name, such as "variation:3"
  bool is_of_hunt = false;                    // so it may show another bug
  // Other violations that the search met, each with the name of its first run.
  std::map<std::string, std::string> others;
  std::string stale;       // why the file no longer fits, and what to do; empty if it fits
  std::string warning;     // the same, if the search makes up for it
  std::string doubt;       // see DoubtAboutLimit(). It keeps the outcome, but nothing may delete it
  std::string note;        // for the user; empty if the first run says all
  std::uint64_t runs = 0;  // besides the first
  // The first run of the search that showed signs of a bug, such as the violation of an undeclared
  // guarantee: its name, and those caveats.
  std::string doubtful_run;
  std::vector<Caveat> doubts;
  std::map<std::string, std::uint64_t> old;  // the failing runs that `is_old` excused, by signature
};
// What the search adds to the evidence of the first run. `command` returns the command that replays
// a named run of the search, and may be empty.
Evidence EvidenceOf(const Rechecked& rechecked,
                    const std::function<std::string(const std::string& run)>& command = {});
// Whether a baseline has the failure of this run too.
using IsOldFailure =
    std::function<bool(const ProtocolDriver&, const scenario::Scenario&, const Violation&)>;
// Decides what `first`, the run of the scenario as written, is worth. If it does not show the bug
// of a saved finding, searches for that bug.
Rechecked Recheck(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                  const Attempt& first, SearchChoice::Depth depth, const IsOldFailure& is_old = {});

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_REGRESSION_REGRESSION_H_
