#include "stampede/replay/shrink/shrinker.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "stampede/invariants/liveness.h"
#include "stampede/replay/process/result_text.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/normalize/explicit_steps.h"
#include "stampede/replay/shrink/reduce/schedule_reducer.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

constexpr int kStepTimeoutDivisor = 20;  // for the variants of a hang

}  // namespace

void RemoveLooseEnds(scenario::Scenario& scenario) {
  const std::vector<scenario::Step> steps = scenario.steps;
  std::erase_if(scenario.steps, [&steps](const scenario::Step& step) {
    const auto* end = std::get_if<scenario::EndRule>(&step.action);
    return end != nullptr && std::ranges::count(steps, end->name, &scenario::Step::name) == 0;
  });
}

absl::Status Shrinker::Begin(Scenario scenario) {
  if (scenario.finding.has_value()) scenario.finding->stuck_after.reset();
  const auto first = RunInFull(scenario);
  if (!first.ok()) return first.status();
  if (!first->run.violation.has_value()) {
    const std::vector<Guarantee> undeclared = first->run.undeclared().List();
    return absl::InvalidArgumentError(
        undeclared.empty() ? "it violates no invariant: there is nothing to shrink"
                           : "it violates only a guarantee that is not declared. Declare it: " +
                                 std::string(EnumName(undeclared[0])));
  }
  original_run_ = first->run;
  if (IsFatal(violation().invariant) || violation().invariant == kStormName) budget_.NoteDearRuns();
  // Of the variants of a run that hangs, many hang, too.
  if (auto shorter = variants_.children();
      shorter.has_value() && violation().invariant == kHangName) {
    shorter->step_timeout =
        std::min(shorter->step_timeout,
                 std::max(plan_.min_step_timeout, shorter->step_timeout / kStepTimeoutDivisor));
    variants_ = Runner(shorter);
  }
  // A variant may never end, and one that is much longer is not better to read.
  max_steps_ = 4 * first->run.steps + 10'000;
  original_ = WithAllAsSteps(scenario);
  RunInspector inspect;
  if (inspects_) inspect = [this](const auto& make_run) { return Inspect(make_run); };
  guard_.emplace(protocol_, original_, limits_.choices, std::move(inspect));
  if (!is_of_other_run_ && limits_.on_improvement) {
    // The guard admits no variant that exceeds the fault model further.
    budget_.WithoutCounting([&] {
      const std::string beyond = runner_.KeepingStart(protocol_, original_, [&] {
        return ExceedsFaultModel(protocol_, original_, violation(), guard_->MaxJump(original_))
                   ? "beyond"
                   : "";
      });
      is_beyond_fault_model_ = !beyond.empty();
    });
  }
  if (!is_of_other_run_) HandOver(scenario, original_run_);
  best_ = best_timed_ = Measure({original_});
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
  variants_.RunScenario(protocol_, scenario, outputs).status().IgnoreError();
  whole.title = scenario.title;
  whole.why = scenario.why;
  return FailsUnguarded(whole) ? whole : scenario;
}

void Shrinker::RunPasses(std::span<const ShrinkPass> passes) {
  const double whole = budget_.share;
  for (const ShrinkPass& pass : passes) {
    if (budget_.IsStopped()) break;
    budget_.BeginPass(whole * pass.share);
    if (pass.needs == ShrinkPass::kOutcomes || inspects_) pass.run(*this);
  }
  budget_.BeginPass(whole);
}

bool Shrinker::ShrinkAnother(Scenario other, std::span<const ShrinkPass> passes) {
  other.title = original_.title;
  other.why = original_.why;
  Shrinker shrinker(limits_, protocol_, plan_, budget_, runner_, inspects_);
  shrinker.is_of_other_run_ = true;
  // Only its result has to stay stuck for the whole bound.
  const Duration bound = other.liveness_bound;
  shrinker.has_short_bound_ = IsOfLiveness(violation().invariant);
  if (shrinker.has_short_bound_) other.liveness_bound = ShortBound(bound);
  if (!shrinker.Begin(std::move(other)).ok() || !IsAlike(shrinker.original_run_)) return false;
  shrinker.RunPasses(passes);
  const auto offer = [&](Shrunk shrunk) {
    if (shrinker.has_short_bound_) shrunk.scenario.liveness_bound = bound;
    return OfferOther(std::move(shrunk));
  };
  if (shrinker.best_timed().finished && shrinker.best().scenario.manual_timers)
    offer(shrinker.best_timed());
  return offer(shrinker.best());
}

Duration Shrinker::ShortBound(Duration whole) const {
  return Duration(whole.microseconds() / plan_.liveness_divisor);
}

bool Shrinker::waits() const {
  return violation().invariant == kStormName || IsOfLiveness(violation().invariant);
}

// --- Judging -------------------------------------------------------------------------------------

ScenarioResult Shrinker::Accept(const Scenario& variant, const Violation& like,
                                const std::function<ScenarioResult()>& run) {
  if (!guard_->Admits(variant)) return {};
  ScenarioResult result = run();
  if (!FailsAlike(result.run, like) || !guard_->KeepsPromise(variant)) return {};
  // A baseline may have another bug, which needs no permanent fault.
  if (limits_.only_reduces && result.run.violation->kind != like.kind &&
      IsOfLiveness(like.invariant))
    return {};
  if (limits_.is_old && limits_.is_old(variant, *result.run.violation)) return {};
  return result;
}

ScenarioResult Shrinker::JudgeLike(const Scenario& variant, const Violation& like) {
  ScenarioResult result = Accept(variant, like, [&] { return RunVariant(variant, max_steps_); });
  if (IsAlike(result.run) && result.stuck.empty()) NoteFailing(variant, result.run);
  return result;
}

ScenarioResult Shrinker::Judge(const Scenario& variant) {
  return JudgeLike(variant, violation());
}

// --- Handing over --------------------------------------------------------------------------------

void Shrinker::NoteFailing(const Scenario& variant, const RunOutcome& run) {
  if (is_of_other_run_ || CountActions(variant) >= fewest_actions_) return;
  // A shorter liveness bound or step timeout would also blame code that is only slow.
  const bool is_impatient = waits() && variant.liveness_bound < original_.liveness_bound;
  if (is_impatient || violation().invariant == kHangName) return NoteUnconfirmed(variant);
  HandOver(variant, run);
}

void Shrinker::NoteUnconfirmed(Scenario variant) {
  const std::size_t fewest = unconfirmed_ ? CountActions(*unconfirmed_) : fewest_actions_;
  if (!limits_.on_improvement || CountActions(variant) >= fewest) return;
  unconfirmed_ = waits() ? Patient(std::move(variant)) : std::move(variant);
}

// A run under the full limits may cost as much as many variants, so these runs are spaced to take a
// small part of the time. They are not counted, so that they cannot change the result of shrinking.
void Shrinker::ConfirmShortest() {
  if (!unconfirmed_.has_value() || budget_.Spent() < next_confirmation_) return;
  const Scenario variant = *std::exchange(unconfirmed_, std::nullopt);
  const std::uint64_t events = budget_.WithoutCounting([&] {
    RunOutputs outputs;
    outputs.until_step = max_steps_;
    const ScenarioResult result = Accept(variant, violation(), [&] {
      return RunInFull(variant, outputs).value_or(ScenarioResult());
    });
    if (result.run.violation.has_value() && result.stuck.empty()) HandOver(variant, result.run);
  });
  constexpr std::uint64_t kSpacing = 5;
  const std::uint64_t weight = violation().invariant == kHangName ? kStepTimeoutDivisor : 1;
  next_confirmation_ = budget_.Spent() + kSpacing * weight * events;
}

void Shrinker::HandOver(Scenario scenario, const RunOutcome& run) {
  fewest_actions_ = CountActions(scenario);
  if (unconfirmed_ && CountActions(*unconfirmed_) >= fewest_actions_) unconfirmed_.reset();
  RemoveLooseEnds(scenario);
  budget_.NoteShortest(CountActions(scenario));
  if (!limits_.on_improvement) return;
  scenario.expect.violation = run.violation->invariant;
  ShrinkReport report;
  // Without the keys of a finding, it would pass after any edit, and a corpus would drop it.
  MarkAsFinding(protocol_, run, guard_->MaxJump(scenario), is_beyond_fault_model_,
                report.test.emplace(scenario));
  report.shrunk = {std::move(scenario)};
  report.violation = *run.violation;
  report.steps = run.steps;
  report.is_small_plan = is_small_plan_;
  AddTotals(report);
  report.cut_short = report.interrupted = true;
  limits_.on_improvement(report);
}

void Shrinker::AddTotals(ShrinkReport& report) const {
  report.before = original_run_;
  report.actions_before = budget_.actions_before();
  report.runs = budget_.runs;
  report.seconds = budget_.elapsed();
  report.cut_short = budget_.cut_short;
  report.interrupted = budget_.cut_short && budget_.IsInterrupted();
}

// --- Keeping the best ----------------------------------------------------------------------------

Shrinker::Measured Shrinker::Measure(Shrunk shrunk) {
  const Scenario& scenario = shrunk.scenario;
  const bool is_opaque = StepsAreOpaque(protocol_.vocabulary());
  ReadingCost cost;
  if (waits() || is_opaque) {
    std::size_t operations = 0;
    if (!is_opaque && ExamOf(scenario).timeouts > 0 && violation().invariant != kStormName)
      Inspect([&] { operations = OperationsOfExam(protocol_, scenario).size(); });
    cost = CostOfActions(scenario, operations);
  } else {
    cost =
        CostOfSteps(scenario, scenario == original_ ? original_run_.steps
                                                    : RunVariant(scenario, max_steps_).run.steps);
  }
  return {std::move(shrunk), cost};
}

bool Shrinker::Keep(Measured candidate) {
  if (candidate.shrunk.scenario.manual_timers == original_.manual_timers &&
      std::pair(candidate.cost.Total(), candidate.cost) <=
          std::pair(best_timed_.cost.Total(), best_timed_.cost))
    best_timed_ = candidate;
  const bool is_shorter = std::pair(candidate.cost.needs_permanent_fault, candidate.cost.lines) <
                          std::pair(best_.cost.needs_permanent_fault, best_.cost.lines);
  if (is_shorter) confirmations_ = 0;
  if (candidate.cost <= best_.cost) best_ = std::move(candidate);
  return is_shorter;
}

bool Shrinker::Offer(Shrunk candidate) {
  return Keep(Measure(std::move(candidate)));
}

void Shrinker::OfferForm(Shrunk candidate) {
  Measured measured = Measure(std::move(candidate));
  if (measured.cost.actions < best_.cost.actions && measured.cost.Total() <= best_.cost.Total() &&
      measured.cost.needs_permanent_fault <= best_.cost.needs_permanent_fault)
    best_ = std::move(measured);
}

bool Shrinker::OfferOther(Shrunk other) {
  if (!Fails(other.scenario)) return false;
  Measured measured = Measure(std::move(other));
  if (measured.cost.lines == best_.cost.lines) ++confirmations_;
  return Keep(std::move(measured));
}

void Shrinker::Improve(const Shrunk& from) {
  const Scenario before = from.scenario;
  const Measured reduced = Measure(Reduce(before));
  for (Measured* kept : {&best_, &best_timed_}) {
    if (kept->shrunk.scenario == before) *kept = reduced;
  }
  Keep(reduced);
}

bool Shrinker::Rewrite(Scenario variant) {
  if (variant == best().scenario || !Fails(variant)) return false;
  const bool is_timed = !variant.manual_timers || best_timed().scenario == best().scenario;
  best_ = Measure({std::move(variant), best().finished});
  if (is_timed) best_timed_ = best_;
  return true;
}

void Shrinker::Edit(const std::function<Scenario(Scenario)>& edit) {
  if (const auto quick = Impatient(best().scenario); quick.has_value() && Fails(quick->scenario)) {
    const Scenario edited = edit(quick->scenario);
    if (edited == quick->scenario || Rewrite(Patient(edited))) return;
  }
  Rewrite(edit(best().scenario));
}

bool Shrinker::TrySmallPlan(const Scenario& plan) {
  const auto own = std::exchange(guard_, guard_->WithFaultsOf(plan));
  is_small_plan_ = true;  // if the plan fails, Rewrite() hands it over
  is_small_plan_ = Rewrite(plan);
  if (!is_small_plan_) guard_ = own;
  return is_small_plan_;
}

// --- Running -------------------------------------------------------------------------------------

ScenarioResult Shrinker::RunVariant(const Scenario& variant, std::uint64_t max_steps) {
  RunOutputs outputs;
  outputs.until_step = max_steps;
  auto result = RunWith(variants_, variant, outputs).value_or(ScenarioResult());
  budget_.NoteScenario(variant);
  return result;
}

absl::StatusOr<ScenarioResult> Shrinker::RunInFull(const Scenario& variant,
                                                   const RunOutputs& outputs) {
  return RunWith(runner_, variant, outputs);
}

absl::StatusOr<ScenarioResult> Shrinker::RunWith(const Runner& runner, const Scenario& variant,
                                                 const RunOutputs& outputs) {
  const auto run = [&] { return runner.RunScenario(protocol_, variant, outputs); };
  if (runner.in_process()) {
    if (!protocol_.shares_starts()) return run();
    return ReadResult<ScenarioResult>(
        runner.KeepingStart(protocol_, variant, [&] { return ResultText(run()); }));
  }
  // A child that dies does not tell which steps were idle, nor the names of its nodes.
  absl::StatusOr<ScenarioResult> result = ScenarioResult();
  if (inspects_ && !RunsAreSlow(protocol_.vocabulary())) {
    Inspect([&] { result = protocol_.RunScenario(variant, false, outputs); });
  } else if (result = run(); result.ok()) {
    budget_.NoteRunInChild(result->run);
  }
  return result;
}

bool Shrinker::Inspect(const std::function<void()>& make_run) {
  if (!inspects_) return false;
  const std::optional<Death> death = variants_.CallHere(make_run);
  if (!variants_.in_process())
    budget_.NoteRunInChild(death.has_value() ? death->AsOutcome() : RunOutcome());
  return !death.has_value();
}

scenario::Scenario Shrinker::Derived(
    const Scenario& from,
    const std::function<Scenario(const ProtocolDriver&, const Scenario&)>& derive) {
  Scenario derived = from;
  Inspect([&] { derived = derive(protocol_, from); });
  return derived;
}

// --- Reducing ------------------------------------------------------------------------------------

// A run that violates liveness spends nearly all of its steps waiting for the liveness bound.
// Variants use a fraction of the bound. The result must still fail with the whole bound.
std::optional<Shrinker::Quick> Shrinker::Impatient(const Scenario& from) {
  if (!waits() || has_short_bound_ || budget_.IsStopped()) return std::nullopt;
  Scenario quick = from;
  quick.liveness_bound = ShortBound(from.liveness_bound);
  // With a short bound, a storm shows as a violation of liveness.
  const ScenarioResult result = RunVariant(quick, max_steps_);
  const std::optional<Violation>& its = result.run.violation;
  if (!its.has_value() || !IsOfLiveness(its->invariant) ||
      !Accept(quick, *its, [&] { return result; }).run.violation.has_value())
    return std::nullopt;
  return Quick{std::move(quick), *its};
}

scenario::Scenario Shrinker::Patient(Scenario variant) const {
  variant.expect.violation = violation().invariant;
  variant.liveness_bound = original_.liveness_bound;
  return variant;
}

std::optional<Shrunk> Shrinker::ReduceStorm(const Scenario& from) {
  const std::uint64_t enough = StepsOfLikelyStorm(violation().step);
  Shrunk shrunk = ReduceWith(from, [&](const Scenario& variant) {
    if (!guard_->Admits(variant)) return ScenarioResult();
    ScenarioResult result = RunVariant(variant, enough);
    if (result.run.steps < enough || !guard_->KeepsPromise(variant)) return ScenarioResult();
    result.run.violation = violation();
    result.run.end = Time() + (result.run.end - Time()) * 2;  // the next variant may be slower
    return result;
  });
  // A storm counts only after healing, which these variants did without.
  std::erase_if(shrunk.scenario.steps, [](const scenario::Step& step) {
    return std::holds_alternative<scenario::Heal>(step.action);
  });
  shrunk.scenario.steps.emplace_back().action = scenario::Heal{{}, /*is_permanent=*/true};
  shrunk.scenario.steps.emplace_back().action = scenario::Run{from.liveness_bound};
  return Fails(shrunk.scenario) ? std::optional(std::move(shrunk)) : std::nullopt;
}

Shrunk Shrinker::Reduce(const Scenario& from) {
  if (violation().invariant == kStormName && budget_.IsOver()) return {from};

  if (const auto quick = Impatient(from)) {
    Shrunk shrunk = ReduceWith(quick->scenario, [&](const Scenario& variant) {
      return JudgeLike(variant, quick->violation);
    });
    shrunk.scenario = Patient(std::move(shrunk.scenario));
    if (Fails(shrunk.scenario)) return shrunk;
  }
  if (violation().invariant == kStormName) {
    if (auto shrunk = ReduceStorm(from)) return *std::move(shrunk);
  }
  return ReduceWith(from, [this](const Scenario& variant) { return Judge(variant); });
}

Shrunk Shrinker::ReduceWith(const Scenario& from, const CandidateJudge& judge) {
  bool has_stalled = false;
  std::size_t actions = CountActions(from);
  ReduceOptions options;
  options.stop = [&] { return budget_.IsOver() || (has_stalled = budget_.IsStalled(actions)); };
  options.coarse = plan_.coarse;
  const auto judge_with_progress = [&](const Scenario& variant) {
    ScenarioResult result = judge(variant);
    if (IsAlike(result.run)) {
      budget_.NoteProgress();
      if (CountActions(variant) < actions) budget_.NoteRemoval();
      actions = std::min(actions, CountActions(variant));
    }
    ConfirmShortest();
    return result;
  };
  budget_.NoteProgress();
  Shrunk shrunk = ReduceSteps(from, judge_with_progress, options);
  shrunk.finished |= has_stalled;
  return shrunk;
}

std::optional<Shrunk> Shrinker::ReduceAsSchedule(const Scenario& from, bool is_thorough) {
  if (budget_.IsOver() || !guard_->AdmitsScheduleOf(from)) return std::nullopt;
  const std::optional<Quick> quick = Impatient(from);
  if (violation().invariant == kStormName && !quick.has_value()) return std::nullopt;  // endless
  ScheduleOptions options;
  options.stop = [this] {
    ++budget_.runs;
    if (budget_.IsOver()) return true;
    ConfirmShortest();
    return false;
  };
  if (limits_.on_improvement && !is_of_other_run_)
    options.on_shorter = [this](Scenario schedule) { NoteUnconfirmed(std::move(schedule)); };
  options.is_thorough = is_thorough;
  options.refuses = limits_.is_old;
  auto schedule =
      GuardedSchedule(protocol_, quick.has_value() ? quick->scenario : from, *guard_, options);
  if (schedule.has_value() && quick.has_value()) schedule = Patient(*schedule);
  if (!schedule.has_value() || !Fails(*schedule)) return std::nullopt;
  return is_thorough || waits() ? Reduce(*schedule) : Shrunk{*std::move(schedule)};
}

}  // namespace stampede::internal
