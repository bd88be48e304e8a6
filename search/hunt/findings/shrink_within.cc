#include "stampede/hunt/findings/shrink_within.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/process/helpers.h"
#include "stampede/replay/process/result_text.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/polish/stuck_run.h"
#include "stampede/replay/shrink/shrinker.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

using scenario::Scenario;

// The run of the shrunk scenario.
struct LastRun {
  RunOutcome outcome;
  LastEvents events;
  report::ToldRun told;
  STAMPEDE_FIELDS(LastRun, outcome, events, told)
};

// What the passes have made of a run.
struct PassesResult {
  Shrunk best;
  bool is_small_plan = false;
};

// The same as a child sends it.
struct PassesText {
  std::string scenario;
  bool finished = false;
  bool is_small_plan = false;
  std::uint64_t runs = 0;
  bool cut_short = false;
  STAMPEDE_FIELDS(PassesText, scenario, finished, is_small_plan, runs, cut_short)
};

// Most passes look into runs, so they repeat a run that crashes up to its fatal step. Code that
// corrupts memory may end that process all the same, and then this returns nothing.
std::optional<PassesResult> RunPassesInChild(internal::Shrinker& outer,
                                             const internal::ShrinkPlan& plan) {
  const ProtocolDriver& protocol = outer.protocol();
  internal::ShrinkBudget& budget = outer.budget();
  const auto run_passes = [&]() -> absl::StatusOr<PassesText> {
    internal::ShrinkBudget own = budget.InChild();
    internal::Shrinker shrinker(outer.limits(), protocol, plan, own, /*inspects=*/true);
    if (auto status = shrinker.Begin(outer.original()); !status.ok()) return status;
    shrinker.RunPasses(plan.passes);
    return PassesText{WriteScenario(shrinker.best().scenario, protocol.vocabulary(), ""),
                      shrinker.best().finished, shrinker.is_small_plan(), own.runs, own.cut_short};
  };
  CallOptions options;
  options.limits = *outer.limits().children;
  options.stop = [&budget] { return budget.IsStopped(); };
  options.patience = options.limits.step_timeout;
  options.error = ChildProcess::StandardError::kShared;
  const auto called = CallInChild([&] { return internal::ResultText(run_passes()); }, options);
  if (!called.ok() || called->stopped || called->death.has_value()) return std::nullopt;
  const auto text = internal::ReadResult<PassesText>(called->value);
  if (!text.ok()) return std::nullopt;
  auto best = ParseScenario(text->scenario, protocol.vocabulary());
  if (!best.ok() || !outer.FailsUnguarded(*best)) return std::nullopt;
  budget.runs = text->runs;
  budget.cut_short |= text->cut_short;
  return PassesResult{{*std::move(best), text->runs, text->finished}, text->is_small_plan};
}

// Describes the result of shrinking: its form as a test, and the run of that test.
class ShrinkReporter {
 public:
  explicit ShrinkReporter(internal::Shrinker& shrinker) : shrinker_(shrinker) {}

  ShrinkReport Report(PassesResult result) && {
    report_.shrunk = std::move(result.best);
    report_.is_small_plan = result.is_small_plan;
    report_.before = shrinker_.original_run();
    internal::RemoveLooseEnds(report_.shrunk.scenario);
    RunOutcome outcome =
        shrinker_.RunInFull(report_.shrunk.scenario).value_or(ScenarioResult()).run;
    // With the shorter timeout of the variants, a step that is only slow looks like the hang.
    if (invariant_ == kHangName && !shrinker_.IsAlike(outcome)) {
      report_.shrunk = {shrinker_.original()};
      outcome = shrinker_.original_run();
    }
    Describe(outcome);
    if (report_.steps > shrinker_.original_run().steps &&
        CountActions(report_.shrunk.scenario) >= CountActions(shrinker_.original())) {
      KeepOriginal();
      Describe(shrinker_.original_run());
    }
    report_.shrunk.finished &= !shrinker_.budget().cut_short;
    report_.shrunk.runs = shrinker_.budget().runs;
    report_.signature = SignatureOf(shrinker_.violation());
    report_.cut_short = shrinker_.budget().cut_short;
    report_.seconds = shrinker_.budget().elapsed();
    return std::move(report_);
  }

 private:
  bool is_opaque() const { return StepsAreOpaque(protocol_.vocabulary()); }

  // `outcome` is that of the shrunk scenario.
  void Describe(const RunOutcome& outcome) {
    // A run near the memory limit may end otherwise each time.
    if (!HasSameInvariant(outcome)) return;
    report_.shrunk.scenario.expect.violation = outcome.violation->invariant;
    MakeTest(*outcome.violation);
    // The finding shows the very run that `save` keeps.
    if (!report_.test.has_value() || !Tell(*report_.test)) Tell(report_.shrunk.scenario);
  }

  // Simpler settings and margins do not make up for a longer run.
  void KeepOriginal() {
    report_.shrunk.scenario = shrinker_.original();
    report_.is_small_plan = false;
    report_.test.reset();
    report_.causes.clear();
    bool can_lose_one = false;
    const auto note = [&](const Scenario& fewer) {
      can_lose_one = shrinker_.Fails(fewer);
      return false;
    };
    report_.shrunk.finished = report_.shrunk.finished &&
                              internal::RemoveSingleActions(report_.shrunk.scenario, note,
                                                            [&] { return can_lose_one; }) &&
                              !can_lose_one;
  }

  bool HasSameInvariant(const RunOutcome& outcome) const {
    return outcome.violation.has_value() &&
           internal::NameOfKind(*outcome.violation) == internal::NameOfKind(shrinker_.violation());
  }

  void MakeTest(const Violation& violation) {
    const Scenario& best = report_.shrunk.scenario;
    const Vocabulary vocabulary = protocol_.vocabulary();
    const auto called = executor_.Call([&] {
      return shrinker_.KeepingStart(best, [&] {
        Scenario test =
            internal::AsRegressionTest(protocol_, best, violation, shrinker_.guard().MaxJump(best));
        if (IsOfLiveness(invariant_)) test = internal::WithStuckAfter(protocol_, std::move(test));
        return WriteScenario(test, vocabulary, "");
      });
    });
    if (!called.ok() || called->death.has_value()) return;
    if (auto test = ParseScenario(called->value, vocabulary); test.ok())
      report_.test = *std::move(test);
  }

  // Returns false if the scenario does not fail as the original does.
  bool Tell(const Scenario& best) {
    LastRun last = executor_.in_process() ? LastRun() : TellInChild(best);
    if (!last.outcome.violation.has_value())
      last.outcome = shrinker_.RunInFull(best, {}).value_or(ScenarioResult()).run;
    if (!HasSameInvariant(last.outcome)) return false;
    report_.violation = *last.outcome.violation;
    report_.steps = last.outcome.steps;
    report_.last_events = std::move(last.events);
    if (executor_.in_process()) {
      const std::string told = shrinker_.KeepingStart(best, [&] {
        return internal::ResultText(
            absl::StatusOr<report::ToldRun>(TimelineOf(last.outcome, best)));
      });
      last.told = internal::ReadResult<report::ToldRun>(told).value_or(report::ToldRun());
    }
    report_.timeline = std::move(last.told.timeline);
    for (report::TableLine& line : report::ShowTimeline(report_.timeline, false, "--whole"))
      report_.causes.push_back(std::move(line.text));
    report_.logs = std::move(last.told.logs);
    if (invariant_ == kHangName && is_opaque() && !executor_.in_process()) LookAtHang();
    return true;
  }

  report::ToldRun TimelineOf(const RunOutcome& outcome, const Scenario& scenario) const {
    return report::TellRun(outcome, [&](const RunOutputs& wanted) {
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

  LastRun TellInChild(const Scenario& scenario) const {
    const auto tell = [&]() -> absl::StatusOr<LastRun> {
      LastRun last;
      RunOutputs outputs;
      outputs.story = [&last](const std::string& line) { last.events.Add(line); };
      auto result = protocol_.RunScenario(scenario, false, outputs);
      if (!result.ok()) return result.status();
      last.outcome = std::move(result->run);
      // The timeline of a storm may exceed the child's memory limit. Its last events must do.
      constexpr std::uint64_t kMaxSteps = 100'000;
      if (last.outcome.violation.has_value() && (is_opaque() || last.outcome.steps <= kMaxSteps))
        last.told = TimelineOf(last.outcome, scenario);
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

absl::StatusOr<ShrinkReport> ShrinkWithin(const ShrinkLimits& given, const ProtocolDriver& protocol,
                                          const Scenario& scenario) {
  const std::size_t actions_before = CountActions(scenario);
  ShrinkLimits limits = given;
  if (given.on_improvement) {
    limits.on_improvement = [&](const ShrinkReport& improved) {
      ShrinkReport report = improved;
      report.actions_before = actions_before;
      given.on_improvement(report);
    };
  }
  const internal::ShrinkPlan plan =
      limits.plan != nullptr ? *limits.plan : internal::ShrinkPlanOf(protocol);
  internal::ShrinkBudget budget(limits, plan, CountActions(scenario));
  internal::Shrinker shrinker(limits, protocol, plan, budget);
  Scenario start = scenario;
  // Its variants expect a violation, or are flexible, and must still end as it does.
  if (ChecksEnding(start)) start.stops_midway = false;
  if (auto status = shrinker.Begin(start); !status.ok()) return status;
  std::optional<PassesResult> result;
  // A step that hangs or exhausts the memory would take too long to find in each run.
  if (const std::string& invariant = shrinker.violation().invariant;
      limits.children.has_value() && (invariant == kCrashName || !IsFatal(invariant)))
    result = RunPassesInChild(shrinker, plan);
  if (!result.has_value()) {
    shrinker.RunPasses(plan.passes);
    result = {shrinker.best(), shrinker.is_small_plan()};
  }
  ShrinkReport report = ShrinkReporter(shrinker).Report(*std::move(result));
  report.actions_before = actions_before;
  report.interrupted = report.cut_short && limits.stop != nullptr && limits.stop->load();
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
