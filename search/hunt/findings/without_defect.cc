#include "stampede/hunt/findings/without_defect.h"

#include "stampede/replay/regression/regression.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/shrinker.h"

namespace stampede::internal {

std::string SayIfDefectIsNeedless(const SeededRuns& runs, std::uint64_t run_seed,
                                  const std::string& invariant, const Runner& runner,
                                  std::uint64_t steps) {
  const auto compare = [&]() -> std::string {
    scenario::Scenario scenario;
    RunOutputs outputs;
    outputs.scenario = &scenario;
    // The faults of a storm have long ended by then, and a recorded run settles by itself.
    const bool is_cut = invariant == kStormName && steps > 0;
    if (is_cut) outputs.until_step = StepsOfLikelyStorm(steps);
    const RunOutcome with = runs.Record(run_seed, outputs);
    const std::string& defect = scenario.defect;
    if (defect.empty() || defect == "none") return "";
    scenario.flexible.emplace();
    const auto without = RunAttempt(runs.protocol(), scenario, /*without_defect=*/true);
    if (!without.ok() || !without->result.run.violation.has_value()) return "";
    const Violation& its = *without->result.run.violation;
    if (is_cut ? its.invariant != kStormName
               : !with.violation.has_value() || SignatureOf(*with.violation) != SignatureOf(its))
      return "";
    return "Run seed " + std::to_string(run_seed) + " fails the same way without the defect " +
           defect + ". It shows another bug, and the defect does not count as found.";
  };
  CallOptions call;
  call.known_violation = invariant;
  const auto called = runner.Call(compare, call);
  return called.ok() && !called->death.has_value() ? called->value : "";
}

}  // namespace stampede::internal
