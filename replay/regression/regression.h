// Findings as regression tests. This is the one place that decides whether a stored finding still
// applies: for `run`, the test helpers, the corpus, and runs without a planted defect.
// docs/regression-tests.md has the rules.
#ifndef STAMPEDE_REPLAY_REGRESSION_REGRESSION_H_
#define STAMPEDE_REPLAY_REGRESSION_REGRESSION_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"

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

// --- Running (recheck.cc) ------------------------------------------------------------------------

// "Prepare r0->r2", "view r1", "boot r1" or "c0": the name of an input without its number.
std::string EventOf(std::uint64_t input, const Vocabulary& vocabulary);
// SavedFinding::run for a run that has come to `fingerprint`.
std::string FindingDigest(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                          std::uint64_t fingerprint);

// One run of a scenario.
struct Attempt {
  ScenarioResult result;
  std::string beyond;  // how a failed run exceeded the fault model; empty if it did not
  // Replay has left the fault model, so the violation was taken out of `result`.
  bool is_excused = false;
  bool is_fatal = false;            // a step crashed or hung, whether that is excused or not
  std::vector<std::string> events;  // those of the run that SavedFinding::reaches names, in order
  bool repeats_finding = false;     // it equals the saved run up to the step that failed
};
// REQUIRES: `outputs` has neither `observer` nor `on_step`.
absl::StatusOr<Attempt> RunAttempt(const ProtocolDriver& protocol,
                                   const scenario::Scenario& scenario, bool without_defect = false,
                                   RunOutputs outputs = {});

struct RecheckOptions {
  bool updates = false;  // search longer before calling a test stale
  std::string build;     // identifies the code under test; empty: not known
};
struct Rechecked {
  std::optional<scenario::Scenario> failing;  // a variation that shows the bug
  std::optional<scenario::Scenario> updated;  // what `run --update` should store
  bool is_stale = false;
  std::string note;        // for the user; empty if the first run says all
  std::uint64_t runs = 0;  // besides the first
};
// Decides what `first`, the run of the scenario as written, is worth. If it passed on changed code,
// searches variations for the bug and for the recorded situation.
Rechecked Recheck(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                  const Attempt& first, const RecheckOptions& options);

// --- Variations (variation.cc) -------------------------------------------------------------------

// The scenario with the same kinds of faults, but other times, message numbers and random bits.
// REQUIRES: it is flexible, and `number` is at least 1.
scenario::Scenario VariationOf(scenario::Scenario scenario, std::uint64_t number);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_REGRESSION_REGRESSION_H_
