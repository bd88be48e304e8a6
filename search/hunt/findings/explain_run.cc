#include "stampede/hunt/findings/explain_run.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_split.h"
#include "stampede/replay/process/helpers.h"
#include "stampede/replay/same_finding.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

// Lets the step hang once more, and adds to the violation where it does.
void LookAtHang(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                const ChildLimits& limits, Violation& violation) {
  CallOptions options;
  options.limits = limits;
  options.limits.step_timeout = std::max(limits.step_timeout, std::chrono::milliseconds(1'000));
  const auto hang = [&] {
    StepThatHangs() = violation.step;
    protocol.RunScenario(scenario, false, {}).status().IgnoreError();
    return std::string();
  };
  const auto called = CallInChild(hang, options);
  if (!called.ok() || !called->death.has_value()) return;
  const std::string& said = called->death->said;
  if (const std::size_t at = said.rfind(kHangReport); at != said.npos)
    violation.details =
        absl::StrSplit(said.substr(at + kHangReport.size()), '\n', absl::SkipEmpty());
}

}  // namespace

std::optional<ExplainedRun> ExplainRun(const ProtocolDriver& protocol,
                                       const scenario::Scenario& scenario, const Violation& like,
                                       const Runner& runner) {
  const bool is_opaque = StepsAreOpaque(protocol.vocabulary());
  // Each run may be a fork of a shared start, so it returns its result as text.
  const auto make_run = [&](const std::function<void(ExplainedRun&)>& fill,
                            const ExplainedRun& so_far) {
    return runner.KeepingStart(protocol, scenario, [&] {
      ExplainedRun run = so_far;
      fill(run);
      return ResultText<ExplainedRun>(run);
    });
  };
  const auto find_outcome = [&](ExplainedRun& run) {
    RunOutputs outputs;
    if (!runner.in_process())
      outputs.story = [&](const std::string& line) { run.events.Add(line); };
    run.outcome = protocol.RunScenario(scenario, false, outputs).value_or(ScenarioResult()).run;
  };
  const auto add_timeline = [&](ExplainedRun& run) {
    run.told = report::TellRun(run.outcome, [&](const RunOutputs& wanted) {
      protocol.RunScenario(scenario, false, wanted).status().IgnoreError();
    });
  };
  const auto explain = [&] {
    std::string text = make_run(find_outcome, {});
    const ExplainedRun run = ReadResult<ExplainedRun>(text).value_or(ExplainedRun());
    // The timeline of a storm may exceed a child's memory limit. Its last events must do.
    constexpr std::uint64_t kMaxSteps = 100'000;
    const bool fits = runner.in_process() || is_opaque || run.outcome.steps <= kMaxSteps;
    return fits && ViolatesSameInvariant(run.outcome, like) ? make_run(add_timeline, run) : text;
  };
  CallOptions call;
  call.known_violation = like.invariant;
  const auto called = runner.Call(explain, call);
  auto run = ReadResult<ExplainedRun>(called.ok() ? called->value : "").value_or(ExplainedRun());
  if (!ViolatesSameInvariant(run.outcome, like)) return std::nullopt;
  if (like.invariant == kHangName && is_opaque && !runner.in_process())
    LookAtHang(protocol, scenario, *runner.children(), *run.outcome.violation);
  return run;
}

}  // namespace stampede::internal
