#include "stampede/replay/shrink/shrink.h"

#include <utility>

#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/shrink/shrinker.h"

namespace stampede::internal {
namespace {

// What the passes have made of a run, as a child sends it.
struct PassesText {
  std::string scenario;
  bool finished = false;
  bool is_small_plan = false;
  std::uint64_t runs = 0;
  std::uint64_t events = 0;
  bool cut_short = false;
  STAMPEDE_FIELDS(PassesText, scenario, finished, is_small_plan, runs, events, cut_short)
};

// Most passes look into runs, so they repeat a run that crashes up to its fatal step. Code that
// corrupts memory may end that process all the same, and then this returns false.
bool RunPassesInChild(Shrinker& outer, const ShrinkPlan& plan, ShrinkReport& report) {
  const ProtocolDriver& protocol = outer.protocol();
  ShrinkBudget& budget = outer.budget();
  const auto run_passes = [&]() -> absl::StatusOr<PassesText> {
    ShrinkBudget own = budget.InChild();
    Shrinker shrinker(outer.limits(), protocol, plan, own, outer.runner(), /*inspects=*/true);
    if (auto status = shrinker.Begin(outer.original()); !status.ok()) return status;
    shrinker.RunPasses(plan.passes);
    return PassesText{WriteScenario(shrinker.best().scenario, protocol.vocabulary(), ""),
                      shrinker.best().finished,
                      shrinker.is_small_plan(),
                      own.runs,
                      own.Spent(),
                      own.cut_short};
  };
  CallOptions options;
  options.limits = *outer.runner().children();
  options.stop = [&budget] { return budget.IsStopped(); };
  options.patience = options.limits.step_timeout;
  options.error = ChildProcess::StandardError::kShared;
  const auto called = CallInChild([&] { return ResultText(run_passes()); }, options);
  if (!called.ok() || called->stopped || called->death.has_value()) return false;
  const auto text = ReadResult<PassesText>(called->value);
  if (!text.ok()) return false;
  auto best = ParseScenario(text->scenario, protocol.vocabulary());
  if (!best.ok() || !outer.FailsUnguarded(*best)) return false;
  budget.runs = text->runs;
  budget.cut_short |= text->cut_short;
  report.shrunk = {*std::move(best), text->finished};
  report.is_small_plan = text->is_small_plan;
  report.events = text->events;
  return true;
}

// The original is the shortest only if none of its actions can go.
void KeepOriginal(Shrinker& shrinker, ShrinkReport& report) {
  report.shrunk.scenario = shrinker.original();
  report.is_small_plan = false;
  bool can_lose_one = false;
  const auto note = [&](const scenario::Scenario& fewer) {
    can_lose_one = shrinker.Fails(fewer);
    return false;
  };
  report.shrunk.finished =
      report.shrunk.finished &&
      RemoveSingleActions(report.shrunk.scenario, note, [&] { return can_lose_one; }) &&
      !can_lose_one;
}

// Runs the result under the full limits, and goes back to the original if that is better.
void Confirm(Shrinker& shrinker, ShrinkReport& report) {
  RemoveLooseEnds(report.shrunk.scenario);
  RunOutcome run = shrinker.RunInFull(report.shrunk.scenario).value_or(ScenarioResult()).run;
  // With the shorter timeout of the variants, a step that is only slow looks like the hang.
  if (shrinker.violation().invariant == kHangName && !shrinker.IsAlike(run)) {
    report.shrunk = {shrinker.original()};
    run = shrinker.original_run();
  }
  // A run near the memory limit may end otherwise each time.
  if (!ViolatesSameInvariant(run, shrinker.violation())) return;
  // Simpler settings and margins do not make up for a longer run.
  if (run.steps > shrinker.original_run().steps &&
      CountActions(report.shrunk.scenario) >= CountActions(shrinker.original())) {
    KeepOriginal(shrinker, report);
    run = shrinker.original_run();
  }
  report.shrunk.scenario.expect.violation = run.violation->invariant;
  report.violation = *run.violation;
  report.steps = run.steps;
}

}  // namespace

absl::StatusOr<ShrinkReport> Shrink(const ShrinkLimits& limits, const ProtocolDriver& protocol,
                                    const scenario::Scenario& scenario, const Runner& runner) {
  const ShrinkPlan plan = ShrinkPlanOf(protocol, limits.only_reduces);
  ShrinkBudget budget(limits, plan, CountActions(scenario));
  Shrinker shrinker(limits, protocol, plan, budget, runner);
  scenario::Scenario start = scenario;
  // Its variants expect a violation, or are flexible, and must still end as it does.
  if (ChecksEnding(start)) start.stops_midway = false;
  if (auto status = shrinker.Begin(start); !status.ok()) return status;

  ShrinkReport report;
  // A step that hangs or exhausts the memory would take too long to find in each run.
  const std::string& invariant = shrinker.violation().invariant;
  const bool wants_child = !runner.in_process() && (invariant == kCrashName || !IsFatal(invariant));
  if (!wants_child || !RunPassesInChild(shrinker, plan, report)) {
    shrinker.RunPasses(plan.passes);
    report.shrunk = shrinker.best();
    report.is_small_plan = shrinker.is_small_plan();
    report.events = budget.Spent();
  }
  Confirm(shrinker, report);
  shrinker.AddTotals(report);
  report.shrunk.finished &= !report.cut_short;
  report.max_jump = shrinker.guard().MaxJump(report.shrunk.scenario);
  return report;
}

}  // namespace stampede::internal
