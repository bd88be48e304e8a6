#include "stampede/hunt/findings/shrink_within.h"

#include <utility>

#include "stampede/invariants/liveness.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/polish/stuck_run.h"

namespace stampede {

using scenario::Scenario;

absl::StatusOr<ShrinkReport> ShrinkWithin(const ShrinkLimits& limits,
                                          const ProtocolDriver& protocol, const Scenario& scenario,
                                          const Runner& runner) {
  auto report = internal::Shrink(limits, protocol, scenario, runner);
  if (!report.ok() || report->violation.invariant.empty()) return report;
  const Scenario& best = report->shrunk.scenario;
  const Violation& violation = report->violation;
  const auto make_test = [&] {
    Scenario test = internal::AsRegressionTest(protocol, best, violation, report->max_jump);
    if (IsOfLiveness(violation.invariant))
      test = internal::WithStuckAfter(protocol, std::move(test));
    return WriteScenario(test, protocol.vocabulary(), "");
  };
  const auto called = runner.Call([&] { return runner.KeepingStart(protocol, best, make_test); });
  if (!called.ok() || called->death.has_value()) return report;
  if (auto test = ParseScenario(called->value, protocol.vocabulary()); test.ok())
    report->test = *std::move(test);
  // The test of a stuck run reports an earlier time.
  if (report->test.has_value() && IsOfLiveness(violation.invariant)) {
    const auto run = [&] {
      return internal::ResultText(runner.RunScenario(protocol, *report->test, {}));
    };
    const RunOutcome its =
        internal::ReadResult<ScenarioResult>(runner.KeepingStart(protocol, *report->test, run))
            .value_or(ScenarioResult())
            .run;
    if (internal::ViolatesSameInvariant(its, violation)) {
      report->violation = *its.violation;
      report->steps = its.steps;
    }
  }
  return report;
}

std::string ShrunkFile(const ShrinkReport& report, const ProtocolDriver& protocol,
                       const std::string& source) {
  Scenario scenario = report.test.value_or(report.shrunk.scenario);
  if (scenario.title.empty() && !report.violation.invariant.empty()) {
    scenario.title = internal::HeadlineOf(report.violation);
  }
  if (scenario.why.empty()) {
    scenario.why = "Shrunk from " + source + ": " + std::to_string(report.actions_before) +
                   " actions to " + std::to_string(CountActions(scenario)) + ".";
    if (report.is_small_plan)
      scenario.why += " It is a new run with some of its faults, and may show another bug.";
    if (report.interrupted) scenario.why += " Shrinking was interrupted.";
  }
  return WriteScenario(scenario, protocol.vocabulary(), "");
}

}  // namespace stampede
