// The shrinker's passes for nodes whose messages and timers a scenario can name. The first ones
// reduce the run. That cannot turn a long way to a failure into a short one, so the later ones
// search for other runs.
#include <algorithm>
#include <utility>
#include <vector>

#include "stampede/core/internal/node_language.h"
#include "stampede/hunt/findings/shrinker.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/shrink/drops_as_cuts.h"
#include "stampede/replay/shrink/explicit_steps.h"
#include "stampede/replay/shrink/fewer_liars.h"
#include "stampede/replay/shrink/walk_search.h"

namespace stampede::internal {

using scenario::Scenario;

void ReplaceDropsWithCuts(Shrinker& shrinker) {
  const Scenario& from = shrinker.best_timed().scenario;
  if (from.manual_delivery) return;
  Scenario cut = shrinker.Derived(from, WithDropsAsCuts);
  if (cut.steps.size() < from.steps.size() && shrinker.Fails(cut)) shrinker.Offer({std::move(cut)});
}

void ReplaceEndsWithDurations(Shrinker& shrinker) {
  const Scenario& from = shrinker.best().scenario;
  const auto is_end = [](const scenario::Step& step) {
    return std::holds_alternative<scenario::EndRule>(step.action);
  };
  if (std::ranges::any_of(from.steps, is_end))
    shrinker.Rewrite(shrinker.Derived(from, WithEndsAsDurations));
}

// The exam writes and reads each key by itself. With it, the shrinker would remove the operations
// that the failure needs, and the scenario would not show them.
void TakeOutExam(Shrinker& shrinker) {
  Scenario variant = shrinker.best().scenario;
  if (ExamOf(variant).timeouts == 0) return;
  variant.exam = ExamOptions();
  if (shrinker.Rewrite(variant)) return;
  std::vector<scenario::Step> operations;
  shrinker.Inspect(
      [&] { operations = OperationsOfExam(shrinker.protocol(), shrinker.best().scenario); });
  if (operations.empty()) return;
  const auto is_wait = [](const scenario::Step& step) {
    return std::holds_alternative<scenario::Run>(step.action) ||
           std::holds_alternative<scenario::Settle>(step.action);
  };
  const auto waits = std::find_if_not(variant.steps.rbegin(), variant.steps.rend(), is_wait).base();
  const auto others = waits - variant.steps.begin();
  Scenario timed = variant;
  variant.steps.insert(waits, operations.begin(), operations.end());
  if (!shrinker.Rewrite(variant) || shrinker.waits()) return;
  // Without `settle`, the passes can also remove the healing.
  timed.exam.reset();
  timed.steps.erase(timed.steps.begin() + others, timed.steps.end());
  timed.steps.insert(timed.steps.end(), operations.begin(), operations.end());
  const Time end = shrinker.Judge(variant).run.end + Microseconds(1);
  timed.steps.emplace_back().action = scenario::Run{end - Time()};
  shrinker.Rewrite(std::move(timed));
}

// The violation comes before the exam now. Once the bug is fixed, the saved test takes it again.
void RestoreExam(Shrinker& shrinker) {
  Scenario variant = shrinker.best().scenario;
  if (variant.exam != ExamOptions()) return;
  variant.exam = shrinker.original().exam;
  shrinker.Rewrite(std::move(variant));
}

// Most of these schedules are replaced by another run, so only the best is reduced thoroughly.
void SketchSchedule(Shrinker& shrinker) {
  auto schedule = shrinker.ReduceAsSchedule(shrinker.best_timed().scenario, /*is_thorough=*/false);
  if (!schedule.has_value()) return;
  // The result will have the default settings if it can, and they may add steps such as syncs.
  Scenario plain = schedule->scenario;
  plain.options = Scenario().options;
  plain.knobs.clear();
  if (plain != schedule->scenario && shrinker.Fails(plain)) schedule->scenario = std::move(plain);
  shrinker.Offer(*std::move(schedule));
}

// Finding the bits of a stated lie costs more than the rest of a run, so this comes first.
void RemoveLiars(Shrinker& shrinker) {
  Scenario best = shrinker.best().scenario;
  const bool is_better = scenario::edits::RemoveByzantineFaults(best, [&](Scenario fewer) {
    if (fewer == best || shrinker.budget().IsStopped() || !shrinker.Fails(fewer)) return false;
    best = std::move(fewer);
    return true;
  });
  if (is_better) shrinker.Rewrite(std::move(best));
}

void FinishBest(Shrinker& shrinker) {
  if (!shrinker.best().finished) shrinker.Improve(shrinker.best());
}

void AddMargins(Shrinker& shrinker) {
  const std::string& invariant = shrinker.violation().invariant;
  if (IsFatal(invariant) || invariant == kStormName) return;
  const Scenario& best = shrinker.best().scenario;
  shrinker.Rewrite(WithMargins(best, shrinker.guard().MaxJump(best), [&](const Scenario& variant) {
    return !shrinker.budget().IsStopped() && shrinker.Fails(variant);
  }));
}

namespace {

// A protocol may be wrong with fewer replicas, unless its own hunts have fewer.
constexpr std::uint16_t kUsualMinReplicas = 3;
// Steps. Half of them start the nodes.
constexpr std::uint64_t kTinyRun = 15;

// If several runs shrink to one length, further ones rarely give less.
bool IsConfirmed(const Shrinker& shrinker) {
  const ReadingCost& cost = shrinker.cost();
  const bool is_tiny =
      shrinker.best().scenario.manual_timers && !shrinker.waits() && cost.lines <= kTinyRun;
  return is_tiny || (shrinker.confirmations() >= 2 && cost.replicas <= kUsualMinReplicas);
}

void FinishSchedule(Shrinker& shrinker) {
  if (shrinker.best().scenario.manual_timers && !shrinker.best().finished)
    shrinker.Improve(shrinker.best());
}

void ReduceSchedule(Shrinker& shrinker) {
  if (IsConfirmed(shrinker)) return;
  // A timed scenario that was not finished would give much the same schedule again.
  if (shrinker.best().scenario.manual_timers && !shrinker.best_timed().finished) return;
  if (auto schedule =
          shrinker.ReduceAsSchedule(shrinker.best_timed().scenario, /*is_thorough=*/true))
    shrinker.Offer(*std::move(schedule));
}

void PolishSchedule(Shrinker& shrinker) {
  if (!shrinker.best().scenario.manual_timers || shrinker.waits() || IsConfirmed(shrinker)) return;
  if (auto schedule = shrinker.ReduceAsSchedule(shrinker.best().scenario, /*is_thorough=*/true))
    shrinker.Offer(*std::move(schedule));
}

void ReduceTimed(Shrinker& shrinker) {
  if (shrinker.best_timed().finished || IsConfirmed(shrinker)) return;
  // A short schedule leaves little to gain.
  constexpr std::size_t kShort = 60;
  if (shrinker.best().scenario.manual_timers && CountActions(shrinker.best().scenario) <= kShort)
    shrinker.budget().ShareAtMost(1.0 / 24);
  shrinker.Improve(shrinker.best_timed());
}

// A search needs to know which faults matter.
void ReduceTimedUnlessSchedule(Shrinker& shrinker) {
  if (!shrinker.best().scenario.manual_timers || shrinker.waits()) ReduceTimed(shrinker);
}

constexpr ShrinkPass kPassesOfWalk[] = {{SketchSchedule, ShrinkPass::kInspection, 1}};
constexpr ShrinkPass kPassesOfSprint[] = {{ReduceTimed, ShrinkPass::kOutcomes, 1}};
constexpr ShrinkPass kPassesOfAnyRun[] = {{TakeOutExam, ShrinkPass::kOutcomes, 1},
                                          {RemoveLiars, ShrinkPass::kOutcomes, 1},
                                          {ReplaceDropsWithCuts, ShrinkPass::kInspection, 1},
                                          {SketchSchedule, ShrinkPass::kInspection, 1},
                                          {ReduceTimedUnlessSchedule, ShrinkPass::kOutcomes, 1}};

// One search for other runs. It injects only the faults that the best scenario needs.
class OtherRuns {
 public:
  OtherRuns(Shrinker& shrinker, std::uint16_t min_replicas)
      : shrinker_(shrinker),
        min_replicas_(min_replicas),
        needed_(shrinker.guard().WithFaultsOf(shrinker.best().scenario)) {
    RenewPatience();
  }

  const ShrinkGuard& needed() const { return needed_; }

  bool IsOver() const {
    return IsConfirmed(shrinker_) || shrinker_.budget().Spent() >= end_ ||
           shrinker_.budget().IsOver();
  }
  // Half of the patience is left for reducing what was found.
  std::function<bool()> StopOfSearch() const {
    return [this, end = (shrinker_.budget().Spent() + end_) / 2] {
      ++shrinker_.budget().runs;
      return IsOver() || shrinker_.budget().Spent() >= end;
    };
  }

  void Try(Scenario other, std::span<const ShrinkPass> passes) {
    if (IsOver()) return;
    auto shrunk = shrinker_.ShrinkAnother(std::move(other), passes);
    if (shrunk.has_value() && shrinker_.OfferOther(*std::move(shrunk))) RenewPatience();
  }

 private:
  // The longer the best run, the longer a search may go without success.
  void RenewPatience() {
    const ReadingCost& cost = shrinker_.cost();
    const std::uint64_t events = shrinker_.budget().usual_events();
    constexpr std::uint64_t kFewActions = 8;
    constexpr std::uint64_t kLinesOfLargerCluster = 10;
    const std::uint64_t few = shrinker_.waits() ? kFewActions : kTinyRun;
    const std::uint64_t excess = cost.lines - std::min(cost.lines, few) +
                                 (cost.replicas > min_replicas_ ? kLinesOfLargerCluster : 0);
    end_ = shrinker_.budget().Spent() + std::min(events / 10, events / 1'000 * excess);
  }

  Shrinker& shrinker_;
  const std::uint16_t min_replicas_;
  const ShrinkGuard needed_;
  std::uint64_t end_ = 0;  // in spent events
};

// The runs of the hunt, with the network and the node faults of the best scenario.
absl::StatusOr<std::unique_ptr<SeededRuns>> RunsOfHunt(const Shrinker& shrinker) {
  RunChoices choices = shrinker.limits().choices;
  choices.defect = shrinker.original().defect;
  const Scenario& best = shrinker.best().scenario;
  choices.profile.ordered =
      best.ordered.value_or(shrinker.protocol().network() == Network::kOrdered);
  const FaultStrengths faults = FaultsOf(best);
  for (const FaultRow& row : kFaultTable) {
    const bool is_of_node = row.field.flag != nullptr || row.field.amount != nullptr;
    // A walk needs jumps, which leave no step in a schedule.
    if (row.kind == FaultKind::kClockJump || row.impact == FaultImpact::kPermanent) continue;
    if ((is_of_node || row.role == FaultRole::kCause) && !faults.contains(std::string(row.name)))
      choices.profile.faults.SwitchOff({row.kind});
  }
  if (!faults.contains("restart")) choices.profile.faults.SwitchOff({FaultKind::kTargetedCrash});
  return shrinker.protocol().Open(choices);
}

std::uint16_t MinReplicas(const Shrinker& shrinker) {
  constexpr std::uint64_t kSamples = 200;
  std::uint16_t fewest = kUsualMinReplicas;
  const auto runs = RunsOfHunt(shrinker);
  for (std::uint64_t i = 0; runs.ok() && i < kSamples; ++i)
    fewest = std::min(fewest, (*runs)->SpecOf(Draw(0, i)).replicas);
  return fewest;
}

// Walks and sprints have no deadlines, so they cannot violate liveness.
void SearchSmallClusters(Shrinker& shrinker) {
  constexpr std::size_t kMaxFound = 16;
  if (shrinker.waits() || IsOfTime(shrinker.violation().invariant)) return;
  const RunFilter is_alike = [&](const RunOutcome& run) { return shrinker.IsAlike(run); };
  const std::uint16_t min_replicas = MinReplicas(shrinker);
  const Scenario like = shrinker.best().scenario;
  if (OtherRuns others(shrinker, min_replicas);
      !others.IsOver() && others.needed().AdmitsScheduleOf(like)) {
    for (Scenario& walk : FindByWalks(shrinker.protocol(), like, min_replicas, others.needed(),
                                      is_alike, kMaxFound, others.StopOfSearch()))
      others.Try(std::move(walk), kPassesOfWalk);
  }
  if (OtherRuns others(shrinker, min_replicas); !others.IsOver()) {
    for (Scenario& sprint : FindBySprints(shrinker.protocol(), like, min_replicas, others.needed(),
                                          is_alike, kMaxFound, others.StopOfSearch()))
      others.Try(std::move(sprint), kPassesOfSprint);
  }
}

// Makes further runs of the hunt, and reduces the smallest of those that fail alike.
void HuntForShorterRun(Shrinker& shrinker) {
  constexpr std::size_t kMaxFound = 32;
  OtherRuns others(shrinker, kUsualMinReplicas);
  if (others.IsOver() || !shrinker.original().disks.empty()) return;
  const auto runs = RunsOfHunt(shrinker);
  if (!runs.ok()) return;
  HuntPlan plan;
  plan.seed = SubKey(0, "another of its kind");
  plan.portfolio = (*runs)->is_portfolio();
  plan.branches = (*runs)->StrategyOf(0) == Strategy::kBranches;
  const auto worker = (*runs)->NewWorker();
  const auto stop = others.StopOfSearch();
  const auto record = [&](std::uint64_t seed, std::uint64_t steps, Scenario& scenario) {
    RunOutputs outputs;
    outputs.scenario = &scenario;
    outputs.until_step = steps;
    RunOutcome outcome;
    shrinker.Inspect([&] { outcome = (*runs)->Record(seed, outputs); });
    return outcome;
  };
  constexpr std::uint64_t kAllSteps = ~std::uint64_t{0};
  const bool is_storm = shrinker.violation().invariant == kStormName;
  const std::uint64_t screened_steps = is_storm ? shrinker.StepsOfLikelyStorm() : kAllSteps;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> found;  // sizes and seeds
  for (std::uint64_t run = 0; found.size() < kMaxFound && !stop(); ++run) {
    const auto by = plan.portfolio && run % 2 != 0 ? shrinker.limits().found_by : std::nullopt;
    const std::uint64_t seed =
        by.has_value() ? SeedNaming(*by, RunSeed(plan.seed, run, *by)) : plan.SeedOf(run);
    // A few runs are larger, in case no seed has so few replicas.
    if (run % 16 != 0 && (*runs)->SpecOf(seed).replicas > shrinker.best().scenario.replicas)
      continue;
    RunOutcome outcome;
    if (!is_storm) shrinker.Inspect([&] { outcome = worker->Run(seed); });
    if (!is_storm && !shrinker.IsAlike(outcome)) continue;
    Scenario other;
    if (record(seed, screened_steps, other).steps < screened_steps && is_storm) continue;
    // Reducing may remove a fault that the guard refuses, but that is less promising.
    const std::uint64_t size =
        CountActions(other) * other.replicas * other.replicas * other.replicas;
    if (others.needed().AdmitsSetup(other))
      found.emplace_back(size * (others.needed().Admits(other) ? 1 : 4), seed);
  }
  std::ranges::sort(found);
  for (const auto& [cost, seed] : found) {
    if (Scenario other; !others.IsOver() && shrinker.IsAlike(record(seed, kAllSteps, other)))
      others.Try(std::move(other), kPassesOfAnyRun);
  }
}

// If the budget does not allow one run for each action, reducing would only use it up.
void ReplaceLongRun(Shrinker& shrinker) {
  if (!shrinker.best().finished && !shrinker.best().scenario.manual_timers &&
      shrinker.violation().step * CountActions(shrinker.best().scenario) >
          2 * shrinker.budget().usual_events())
    HuntForShorterRun(shrinker);
}

void MakeReadable(Shrinker& shrinker) {
  Scenario schedule = shrinker.best().scenario;
  if (!schedule.manual_timers) return;
  // Merging rows needs O(n^2) runs.
  constexpr std::size_t kFewRows = 10;
  constexpr std::size_t kMaxRows = 100;
  if (const std::size_t rows = CountRows(schedule); rows > kFewRows && rows <= kMaxRows) {
    std::uint64_t tried = 0;
    schedule = WithFewerRows(std::move(schedule), [&](const Scenario& variant) {
      return ++tried <= shrinker.limits().runs / 10 && !shrinker.budget().IsStopped() &&
             shrinker.Fails(variant);
    });
  }
  shrinker.Rewrite(ReadableSchedule(
      std::move(schedule), [&](const Scenario& variant) { return shrinker.Judge(variant); }));
}

constexpr ShrinkPass kPassesOfSteps[] = {
    {TakeOutExam, ShrinkPass::kOutcomes, 1},
    {ReplaceEndsWithDurations, ShrinkPass::kInspection, 1},
    {RemoveLiars, ShrinkPass::kOutcomes, 1},
    {ReplaceDropsWithCuts, ShrinkPass::kInspection, 1},
    // The runs of a schedule are the shortest, so there is soon a readable result.
    {SketchSchedule, ShrinkPass::kInspection, 0.25},
    {FinishSchedule, ShrinkPass::kOutcomes, 0.3},
    {ReplaceLongRun, ShrinkPass::kInspection, 0.6},
    {ReduceTimedUnlessSchedule, ShrinkPass::kOutcomes, 0.5},
    {SearchSmallClusters, ShrinkPass::kInspection, 0.6},
    {ReduceTimed, ShrinkPass::kOutcomes, 0.6},
    // Holds have become drops by now, and the failure may have simpler causes.
    {ReplaceDropsWithCuts, ShrinkPass::kInspection, 1},
    {ReduceTimedUnlessSchedule, ShrinkPass::kOutcomes, 0.65},
    {ReduceSchedule, ShrinkPass::kInspection, 0.75},
    {HuntForShorterRun, ShrinkPass::kInspection, 0.85},
    {PolishSchedule, ShrinkPass::kInspection, 0.95},
    {FinishBest, ShrinkPass::kOutcomes, 1},
    {RemoveLiars, ShrinkPass::kOutcomes, 1},
    {MakeReadable, ShrinkPass::kInspection, 1},
    {AddMargins, ShrinkPass::kOutcomes, 1},
    {RestoreExam, ShrinkPass::kOutcomes, 1}};

}  // namespace

// Each limit is about 20 CPU seconds.
ShrinkPlan ShrinkPlanOf(const ProtocolDriver& protocol) {
  if (protocol.shrink_plan() != nullptr) return *protocol.shrink_plan();
  if (LanguageOfNodes() != NodeLanguage::kCpp)
    return {.passes = kPassesOfSteps, .events = 600'000, .events_of_child = 300};
  if (protocol.has_files())
    return {.passes = kPassesOfSteps, .events = 4'000'000, .events_of_child = 250};
  return {kPassesOfSteps, 16'000'000};
}

}  // namespace stampede::internal
