#include "stampede/hunt/findings/shrink_within.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/findings/shrink_budget.h"
#include "stampede/hunt/process/helpers.h"
#include "stampede/hunt/process/run_executor.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/report/internal/causes.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/aimed_plans.h"
#include "stampede/replay/shrink/drops_as_cuts.h"
#include "stampede/replay/shrink/fewer_stalls.h"
#include "stampede/replay/shrink/schedule_reducer.h"
#include "stampede/replay/shrink/small_plans.h"
#include "stampede/replay/shrink/walk_search.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

using scenario::Scenario;

// Whether the scenario has a clock drift or a clock jump.
bool HasClocks(const Scenario& scenario) {
  return std::any_of(scenario.steps.begin(), scenario.steps.end(), [](const scenario::Step& step) {
    const auto* inject = std::get_if<scenario::Inject>(&step.action);
    return inject != nullptr && (std::holds_alternative<fault::ClockDrift>(inject->fault) ||
                                 std::holds_alternative<fault::ClockJump>(inject->fault));
  });
}

// A scenario with more steps is hard to read, and worth more work.
constexpr std::size_t kFewSteps = 10;

// The run of the shrunk scenario.
struct LastRun {
  RunOutcome outcome;
  LastEvents events;
  report::Causes causes;
  STAMPEDE_FIELDS(LastRun, outcome, events, causes)
};

// Shrinks one run. Run() lists the phases in order.
class LimitedShrinker {
 public:
  LimitedShrinker(const ShrinkLimits& limits, const ProtocolDriver& protocol,
                  const Scenario& scenario, internal::ShrinkBudget& budget)
      : limits_(limits),
        protocol_(protocol),
        scenario_(scenario),
        budget_(budget),
        executor_(limits.children) {}

  absl::StatusOr<ShrinkReport> Run() {
    if (auto status = Begin(); !status.ok()) return status;
    if (!is_opaque()) {
      const Scenario whole = WithCuts(original_);
      const Scenario timed = ShrinkBothWays(whole, /*shares=*/true);
      SearchShorter(whole);
      if (!report_.shrunk.finished && report_.shrunk.scenario == timed)
        report_.shrunk = ShrinkFurther(timed);
      HuntOn();
    } else {
      ShrinkOpaque();
    }
    if (invariant_ == kHangName) ConfirmHang();
    report_.shrunk.finished &= !budget_.reached_limit;
    report_.shrunk.runs = runs_;
    AddMargins();
    MakeLastRun();
    SignKind();
    MakeTest();
    report_.cut_short = budget_.cut_short;
    report_.seconds = budget_.elapsed();
    return std::move(report_);
  }

 private:
  absl::Status Begin() {
    if (auto status = MakeFirstRun(); !status.ok()) return status;
    original_ = WithAllAsSteps();
    guard_.emplace(protocol_, original_, limits_.choices, executor_.in_process());
    return absl::OkStatus();
  }

  bool is_short() const { return report_.shrunk.scenario.steps.size() <= kFewSteps; }
  bool is_slow() const { return RunsAreSlow(protocol_.vocabulary()); }
  bool is_opaque() const { return StepsAreOpaque(protocol_.vocabulary()); }

  // Shrinks the run as a scenario and as a schedule, and returns the former. With `shares`, each
  // phase leaves some of the limits to the next.
  Scenario ShrinkBothWays(const Scenario& whole, bool shares) {
    const auto use_up_to = [&](double share) { budget_.share = shares ? share : 1; };
    ShortenPatience(whole);
    // Shrink the whole run's schedule first: its runs are the shortest, so there is a readable
    // result when time is up. A schedule of the shrunk scenario may be shorter still, since its
    // failure can have other causes.
    use_up_to(0.25);
    const auto of_whole = ScheduleOf(whole);
    // A short schedule leaves little to gain.
    const bool is_enough =
        of_whole.has_value() && CountRows(*of_whole) <= kFewSteps && !budget_.reached_limit;
    use_up_to(is_enough ? 0.15 : of_whole.has_value() ? 0.45 : 0.6);
    report_.shrunk = ShrinkFurther(whole);
    // Holds have become drops by now.
    if (const Scenario cut = WithCuts(report_.shrunk.scenario); cut != report_.shrunk.scenario) {
      report_.shrunk = ShrinkFurther(cut);
    }
    use_up_to(0.7);
    Scenario timed = report_.shrunk.scenario;
    KeepIfBetter(ScheduleOf(timed));
    KeepIfBetter(of_whole);
    if (is_enough && is_short() && !budget_.cut_short && report_.shrunk.scenario != timed) {
      budget_.reached_limit = false;
      report_.shrunk.finished = true;
    }
    use_up_to(1);
    return timed;
  }

  // Most runs have stalls, and most violations need none. Without them the run is another, so a
  // small plan must show that.
  void ShrinkOpaque() {
    const Scenario plain = internal::WithoutStalls(original_);
    const bool may_need_stalls = plain != original_ && !FailsAlike(plain);
    if (ShrinkSmallPlan(plain, may_need_stalls ? 0.45 : 0.7)) return;
    Scenario whole = may_need_stalls ? original_ : plain;
    if (internal::HasRandomStalls(whole) && executor_.in_process())
      whole = WithNamesOfStalls(whole);
    whole = WithCuts(whole);
    if (executor_.in_process()) {
      Scenario timed = internal::WithTimedActions(protocol_, whole);
      if (timed != whole && FailsAlike(timed)) whole = std::move(timed);
    }
    ShortenPatience(whole);
    report_.shrunk = ShrinkFurther(whole);
  }

  Scenario WithNamesOfStalls(const Scenario& whole) {
    const Scenario named = internal::WithNamedStalls(protocol_, whole);
    if (!FailsAlike(named)) return whole;
    budget_.share = 0.85;
    Scenario fewer = internal::WithFewerStalls(
        named, [this](const Scenario& variant) { return FailsAlike(variant); },
        [this] { return IsOver(); });
    budget_.share = 1;
    // One step for all stalls is easier to read than a hundred.
    return fewer.steps.size() <= whole.steps.size() + kFewSteps ? fewer : whole;
  }

  // Returns false if no plan fails within that share of the limits.
  bool ShrinkSmallPlan(const Scenario& whole, double share) {
    constexpr std::uint64_t kMostPlans = 60;
    if (whole.steps.size() <= kFewSteps || !executor_.in_process()) return false;
    const ShrinkGuard of_run = *guard_;
    budget_.share = share;
    std::optional<Scenario> found;
    const auto is_done = [&](const Scenario& plan) {
      if (budget_.IsOver()) return true;
      guard_ = of_run.WithFaultsOf(plan);
      if (FailsAlike(plan)) found = plan;
      return found.has_value();
    };
    // A plan without message numbers follows changes of the code better, so some come first.
    const internal::SmallPlans plans(protocol_, whole);
    for (std::uint64_t number = 0; number < kMostPlans && !found.has_value(); ++number) {
      if (is_done(plans.Draw(number))) break;
      if (number == kMostPlans / 4 && HasServerFaults(protocol_.vocabulary()))
        internal::TryAimedPlans(protocol_, original_, is_done);
    }
    budget_.share = 1;
    if (!found.has_value()) {
      guard_ = of_run;
      return false;
    }
    ShortenPatience(*found);
    report_.shrunk = ShrinkFurther(*found);
    return report_.is_small_plan = true;
  }

  // Makes further runs of the hunt, and shrinks those that fail alike. It ends when a quarter of
  // the usual events has brought nothing shorter.
  void HuntOn() {
    if (is_short() || is_storm_ || !executor_.in_process() || !original_.disks.empty()) return;
    RunChoices choices = limits_.choices;
    choices.defect = original_.defect;
    const auto runs = protocol_.Open(choices);
    if (!runs.ok()) return;
    HuntPlan plan;
    plan.seed = SubKey(0, "another of its kind");
    plan.portfolio = (*runs)->is_portfolio();
    plan.branches = (*runs)->StrategyOf(0) == Strategy::kBranches;
    const auto worker = (*runs)->NewWorker();
    const bool had_reached_limit = budget_.reached_limit;
    const std::uint64_t patience = budget_.usual_events() / 4;
    std::uint64_t end = budget_.Spent() + patience;
    for (std::uint64_t run = 0; !is_short() && budget_.Spent() < end && !budget_.IsOver(); ++run) {
      const bool is_of_load = protocol_.has_load() && limits_.found_by == Strategy::kMarathons;
      const auto by =
          plan.portfolio && run % 4 != 0 && !is_of_load ? limits_.found_by : std::nullopt;
      const std::uint64_t seed =
          by.has_value() ? SeedNaming(*by, RunSeed(plan.seed, run, *by)) : plan.SeedOf(run);
      ++runs_;
      const RunOutcome outcome = worker->Run(seed);
      if (!outcome.violation.has_value() || SignatureOf(*outcome.violation) != signature_) continue;
      Scenario other;
      RunOutputs outputs;
      outputs.scenario = &other;
      (*runs)->Record(seed, outputs);
      if (TakeIfShorter(std::move(other))) end = budget_.Spent() + patience;
    }
    budget_.reached_limit = had_reached_limit;
  }

  // The other run must do with the causes that this one has, or it may show another bug.
  bool TakeIfShorter(Scenario other) {
    std::vector<std::string> causes;
    for (const auto& [name, strength] : internal::FaultsOf(report_.shrunk.scenario))
      causes.push_back(name);
    other = internal::WithOnlyCauses(std::move(other), causes, protocol_);
    other.title = original_.title;
    other.why = original_.why;
    ShrinkLimits silent = limits_;
    silent.progress = {};
    LimitedShrinker shrinker(silent, protocol_, other, budget_);
    if (!shrinker.Begin().ok() || shrinker.signature_ != signature_) return false;
    shrinker.ShrinkBothWays(shrinker.WithCuts(other), /*shares=*/false);
    runs_ += shrinker.runs_;
    Shrunk& shrunk = shrinker.report_.shrunk;
    if (shrunk.scenario.steps.size() >= report_.shrunk.scenario.steps.size() ||
        !FailsAlike(shrunk.scenario)) {
      return false;
    }
    report_.shrunk = std::move(shrunk);
    return true;
  }

  absl::Status MakeFirstRun() {
    if (limits_.progress) limits_.progress(scenario_.steps.size(), {0, scenario_.steps.size()});
    const auto first = RunFromStart(scenario_, {});
    if (!first.ok()) return first.status();
    if (!first->run.violation.has_value()) {
      return absl::InvalidArgumentError("it violates no invariant: there is nothing to shrink");
    }
    const Violation& violation = *first->run.violation;
    invariant_ = violation.invariant;
    kind_ = internal::NameOfKind(violation);
    signature_ = SignatureOf(violation);
    is_fatal_ = IsFatal(violation.invariant);
    is_known_by_place_ = IsKnownByPlace(violation);
    is_storm_ = violation.invariant == kStormName;
    waits_ = is_storm_ || IsOfLiveness(violation.invariant);
    if (is_fatal_ || is_storm_) budget_.NoteDearRuns();
    // Of the variants of a run that hangs, many hang, too.
    if (!executor_.in_process() && violation.invariant == kHangName) {
      const std::chrono::milliseconds least{is_slow() ? 1'000 : 100};  // a start is a step
      ChildLimits shorter = *executor_.children();
      shorter.step_timeout =
          std::min(shorter.step_timeout, std::max(least, shorter.step_timeout / 20));
      executor_ = RunExecutor(shorter);
    }
    // A variant may never end, and one that is much longer is not better to read.
    short_runs_.until_step = 4 * first->run.steps + 10'000;
    report_.actions_before = CountActions(scenario_);
    fewest_steps_ = scenario_.steps.size();
    return absl::OkStatus();
  }

  // Turns the workload, the random faults and roles into explicit steps, which shrinking can
  // change.
  Scenario WithAllAsSteps() {
    const auto has_roles = [](const scenario::Step& step) { return !step.with_roles.empty(); };
    if (!scenario_.workload.has_value() && !scenario_.random.has_value() &&
        std::ranges::none_of(scenario_.steps, has_roles))
      return scenario_;
    Scenario whole = scenario_;
    RunOutputs outputs;
    outputs.scenario = &whole;
    executor_.RunScenario(protocol_, scenario_, outputs).status().IgnoreError();
    whole.title = scenario_.title;
    whole.why = scenario_.why;
    return FailsUnguarded(whole) ? whole : scenario_;
  }

  Scenario WithCuts(const Scenario& from) {
    if (!executor_.in_process() || IsStopped()) return from;
    Scenario cut = WithDropsAsCuts(protocol_, from);
    return cut.steps.size() < from.steps.size() && FailsAlike(cut) ? cut : from;
  }

  // A run that violates liveness spends nearly all of its steps waiting for the liveness bound.
  // Variants use a fraction of the bound. The result must still fail with the whole bound.
  void ShortenPatience(const Scenario& whole) {
    if (!waits_ || IsStopped()) return;
    patience_ = Duration(whole.liveness_bound.microseconds() / (is_slow() ? 4 : 15));
    const auto violation = run_(WithBound(whole, *patience_)).run.violation;
    if (!violation.has_value() || !IsOfLiveness(violation->invariant)) patience_.reset();
  }
  static Scenario WithBound(Scenario scenario, Duration bound) {
    scenario.liveness_bound = bound;
    return scenario;
  }
  Scenario Patient(Scenario variant) const {
    variant.expect.violation = invariant_;
    return WithBound(std::move(variant), scenario_.liveness_bound);
  }

  // The run as a shrunk exact schedule, or nullopt if no schedule fails in the same way. A run that
  // ends its process has no schedule, and a storm's schedule is endless.
  std::optional<Scenario> ScheduleOf(const Scenario& from) {
    if (!executor_.in_process() || (is_storm_ && !patience_.has_value()) || IsStopped())
      return std::nullopt;
    auto schedule = GuardedSchedule(
        protocol_, WithBound(from, patience_.value_or(from.liveness_bound)), *guard_, [this] {
          ++runs_;
          return IsOver();
        });
    if (schedule.has_value() && patience_.has_value()) schedule = Patient(*schedule);
    if (!schedule.has_value() || !FailsAlike(*schedule)) return std::nullopt;
    return ShrinkFurther(*schedule).scenario;
  }

  // Walks have no times, so they are no way to a violation of liveness.
  void SearchShorter(const Scenario& whole) {
    constexpr std::size_t kMostFound = 4;
    if (is_short() || waits_ || IsOfTime(invariant_) || !executor_.in_process()) return;
    constexpr std::uint64_t kMostWalks = 2'000;
    std::uint64_t walks = 0;
    const auto stop = [&] {
      ++runs_;
      return ++walks > std::min(kMostWalks, limits_.runs / 4) || IsStopped() ||
             budget_.Spent() > budget_.usual_events();
    };
    const auto is_alike = [this](const RunOutcome& run) {
      return run.violation.has_value() && SignatureOf(*run.violation) == signature_;
    };
    // Another run must do with the faults that this one has turned out to need, or it may show
    // another bug. Until it is shrunk it has more, so it is held against its own.
    const ShrinkGuard needed = guard_->WithFaultsOf(report_.shrunk.scenario);
    const Scenario like = needed.AdmitsScheduleOf(whole) ? whole : report_.shrunk.scenario;
    const ShrinkGuard of_run = *guard_;
    if (needed.AdmitsScheduleOf(like)) {
      for (const Scenario& walk :
           FindByWalks(protocol_, like, needed, is_alike, kMostFound, stop)) {
        if (is_short()) break;
        guard_ = needed.WithFaultsOf(walk);
        const auto schedule = ScheduleOf(walk);
        guard_ = of_run;
        if (schedule.has_value() && needed.Admits(*schedule)) KeepIfBetter(schedule);
      }
    }
    if (is_short()) return;
    walks = 0;
    for (const Scenario& sprint :
         FindBySprints(protocol_, whole, needed, is_alike, 2 * kMostFound, stop)) {
      guard_ = needed.WithFaultsOf(sprint);
      Shrunk other = !is_short() && FailsAlike(sprint) ? ShrinkFurther(sprint) : report_.shrunk;
      guard_ = of_run;
      if (other.scenario.steps.size() < report_.shrunk.scenario.steps.size() &&
          needed.Admits(other.scenario)) {
        report_.shrunk = std::move(other);
      }
    }
  }

  Shrunk ShrinkFurther(const Scenario& from) {
    if (patience_.has_value()) {
      Shrunk quickly = ShrinkAsItIs(WithBound(from, *patience_));
      quickly.scenario = Patient(quickly.scenario);
      if (FailsAlike(quickly.scenario)) return quickly;
    }
    return ShrinkAsItIs(from);
  }

  Shrunk ShrinkAsItIs(const Scenario& from) {
    ShrinkOptions options;
    options.stop = [this] { return IsOver(); };
    if (is_slow()) options.coarse = Milliseconds(500);
    options.progress = [this](const ShrinkProgress& now) {
      fewest_steps_ = std::min(fewest_steps_, now.steps);
      if (!limits_.progress) return;
      limits_.progress(scenario_.steps.size(), {runs_ + now.runs, fewest_steps_});
    };
    Shrunk shrunk = Shrink(from, run_, options);
    runs_ += shrunk.runs;
    return shrunk;
  }

  void KeepIfBetter(std::optional<Scenario> schedule) {
    Scenario& best = report_.shrunk.scenario;
    // Joining rows takes runs in the square of their number.
    constexpr std::size_t kMostRows = 100;
    const std::size_t rows = schedule.has_value() ? CountRows(*schedule) : 0;
    if (rows > kFewSteps && rows <= kMostRows) {
      std::uint64_t tried = 0;
      schedule = WithFewerRows(*std::move(schedule), [&](const Scenario& variant) {
        return ++tried <= limits_.runs / 10 && !IsStopped() && FailsAlike(variant);
      });
    }
    if (!schedule.has_value() || !IsBetter(*schedule, best)) return;
    best = *schedule;
    if (IsStopped()) return;  // no time to make it more readable
    Scenario readable = ReadableSchedule(*schedule, run_);
    if (FailsAlike(readable)) best = std::move(readable);
  }

  // Whether the schedule is easier to read than the scenario. The schedule wins a tie, because its
  // times do not matter. A schedule of few actions also wins if actions plus run steps are fewer,
  // as when the scenario just fails by itself. Clock faults are hard to follow, so against a
  // scenario with them, and where either is long, consecutive deliveries count as one step.
  bool IsBetter(const Scenario& schedule, const Scenario& scenario) const {
    constexpr std::size_t kFew = 12;
    const std::size_t actions = CountActions(schedule);
    const std::size_t others = CountActions(scenario);
    if (std::max(CountRows(schedule), scenario.steps.size()) > kFewSteps)
      return CountRows(schedule) <= scenario.steps.size();
    if (HasClocks(scenario) && CountRows(schedule) <= scenario.steps.size()) return true;
    return actions <= others || (actions <= kFew && actions + run_(schedule).run.steps <
                                                        others + run_(scenario).run.steps);
  }

  // With the shorter timeout of the variants, a step that is only slow looks like the hang.
  void ConfirmHang() {
    executor_ = RunExecutor(limits_.children);
    if (report_.shrunk.scenario != original_ && !FailsUnguarded(report_.shrunk.scenario))
      report_.shrunk = {original_, 0, false};
  }

  void AddMargins() {
    if (is_fatal_ || is_storm_ || is_slow()) return;
    Scenario& best = report_.shrunk.scenario;
    best = internal::WithMargins(best, guard_->MaxJump(best), [this](const Scenario& variant) {
      return !IsStopped() && FailsAlike(variant);
    });
  }

  void MakeTest() {
    const Scenario& best = report_.shrunk.scenario;
    if (report_.violation.invariant.empty()) return;
    const Vocabulary vocabulary = protocol_.vocabulary();
    const auto called = executor_.Call([&] {
      return KeepingStart(best, [&] {
        return WriteScenario(
            internal::AsRegressionTest(protocol_, best, report_.violation, guard_->MaxJump(best)),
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
      last.outcome = RunFromStart(best, {}).value_or(ScenarioResult()).run;
    }
    // A run near the memory limit may end otherwise each time.
    if (!last.outcome.violation.has_value() ||
        internal::NameOfKind(*last.outcome.violation) != kind_)
      return;
    report_.violation = *last.outcome.violation;
    report_.shrunk.scenario.expect.violation = report_.violation.invariant;
    report_.steps = last.outcome.steps;
    report_.last_events = std::move(last.events);
    if (executor_.in_process()) {
      const std::string told = KeepingStart(best, [&] {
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

  void SignKind() {
    constexpr std::size_t kMostSteps = 40;
    const Scenario& best = report_.shrunk.scenario;
    if (!is_fatal_)
      report_.story_signature = KeepingStart(best, [&] { return StorySignature(protocol_, best); });
    report_.signature = is_known_by_place_ ? signature_ : report_.story_signature;
    if (is_known_by_place_ || report_.signature.empty() || IsStopped() ||
        (best.steps.size() > kMostSteps && !report_.shrunk.finished)) {
      return;
    }
    report_.needs = internal::NeededCauses(
        best, protocol_, [this](const Scenario& other) { return FailsUnguarded(other); });
    report_.signature = internal::SignatureWithCauses(report_.signature, *report_.needs);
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

  bool IsAlike(const ScenarioResult& result) const {
    return result.run.violation.has_value() && SignatureOf(*result.run.violation) == signature_;
  }
  bool FailsAlike(const Scenario& variant) {
    if (limits_.progress && is_opaque())
      limits_.progress(scenario_.steps.size(), {runs_, fewest_steps_});
    ++runs_;
    return IsAlike(run_(variant));
  }
  // For a variant that is never shown.
  bool FailsUnguarded(const Scenario& variant) {
    ++runs_;
    return IsAlike(RunVariant(variant));
  }
  ScenarioResult RunVariant(const Scenario& variant) {
    auto result = RunFromStart(variant, short_runs_).value_or(ScenarioResult());
    if (!executor_.in_process()) budget_.NoteRunInChild(result.run);
    budget_.NoteScenario(variant);
    return result;
  }

  // REQUIRES: `outputs` ask for nothing but the outcome.
  absl::StatusOr<ScenarioResult> RunFromStart(const Scenario& variant,
                                              const RunOutputs& outputs) const {
    const auto run = [&] { return executor_.RunScenario(protocol_, variant, outputs); };
    if (!protocol_.shares_starts() || !executor_.in_process()) return run();
    return internal::ReadResult<ScenarioResult>(
        KeepingStart(variant, [&] { return internal::ResultText(run()); }));
  }
  std::string KeepingStart(const Scenario& variant,
                           const std::function<std::string()>& call) const {
    return executor_.in_process() ? internal::CallKeepingStart(protocol_, variant, call) : call();
  }

  bool IsStopped() { return budget_.IsStopped(); }
  bool IsOver() { return budget_.IsOver(); }

  const ShrinkLimits& limits_;
  const ProtocolDriver& protocol_;
  const Scenario& scenario_;
  internal::ShrinkBudget& budget_;
  RunExecutor executor_;
  RunOutputs short_runs_;
  // Runs a variant. Every stage gets its verdicts from here. The result is empty if the variant
  // cannot run, or if the guard refuses it.
  const std::function<ScenarioResult(const Scenario&)> run_ = [this](const Scenario& variant) {
    if (!guard_->Admits(variant)) return ScenarioResult();
    ScenarioResult result = RunVariant(variant);
    if (IsAlike(result) && !guard_->KeepsPromise(variant)) return ScenarioResult();
    return result;
  };

  // Properties of the original run.
  Scenario original_;  // with all its faults as steps
  std::optional<ShrinkGuard> guard_;
  std::string invariant_;
  std::string kind_;  // see NameOfKind()
  std::string signature_;
  bool is_fatal_ = false;
  bool is_known_by_place_ = false;
  bool is_storm_ = false;
  bool waits_ = false;                // it violates liveness or is a storm
  std::optional<Duration> patience_;  // the shorter liveness bound for variants

  std::uint64_t runs_ = 0;  // runs so far, without those of the current Shrink()
  std::size_t fewest_steps_ = 0;
  ShrinkReport report_;
};

}  // namespace

absl::StatusOr<ShrinkReport> ShrinkWithin(const ShrinkLimits& limits,
                                          const ProtocolDriver& protocol,
                                          const Scenario& scenario) {
  internal::ShrinkBudget budget(limits, protocol);
  return LimitedShrinker(limits, protocol, scenario, budget).Run();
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
