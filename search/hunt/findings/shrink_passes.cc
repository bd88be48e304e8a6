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
#include "stampede/replay/failure_site.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/shrink/drops_as_cuts.h"
#include "stampede/replay/shrink/fewer_liars.h"
#include "stampede/replay/shrink/walk_search.h"

namespace stampede::internal {

void ReplaceDropsWithCuts(Shrinker& shrinker) {
  const scenario::Scenario& from = shrinker.best_timed().scenario;
  scenario::Scenario cut = WithDropsAsCuts(shrinker.protocol(), from);
  if (cut.steps.size() < from.steps.size() && shrinker.Fails(cut)) shrinker.Offer({std::move(cut)});
}

namespace {

using scenario::Scenario;

void ReduceSchedule(Shrinker& shrinker) {
  // A timed scenario that was not finished would give much the same schedule again.
  if (shrinker.best().finished && !shrinker.best_timed().finished) return;
  if (auto schedule = shrinker.ReduceAsSchedule(shrinker.best_timed().scenario))
    shrinker.Offer(*std::move(schedule));
}

void ReduceTimed(Shrinker& shrinker) {
  if (shrinker.best_timed().finished) return;
  // A short schedule leaves little to gain.
  constexpr std::size_t kShort = 60;
  if (shrinker.best().finished && CountActions(shrinker.best().scenario) <= kShort)
    shrinker.budget().share /= 6;
  shrinker.Offer(shrinker.Reduce(shrinker.best_timed().scenario));
}

// Finding the bits of a stated lie costs more than the rest of a run, so this comes first.
void RemoveLiars(Shrinker& shrinker) {
  Shrunk best = shrinker.best();
  const bool is_better = scenario::edits::RemoveByzantineFaults(best.scenario, [&](Scenario fewer) {
    if (fewer == best.scenario || shrinker.budget().IsStopped() || !shrinker.Fails(fewer))
      return false;
    best.scenario = std::move(fewer);
    return true;
  });
  if (is_better) shrinker.Offer(std::move(best));
}

void FinishBest(Shrinker& shrinker) {
  if (!shrinker.best().finished) shrinker.Offer(shrinker.Reduce(shrinker.best().scenario));
}

constexpr ShrinkPass kPassesOfWalk[] = {{ReduceSchedule, ShrinkPass::kThisProcess, 1}};
constexpr ShrinkPass kPassesOfSprint[] = {{ReduceTimed, ShrinkPass::kOutcomes, 1}};
constexpr ShrinkPass kPassesOfAnyRun[] = {{RemoveLiars, ShrinkPass::kOutcomes, 1},
                                          {ReplaceDropsWithCuts, ShrinkPass::kThisProcess, 1},
                                          {ReduceSchedule, ShrinkPass::kThisProcess, 1},
                                          {FinishBest, ShrinkPass::kOutcomes, 1}};

// One search for other runs. With two bugs in the code, such a run easily shows the other one. So
// once it is reduced, it must fail at the same site as the best scenario, and need no fault, input
// or mark that the best does without.
class OtherRuns {
 public:
  OtherRuns(Shrinker& shrinker, std::uint16_t min_replicas)
      : shrinker_(shrinker),
        min_replicas_(min_replicas),
        needed_(shrinker.guard().WithFaultsOf(shrinker.best().scenario)) {
    RenewPatience();
  }

  const ShrinkGuard& needed() const { return needed_; }

  bool IsOver() const { return shrinker_.budget().Spent() >= end_ || shrinker_.budget().IsOver(); }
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
    if (!shrunk.has_value() ||
        ReadingCost(shrunk->scenario) >= ReadingCost(shrinker_.best().scenario) ||
        !needed_.Admits(shrunk->scenario) || !shrinker_.Fails(shrunk->scenario))
      return;
    if (!site_.has_value()) site_ = SiteOf(shrinker_.protocol(), shrinker_.best().scenario);
    const FailureSite site = SiteOf(shrinker_.protocol(), shrunk->scenario);
    if (!IsWithin(site, *site_)) return;
    shrinker_.Offer(*std::move(shrunk));
    RenewPatience();
  }

 private:
  // The larger the best scenario, the longer a search may go without success.
  void RenewPatience() {
    constexpr std::uint64_t kSmall = 378;  // three replicas and five actions
    const std::uint64_t cost = ReadingCost(shrinker_.best().scenario);
    const std::uint64_t events = shrinker_.budget().usual_events();
    end_ =
        shrinker_.budget().Spent() +
        std::min(events / 8, events / 12'000 *
                                 (cost - std::min(cost, kSmall) +
                                  (shrinker_.best().scenario.replicas > min_replicas_ ? 60 : 0)));
  }

  Shrinker& shrinker_;
  const std::uint16_t min_replicas_;
  const ShrinkGuard needed_;
  std::optional<FailureSite> site_;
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

// A protocol may be wrong with fewer replicas, unless its own hunts have fewer.
constexpr std::uint16_t kUsualMinReplicas = 3;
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

// Makes further runs of the hunt, and reduces the cheapest of those that fail alike.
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
  const auto record = [&runs](std::uint64_t seed, std::uint64_t steps, Scenario& scenario) {
    RunOutputs outputs;
    outputs.scenario = &scenario;
    outputs.until_step = steps;
    return (*runs)->Record(seed, outputs);
  };
  constexpr std::uint64_t kAllSteps = ~std::uint64_t{0};
  const bool is_storm = shrinker.violation().invariant == kStormName;
  const std::uint64_t screened_steps = is_storm ? shrinker.StepsOfLikelyStorm() : kAllSteps;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> found;  // costs and seeds
  for (std::uint64_t run = 0; found.size() < kMaxFound && !stop(); ++run) {
    const auto by = plan.portfolio && run % 2 != 0 ? shrinker.limits().found_by : std::nullopt;
    const std::uint64_t seed =
        by.has_value() ? SeedNaming(*by, RunSeed(plan.seed, run, *by)) : plan.SeedOf(run);
    // A few runs are larger, in case no seed has so few replicas.
    if (run % 16 != 0 && (*runs)->SpecOf(seed).replicas > shrinker.best().scenario.replicas)
      continue;
    if (!is_storm && !shrinker.IsAlike(worker->Run(seed))) continue;
    Scenario other;
    if (record(seed, screened_steps, other).steps < screened_steps && is_storm) continue;
    // Reducing may remove a fault that the guard refuses, but that is less promising.
    if (others.needed().AdmitsSetup(other))
      found.emplace_back(ReadingCost(other) * (others.needed().Admits(other) ? 1 : 4), seed);
  }
  std::ranges::sort(found);
  for (const auto& [cost, seed] : found) {
    if (Scenario other; !others.IsOver() && shrinker.IsAlike(record(seed, kAllSteps, other)))
      others.Try(std::move(other), kPassesOfAnyRun);
  }
}

// If the budget does not allow one run for each action, reducing would only use it up.
void ReplaceLongRun(Shrinker& shrinker) {
  if (!shrinker.best().finished &&
      shrinker.violation().step * CountActions(shrinker.best().scenario) >
          2 * shrinker.budget().usual_events())
    HuntForShorterRun(shrinker);
}

void MakeReadable(Shrinker& shrinker) {
  Scenario schedule = shrinker.best().scenario;
  if (!schedule.manual_timers) return;
  // Joining rows takes runs in the square of their number.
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

void AddMargins(Shrinker& shrinker) {
  const std::string& invariant = shrinker.violation().invariant;
  if (IsFatal(invariant) || invariant == kStormName) return;
  const Scenario& best = shrinker.best().scenario;
  shrinker.Rewrite(WithMargins(best, shrinker.guard().MaxJump(best), [&](const Scenario& variant) {
    return !shrinker.budget().IsStopped() && shrinker.Fails(variant);
  }));
}

constexpr ShrinkPass kPassesOfSteps[] = {
    {RemoveLiars, ShrinkPass::kOutcomes, 1},
    {ReplaceDropsWithCuts, ShrinkPass::kThisProcess, 1},
    // The runs of a schedule are the shortest, so there is soon a readable result.
    {ReduceSchedule, ShrinkPass::kThisProcess, 0.25},
    {ReplaceLongRun, ShrinkPass::kThisProcess, 0.6},
    {ReduceTimed, ShrinkPass::kOutcomes, 0.5},
    // Holds have become drops by now, and the failure may have simpler causes.
    {ReplaceDropsWithCuts, ShrinkPass::kThisProcess, 1},
    {ReduceTimed, ShrinkPass::kOutcomes, 0.5},
    {ReduceSchedule, ShrinkPass::kThisProcess, 0.6},
    {SearchSmallClusters, ShrinkPass::kThisProcess, 0.75},
    {HuntForShorterRun, ShrinkPass::kThisProcess, 0.85},
    {FinishBest, ShrinkPass::kOutcomes, 1},
    {RemoveLiars, ShrinkPass::kOutcomes, 1},
    {MakeReadable, ShrinkPass::kThisProcess, 1},
    {AddMargins, ShrinkPass::kOutcomes, 1}};

}  // namespace

// Each limit is about 20 CPU seconds.
ShrinkPlan ShrinkPlanOf(const ProtocolDriver& protocol) {
  if (protocol.shrink_plan() != nullptr) return *protocol.shrink_plan();
  if (LanguageOfNodes() != NodeLanguage::kCpp) return {kPassesOfSteps, 600'000};
  return {kPassesOfSteps, protocol.has_files() ? 4'000'000u : 16'000'000u};
}

}  // namespace stampede::internal
