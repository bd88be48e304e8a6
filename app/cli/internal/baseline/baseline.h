// The option --baseline of `hunt` and `run`: see docs/ci.md.
#ifndef STAMPEDE_CLI_INTERNAL_BASELINE_BASELINE_H_
#define STAMPEDE_CLI_INTERNAL_BASELINE_BASELINE_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/baseline/baseline_hunt.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/replay/regression/regression.h"

namespace stampede {

inline constexpr char kBaselineHelp[] =
    "The shell command of an earlier build, such as old/my-log or \"stampede --node 'python3 "
    "old/node.py'\"";

// An interface, so that the command of `make hunt` links without the implementation.
class Baseline {
 public:
  virtual ~Baseline() = default;

  // Lines for the start of a command's output.
  virtual std::string Introduction() const = 0;

  // Changes with its code.
  virtual std::string id() const = 0;

  // See HuntWithBaseline().
  virtual absl::StatusOr<HuntResult> Hunt(const internal::BaselineHuntSetup& setup) = 0;
  // See OldFailures (hunt/baseline/old_failures.h).
  virtual bool IsOld(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                     const Violation& violation) = 0;
  virtual bool FailsAlike(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                          const Violation& violation) = 0;
  // Why those answers may have been wrong, such as that the baseline has crashed since its start.
  virtual std::vector<internal::Caveat> Caveats() const = 0;

  struct FirstDifference {
    std::vector<std::string> lines;
    Json json;  // null if none was found
  };
  // Where the builds first act differently in the run that the report shows.
  virtual FirstDifference FirstDifferenceIn(const FindingReport& report) = 0;
};

// For ShrinkLimits::is_old. Empty if `baseline` is null, as is the next.
inline decltype(ShrinkLimits::is_old) RuleForShrinking(Baseline* baseline,
                                                       const ProtocolDriver& protocol) {
  if (baseline == nullptr) return {};
  return [baseline, &protocol](const scenario::Scenario& variant, const Violation& violation) {
    return baseline->FailsAlike(protocol, variant, violation);
  };
}
// For the runs of saved tests and of a corpus.
inline internal::IsOldFailure RuleForScenarios(Baseline* baseline) {
  if (baseline == nullptr) return {};
  return [baseline](const ProtocolDriver& protocol, const scenario::Scenario& failing,
                    const Violation& violation) {
    return baseline->IsOld(protocol, failing, violation);
  };
}

// Starts the command, and checks that it can make the `chosen` runs. Without them, it must have one
// of the context's protocols. Returns null if there is no command, and also if the baseline has
// another Stampede version, or runs the code of this build: then `caveats` gets one that says so.
// REQUIRES: the arguments outlive the result.
absl::StatusOr<std::unique_ptr<Baseline>> StartBaseline(const std::string& command,
                                                        const CommandContext& context,
                                                        const ChosenRuns* chosen,
                                                        const ChildOptions& children,
                                                        std::vector<internal::Caveat>& caveats);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_BASELINE_BASELINE_H_
