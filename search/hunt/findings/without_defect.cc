#include "stampede/hunt/findings/without_defect.h"

#include "stampede/replay/regression/regression.h"
#include "stampede/replay/same_finding.h"

namespace stampede::internal {

std::string SayIfDefectIsNeedless(const SeededRuns& runs, std::uint64_t run_seed,
                                  const std::string& invariant, const RunExecutor& executor) {
  const auto compare = [&]() -> std::string {
    scenario::Scenario scenario;
    RunOutputs outputs;
    outputs.scenario = &scenario;
    const RunOutcome with = runs.Record(run_seed, outputs);
    const std::string& defect = scenario.defect;
    if (defect.empty() || defect == "none") return "";
    scenario.flexible.emplace();
    const auto without = RunAttempt(runs.protocol(), scenario, /*without_defect=*/true);
    if (!with.violation.has_value() || !without.ok() ||
        !without->result.run.violation.has_value() ||
        SignatureOf(*with.violation) != SignatureOf(*without->result.run.violation))
      return "";
    return "Run seed " + std::to_string(run_seed) + " fails the same way without the defect " +
           defect + ". It shows another bug, and the defect does not count as found.";
  };
  CallOptions call;
  call.known_violation = invariant;
  const auto called = executor.Call(compare, call);
  return called.ok() && !called->death.has_value() ? called->value : "";
}

}  // namespace stampede::internal
