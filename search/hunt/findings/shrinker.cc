#include "stampede/hunt/findings/shrinker.h"

#include <algorithm>
#include <utility>

#include "stampede/hunt/files/json_text.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/failure_site.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/aimed_plans.h"
#include "stampede/replay/shrink/schedule_reducer.h"

namespace stampede::internal {

// A timed scenario leaves most of its run unsaid. So its actions count 1.5 times, and the shortest
// equals a schedule of nine. Three replicas are worth four times the actions of five.
std::uint64_t ReadingCost(const scenario::Scenario& scenario) {
  const std::uint64_t replicas = scenario.replicas;
  const std::uint64_t actions = CountActions(scenario) + scenario.byzantine.lies.size();
  const std::uint64_t length =
      scenario.manual_timers ? 2 * actions + 4 : std::max(3 * actions + 9, actions + 21);
  return length * replicas * replicas * replicas;
}

absl::Status Shrinker::Begin(const Scenario& scenario) {
  const auto first = RunInFull(scenario);
  if (!first.ok()) return first.status();
  if (!first->run.violation.has_value())
    return absl::InvalidArgumentError("it violates no invariant: there is nothing to shrink");
  violation_ = *first->run.violation;
  if (IsFatal(violation_.invariant) || violation_.invariant == kStormName) budget_.NoteDearRuns();
  // Of the variants of a run that hangs, many hang, too.
  if (auto shorter = executor_.children();
      shorter.has_value() && violation_.invariant == kHangName) {
    shorter->step_timeout = std::min(shorter->step_timeout,
                                     std::max(plan_.min_step_timeout, shorter->step_timeout / 20));
    executor_ = RunExecutor(shorter);
  }
  // A variant may never end, and one that is much longer is not better to read.
  max_steps_ = 4 * first->run.steps + 10'000;
  best_.scenario = best_timed_.scenario = original_ = WithAllAsSteps(scenario);
  guard_.emplace(protocol_, original_, limits_.choices, executor_.in_process());
  if (violation_.handler == "sync" && executor_.in_process() && !IsKnownByPlace(violation_))
    input_before_sync_ = SiteOf(protocol_, original_).input;
  return absl::OkStatus();
}

// Turns the workload, the random faults and roles into explicit steps, which passes can change.
scenario::Scenario Shrinker::WithAllAsSteps(const Scenario& scenario) {
  const auto has_roles = [](const scenario::Step& step) { return !step.with_roles.empty(); };
  if (!scenario.workload.has_value() && !scenario.random.has_value() &&
      std::ranges::none_of(scenario.steps, has_roles))
    return scenario;
  Scenario whole = scenario;
  RunOutputs outputs;
  outputs.scenario = &whole;
  executor_.RunScenario(protocol_, scenario, outputs).status().IgnoreError();
  whole.title = scenario.title;
  whole.why = scenario.why;
  return FailsUnguarded(whole) ? whole : scenario;
}

void Shrinker::RunPasses(std::span<const ShrinkPass> passes) {
  const double whole = budget_.share;
  for (const ShrinkPass& pass : passes) {
    if (budget_.IsStopped()) break;
    budget_.share = whole * pass.share;
    if (pass.needs == ShrinkPass::kOutcomes || executor_.in_process()) pass.run(*this);
  }
  budget_.share = whole;
}

std::optional<Shrunk> Shrinker::ShrinkAnother(Scenario other, std::span<const ShrinkPass> passes) {
  other.title = original_.title;
  other.why = original_.why;
  Shrinker shrinker(limits_, protocol_, plan_, budget_);
  if (!shrinker.Begin(other).ok() || !IsAlike(shrinker.violation_)) return std::nullopt;
  shrinker.RunPasses(passes);
  return std::move(shrinker.best_);
}

bool Shrinker::waits() const {
  return violation_.invariant == kStormName || IsOfLiveness(violation_.invariant);
}

// --- Judging -------------------------------------------------------------------------------------

bool Shrinker::IsAlike(const RunOutcome& run) const {
  return run.violation.has_value() && IsAlike(*run.violation);
}

// A smaller run may fail in the handler itself, without waiting for its sync.
bool Shrinker::IsAlike(Violation other) const {
  if (!input_before_sync_.empty() && other.handler == input_before_sync_)
    other.handler = violation_.handler;
  return FailureOf(other) == FailureOf(violation_);
}

ScenarioResult Shrinker::Judge(const Scenario& variant) {
  if (!guard_->Admits(variant)) return {};
  ScenarioResult result = RunVariant(variant, max_steps_);
  const std::optional<Violation>& violation = result.run.violation;
  // With a short liveness bound, a storm shows as another violation.
  if (!violation.has_value() || SignatureOf(*violation) != SignatureOf(violation_)) return result;
  if (!IsAlike(result.run) || !guard_->KeepsPromise(variant)) return {};
  if (!input_before_sync_.empty() && violation->handler != input_before_sync_ &&
      SiteOf(protocol_, variant).input != input_before_sync_)
    return {};
  return result;
}

void Shrinker::Offer(Shrunk candidate) {
  const std::uint64_t cost = ReadingCost(candidate.scenario);
  if (candidate.scenario.manual_timers == original_.manual_timers &&
      cost <= ReadingCost(best_timed_.scenario))
    best_timed_ = candidate;
  if (cost <= ReadingCost(best_.scenario)) best_ = std::move(candidate);
}

bool Shrinker::Rewrite(Scenario variant) {
  if (variant == best_.scenario || !Fails(variant)) return false;
  best_.scenario = std::move(variant);
  if (!best_.scenario.manual_timers) best_timed_ = best_;
  return true;
}

bool Shrinker::TrySmallPlan(const Scenario& plan) {
  const auto own = std::exchange(guard_, guard_->WithFaultsOf(plan));
  is_small_plan_ = Rewrite(plan);
  if (!is_small_plan_) guard_ = own;
  return is_small_plan_;
}

ScenarioResult Shrinker::RunVariant(const Scenario& variant, std::uint64_t max_steps) {
  RunOutputs outputs;
  outputs.until_step = max_steps;
  auto result = RunWith(executor_, variant, outputs).value_or(ScenarioResult());
  if (!executor_.in_process()) budget_.NoteRunInChild(result.run);
  budget_.NoteScenario(variant, IsAlike(result.run));
  return result;
}

absl::StatusOr<ScenarioResult> Shrinker::RunInFull(const Scenario& variant) const {
  return RunWith(RunExecutor(limits_.children), variant, {});
}

absl::StatusOr<ScenarioResult> Shrinker::RunWith(const RunExecutor& executor,
                                                 const Scenario& variant,
                                                 const RunOutputs& outputs) const {
  const auto run = [&] { return executor.RunScenario(protocol_, variant, outputs); };
  if (!protocol_.shares_starts() || !executor.in_process()) return run();
  return ReadResult<ScenarioResult>(KeepingStart(variant, [&] { return ResultText(run()); }));
}

std::string Shrinker::KeepingStart(const Scenario& variant,
                                   const std::function<std::string()>& call) const {
  return executor_.in_process() ? CallKeepingStart(protocol_, variant, call) : call();
}

// --- Reducing ------------------------------------------------------------------------------------

// A run that violates liveness spends nearly all of its steps waiting for the liveness bound.
// Variants use a fraction of the bound. The result must still fail with the whole bound.
std::optional<scenario::Scenario> Shrinker::Impatient(const Scenario& from) {
  if (!waits() || budget_.IsStopped()) return std::nullopt;
  Scenario quick = from;
  quick.liveness_bound = Duration(from.liveness_bound.microseconds() / plan_.liveness_divisor);
  const auto violation = Judge(quick).run.violation;
  if (!violation.has_value() || !IsOfLiveness(violation->invariant)) return std::nullopt;
  return quick;
}

scenario::Scenario Shrinker::Patient(Scenario variant) const {
  variant.expect.violation = violation_.invariant;
  variant.liveness_bound = original_.liveness_bound;
  return variant;
}

std::optional<Shrunk> Shrinker::ReduceStorm(const Scenario& from) {
  const std::uint64_t enough = StepsOfLikelyStorm();
  Shrunk shrunk = ReduceWith(from, [&](const Scenario& variant) {
    if (!guard_->Admits(variant)) return ScenarioResult();
    ScenarioResult result = RunVariant(variant, enough);
    if (result.run.steps < enough || !guard_->KeepsPromise(variant)) return ScenarioResult();
    result.run.violation = violation_;
    result.run.end = Time() + (result.run.end - Time()) * 2;  // the next variant may be slower
    return result;
  });
  // A storm counts only after healing, which these variants did without.
  std::erase_if(shrunk.scenario.steps, [](const scenario::Step& step) {
    return std::holds_alternative<scenario::Heal>(step.action);
  });
  shrunk.scenario.steps.emplace_back().action = scenario::Heal{};
  shrunk.scenario.steps.emplace_back().action = scenario::Run{from.liveness_bound};
  return Fails(shrunk.scenario) ? std::optional(std::move(shrunk)) : std::nullopt;
}

Shrunk Shrinker::Reduce(const Scenario& from) {
  if (violation_.invariant == kStormName && budget_.IsOver()) return {from};
  const Judgement judge = [this](const Scenario& variant) { return Judge(variant); };
  if (const auto quick = Impatient(from)) {
    Shrunk shrunk = ReduceWith(*quick, judge);
    shrunk.scenario = Patient(std::move(shrunk.scenario));
    if (Fails(shrunk.scenario)) return shrunk;
  }
  if (violation_.invariant == kStormName) {
    if (auto shrunk = ReduceStorm(from)) return *std::move(shrunk);
  }
  return ReduceWith(from, judge);
}

Shrunk Shrinker::ReduceWith(const Scenario& from, const Judgement& judge) {
  ShrinkOptions options;
  options.stop = [this] { return budget_.IsOver(); };
  options.coarse = plan_.coarse;
  return Shrink(from, judge, options);
}

std::optional<Shrunk> Shrinker::ReduceAsSchedule(const Scenario& from) {
  if (budget_.IsOver() || !guard_->AdmitsScheduleOf(from)) return std::nullopt;
  const std::optional<Scenario> quick = Impatient(from);
  if (violation_.invariant == kStormName && !quick.has_value()) return std::nullopt;  // endless
  auto schedule = GuardedSchedule(protocol_, quick.value_or(from), *guard_, [this] {
    ++budget_.runs;
    return budget_.IsOver();
  });
  if (schedule.has_value() && quick.has_value()) schedule = Patient(*schedule);
  if (!schedule.has_value() || !Fails(*schedule)) return std::nullopt;
  return Reduce(*schedule);
}

}  // namespace stampede::internal
