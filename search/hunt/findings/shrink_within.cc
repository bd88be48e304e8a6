#include "stampede/hunt/findings/shrink_within.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/findings/other_causes.h"
#include "stampede/hunt/findings/shrinker.h"
#include "stampede/hunt/process/helpers.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/report/internal/causes.h"
#include "stampede/replay/same_finding.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

using scenario::Scenario;

// The run of the shrunk scenario.
struct LastRun {
  RunOutcome outcome;
  LastEvents events;
  report::Causes causes;
  STAMPEDE_FIELDS(LastRun, outcome, events, causes)
};

// Describes the result of shrinking: its run, its identity, and its form as a test.
class ShrinkReporter {
 public:
  explicit ShrinkReporter(internal::Shrinker& shrinker) : shrinker_(shrinker) {}

  ShrinkReport Report() && {
    report_.shrunk = shrinker_.best();
    report_.is_small_plan = shrinker_.is_small_plan();
    // With the shorter timeout of the variants, a step that is only slow looks like the hang.
    if (invariant_ == kHangName && report_.shrunk.scenario != shrinker_.original() &&
        !shrinker_.IsAlike(
            shrinker_.RunInFull(report_.shrunk.scenario).value_or(ScenarioResult()).run))
      report_.shrunk = {shrinker_.original()};
    report_.shrunk.finished &= !shrinker_.budget().cut_short;
    report_.shrunk.runs = shrinker_.budget().runs;
    MakeLastRun();
    Identify();
    MakeTest();
    report_.cut_short = shrinker_.budget().cut_short;
    report_.seconds = shrinker_.budget().elapsed();
    return std::move(report_);
  }

 private:
  bool is_opaque() const { return StepsAreOpaque(protocol_.vocabulary()); }

  void MakeTest() {
    const Scenario& best = report_.shrunk.scenario;
    if (report_.violation.invariant.empty()) return;
    const Vocabulary vocabulary = protocol_.vocabulary();
    const auto called = executor_.Call([&] {
      return shrinker_.KeepingStart(best, [&] {
        return WriteScenario(internal::AsRegressionTest(protocol_, best, report_.violation,
                                                        shrinker_.guard().MaxJump(best)),
                             vocabulary, "");
      });
    });
    if (!called.ok() || called->death.has_value()) return;
    if (auto test = ParseScenario(called->value, vocabulary); test.ok())
      report_.test = *std::move(test);
  }

  void MakeLastRun() {
    const Scenario& best = report_.shrunk.scenario;
    LastRun last = executor_.in_process() ? LastRun() : TellInChild(best);
    if (!last.outcome.violation.has_value()) {
      last.outcome = shrinker_.RunInFull(best).value_or(ScenarioResult()).run;
    }
    // A run near the memory limit may end otherwise each time.
    if (!last.outcome.violation.has_value() || internal::NameOfKind(*last.outcome.violation) !=
                                                   internal::NameOfKind(shrinker_.violation()))
      return;
    report_.violation = *last.outcome.violation;
    report_.shrunk.scenario.expect.violation = report_.violation.invariant;
    report_.steps = last.outcome.steps;
    report_.last_events = std::move(last.events);
    if (executor_.in_process()) {
      const std::string told = shrinker_.KeepingStart(best, [&] {
        return internal::ResultText(absl::StatusOr<report::Causes>(CausesOf(last.outcome, best)));
      });
      last.causes = internal::ReadResult<report::Causes>(told).value_or(report::Causes());
    }
    report_.causes = std::move(last.causes.lines);
    report_.asides = std::move(last.causes.asides);
    report_.worths = std::move(last.causes.worths);
    report_.logs = std::move(last.causes.logs);
    if (invariant_ == kHangName && is_opaque() && !executor_.in_process()) LookAtHang();
  }

  report::Causes CausesOf(const RunOutcome& outcome, const Scenario& scenario) const {
    return report::TellCauses(outcome, protocol_.vocabulary(), [&](const RunOutputs& wanted) {
      protocol_.RunScenario(scenario, false, wanted).status().IgnoreError();
    });
  }

  // Lets the step hang once more, and adds to the violation where it does.
  void LookAtHang() {
    CallOptions options;
    options.limits = *executor_.children();
    options.limits.step_timeout =
        std::max(options.limits.step_timeout, std::chrono::milliseconds(1'000));
    const auto called = CallInChild(
        [this] {
          internal::StepThatHangs() = report_.violation.step;
          protocol_.RunScenario(report_.shrunk.scenario, false, {}).status().IgnoreError();
          return std::string();
        },
        options);
    if (!called.ok() || !called->death.has_value()) return;
    const std::string& said = called->death->said;
    if (const std::size_t at = said.rfind(internal::kHangReport); at != said.npos) {
      report_.violation.details =
          absl::StrSplit(said.substr(at + internal::kHangReport.size()), '\n', absl::SkipEmpty());
    }
  }

  void Identify() {
    constexpr std::size_t kMostSteps = 40;
    const Scenario& best = report_.shrunk.scenario;
    const Violation& violation = shrinker_.violation();
    internal::FailureSite site;
    if (!IsFatal(invariant_)) site = internal::SiteKeepingStart(protocol_, best);
    report_.story_signature = site.signature;
    report_.signature = IsKnownByPlace(violation) ? SignatureOf(violation) : site.signature;
    if (IsKnownByPlace(violation) || site.signature.empty() || shrinker_.budget().IsStopped() ||
        (best.steps.size() > kMostSteps && !report_.shrunk.finished)) {
      return;
    }
    report_.needs = internal::NeededCauses(
        best, protocol_, [this](const Scenario& other) { return shrinker_.FailsUnguarded(other); });
    report_.signature = internal::SignatureWithCauses(site.signature, *report_.needs);
    report_.path = site.path;
    report_.outline = internal::SignatureWithCauses(site.outline, *report_.needs);
  }

  // The child keeps only the last events: the whole story of a storm may exceed the memory limit.
  LastRun TellInChild(const Scenario& scenario) const {
    const auto tell = [&]() -> absl::StatusOr<LastRun> {
      LastRun last;
      RunOutputs outputs;
      outputs.story = [&last](const std::string& line) { last.events.Add(line); };
      auto result = protocol_.RunScenario(scenario, false, outputs);
      if (!result.ok()) return result.status();
      last.outcome = std::move(result->run);
      if (is_opaque() && last.outcome.violation.has_value())
        last.causes = CausesOf(last.outcome, scenario);
      return last;
    };
    CallOptions options;
    options.known_violation = invariant_;
    const auto called = executor_.Call([&] { return internal::ResultText(tell()); }, options);
    if (!called.ok() || called->death.has_value()) return {};
    return internal::ReadResult<LastRun>(called->value).value_or(LastRun());
  }

  internal::Shrinker& shrinker_;
  const ProtocolDriver& protocol_ = shrinker_.protocol();
  const std::string& invariant_ = shrinker_.violation().invariant;
  const RunExecutor executor_{shrinker_.limits().children};
  ShrinkReport report_;
};

}  // namespace

absl::StatusOr<ShrinkReport> ShrinkWithin(const ShrinkLimits& limits,
                                          const ProtocolDriver& protocol,
                                          const Scenario& scenario) {
  const internal::ShrinkPlan plan = internal::ShrinkPlanOf(protocol);
  internal::ShrinkBudget budget(limits, plan, scenario.steps.size());
  internal::Shrinker shrinker(limits, protocol, plan, budget);
  if (auto status = shrinker.Begin(scenario); !status.ok()) return status;
  shrinker.RunPasses(plan.passes);
  ShrinkReport report = ShrinkReporter(shrinker).Report();
  report.actions_before = CountActions(scenario);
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
  }
  return WriteScenario(scenario, protocol.vocabulary(), "");
}

}  // namespace stampede
