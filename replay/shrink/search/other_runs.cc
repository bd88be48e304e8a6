#include "stampede/replay/shrink/search/other_runs.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/run_recorder.h"
#include "stampede/replay/shrink/search/walk_search.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

using scenario::Scenario;

// A protocol may be wrong with fewer replicas, unless its own hunts have fewer.
constexpr std::uint16_t kUsualMinReplicas = 3;
// Steps. Half of them start the nodes.
constexpr std::uint64_t kTinyRun = 15;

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
    if (!IsOver() && shrinker_.ShrinkAnother(std::move(other), passes)) RenewPatience();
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
    std::uint64_t patience = std::min(events / 10, events / 1'000 * excess);
    // Timed steps are fragile, so another run is often the only way to fewer of them.
    if (shrinker_.waits() || !shrinker_.best().scenario.manual_timers) {
      const std::uint64_t actions = std::min(cost.actions, shrinker_.timed_cost().actions);
      const std::uint64_t too_many = actions - std::min(actions, kFewActions);
      patience = std::max(patience, std::min(events / 3, events / 50 * too_many));
    }
    end_ = shrinker_.budget().Spent() + patience;
  }

  Shrinker& shrinker_;
  const std::uint16_t min_replicas_;
  const ShrinkGuard needed_;
  std::uint64_t end_ = 0;  // in spent events
};

// The choices of the hunt, with the network and the fault types of the best timed scenario.
RunChoices ChoicesLikeBest(const Shrinker& shrinker) {
  RunChoices choices = shrinker.limits().choices;
  const Scenario& like = shrinker.best_timed().scenario;
  choices.defect = like.defect;
  choices.profile.ordered =
      like.ordered.value_or(shrinker.protocol().network() == Network::kOrdered);
  std::vector<FaultKind> kinds = FaultTypesOf(like, shrinker.protocol().vocabulary());
  // A walk needs these, and they leave no step in its schedule.
  const bool walks = !shrinker.waits() && !RunsAreSlow(shrinker.protocol().vocabulary()) &&
                     shrinker.guard().AdmitsScheduleOf(like);
  using enum FaultKind;
  if (!shrinker.guard().Has("drop")) std::erase(kinds, kDrop);
  if (walks) kinds.insert(kinds.end(), {kDrop, kDelay, kReorder, kHold, kClockJump});
  // The guard would refuse a run whose clocks are further off than those of the original.
  FaultStrengths faults = FaultsOf(shrinker.original());
  ClockBounds& clocks = choices.profile.faults.clocks;
  if (!walks && faults["clock-jump"] > 0)
    clocks.jump = std::min(clocks.jump, Microseconds(faults["clock-jump"]));
  if (const std::int64_t drift = std::max(faults["fast clock"], faults["slow clock"]); drift > 0) {
    clocks.drift_per_million =
        static_cast<std::uint32_t>(std::min<std::int64_t>(clocks.drift_per_million, drift));
  }
  choices.profile.faults.SwitchOff(OtherFaultKinds(kinds));
  return choices;
}

std::uint16_t ReplicasOf(const RunSpec& spec) {
  return spec.settings.byzantine.WithoutTwins(spec.replicas);
}

std::uint16_t MinReplicas(const Shrinker& shrinker) {
  constexpr std::uint64_t kSamples = 200;
  std::uint16_t fewest = kMostReplicas;
  const auto runs = shrinker.protocol().Open(ChoicesLikeBest(shrinker));
  for (std::uint64_t i = 0; runs.ok() && i < kSamples; ++i)
    fewest = std::min(fewest, ReplicasOf((*runs)->SpecOf(Draw(0, i))));
  return fewest;
}

// The runs of a small hunt that have one length.
class ShortRuns {
 public:
  ShortRuns(Shrinker& shrinker, std::unique_ptr<SeededRuns> runs, std::uint64_t key)
      : shrinker_(&shrinker),
        runs_(std::move(runs)),
        hunt_seed_(SubKey(key, "another of its kind")) {}

  // Half of the runs have the strategy that found the failure. Half have the fewest replicas, and
  // the others those of the best scenario, which the failure may need.
  std::uint64_t NextSeed(std::uint16_t min_replicas) {
    constexpr int kMaxDraws = 64;
    const Scenario& best = shrinker_->best().scenario;
    const std::optional<Strategy>& found_by = shrinker_->limits().found_by;
    const bool is_alike = runs_->is_portfolio() && made_ % 2 != 0 && found_by.has_value();
    const std::uint16_t replicas =
        made_++ % 4 < 2 ? min_replicas : best.byzantine.WithoutTwins(best.replicas);
    for (int draws = 1;; ++draws) {
      const std::uint64_t run = drawn_++;
      const std::uint64_t seed = is_alike
                                     ? SeedNaming(*found_by, RunSeed(hunt_seed_, run, *found_by))
                                 : runs_->is_portfolio() ? RunSeedInPortfolio(hunt_seed_, run)
                                                         : RunSeed(hunt_seed_, run);
      if (draws == kMaxDraws || ReplicasOf(runs_->SpecOf(seed)) == replicas) return seed;
    }
  }

  // Returns the run, or the start of its storm, if it is likely to fail alike.
  std::optional<Scenario> Try(std::uint64_t seed) {
    const std::uint64_t before = shrinker_->budget().Spent();
    const std::uint64_t max_steps =
        is_storm() ? StepsOfLikelyStorm(shrinker_->violation().step) : kAllSteps;
    const RunOutcome outcome = Run(seed, max_steps, nullptr);
    std::optional<Scenario> found;
    if (is_storm() ? outcome.steps >= max_steps : shrinker_->IsAlike(outcome))
      Run(seed, max_steps, &found.emplace());
    spent_ += shrinker_->budget().Spent() - before;
    return found;
  }
  Scenario Whole(std::uint64_t seed, Scenario found) const {
    if (is_storm()) Run(seed, kAllSteps, &found);
    return found;
  }

  std::uint64_t spent() const { return spent_; }

 private:
  static constexpr std::uint64_t kAllSteps = ~std::uint64_t{0};

  bool is_storm() const { return shrinker_->violation().invariant == kStormName; }

  RunOutcome Run(std::uint64_t seed, std::uint64_t max_steps, Scenario* scenario) const {
    RunSpec spec = runs_->SpecOf(seed);
    // Most steps of a short run would be those of its exam, or of its wait for the bound.
    const Duration bound = spec.settings.liveness_bound;
    if (!is_storm()) spec.settings.liveness_bound = shrinker_->ShortBound(bound);
    if (ExamOf(shrinker_->best().scenario).timeouts == 0) spec.settings.exam = ExamOptions();
    RunOutcome outcome;
    shrinker_->Inspect([&] {
      const ProtocolDriver& protocol = shrinker_->protocol();
      RunOutputs outputs;
      outputs.scenario = scenario;
      std::optional<RunRecorder> recorder;
      if (scenario != nullptr) recorder.emplace(protocol, spec, outputs, TraceOrigin());
      const auto run = protocol.Begin(
          spec,
          {seed, runs_->AdversaryOf(seed), runs_->NewDriver(), recorder ? &*recorder : nullptr},
          "");
      if (!run.ok()) return;
      if (recorder.has_value()) recorder->Attach(run->get());
      while (max_steps != kAllSteps && (*run)->Step()) {
        if ((*run)->steps() >= max_steps) (*run)->Interrupt();
      }
      outcome = (*run)->Finish();
      if (recorder.has_value()) recorder->End(outcome);
    });
    if (scenario == nullptr) return outcome;
    scenario->liveness_bound = bound;
    if (auto& within = scenario->expect.no_progress_within) within = bound;
    return outcome;
  }

  Shrinker* shrinker_;
  std::unique_ptr<SeededRuns> runs_;
  std::uint64_t hunt_seed_;
  std::uint64_t drawn_ = 0;
  std::uint64_t made_ = 0;
  std::uint64_t spent_ = 0;
};

// The shortest first.
std::vector<ShortRuns> OpenShortRuns(Shrinker& shrinker) {
  RunChoices choices = ChoicesLikeBest(shrinker);
  choices.knobs = shrinker.original().knobs;
  if (!shrinker.protocol().knobs().empty()) choices.no_knobs = {"all"};
  const std::uint16_t most =
      std::max(shrinker.best().scenario.clients, std::ranges::min(choices.clients));
  std::erase_if(choices.clients, [most](std::uint16_t clients) { return clients > most; });
  std::vector<ShortRuns> lengths;
  const std::uint64_t usual = choices.fault_events;
  // Some failures need a long run, such as one with a snapshot. It may still shrink further.
  for (const std::uint64_t events : std::set<std::uint64_t>{60, 250, 1'000, usual}) {
    if (events > usual) break;
    choices.fault_events = events;
    // A second hunt makes other runs than the first.
    if (auto runs = shrinker.protocol().Open(choices); runs.ok())
      lengths.emplace_back(shrinker, *std::move(runs), Draw(events, shrinker.budget().runs));
  }
  return lengths;
}

}  // namespace

bool IsConfirmed(const Shrinker& shrinker) {
  const ReadingCost& cost = shrinker.cost();
  const bool is_tiny =
      shrinker.best().scenario.manual_timers && !shrinker.waits() && cost.lines <= kTinyRun;
  return is_tiny || (shrinker.confirmations() >= 2 && cost.replicas <= kUsualMinReplicas);
}

bool HasStayedLong(const Shrinker& shrinker) {
  constexpr std::uint64_t kManyActions = 30;
  return std::min(shrinker.cost().actions, shrinker.timed_cost().actions) > kManyActions &&
         (shrinker.waits() || !shrinker.best().scenario.manual_timers);
}

// Walks and sprints have no deadlines, so they cannot violate liveness.
void SearchByWalks(Shrinker& shrinker, std::span<const ShrinkPass> passes_of_walk,
                   std::span<const ShrinkPass> passes_of_sprint) {
  constexpr std::size_t kMaxFound = 16;
  if (shrinker.waits() || IsOfTime(shrinker.violation().invariant)) return;
  const RunFilter is_alike = [&](const RunOutcome& run) { return shrinker.IsAlike(run); };
  const std::uint16_t min_replicas = std::min(kUsualMinReplicas, MinReplicas(shrinker));
  const Scenario like = shrinker.best().scenario;
  if (OtherRuns others(shrinker, min_replicas);
      !others.IsOver() && others.needed().AdmitsScheduleOf(like)) {
    for (Scenario& walk : FindByWalks(shrinker.protocol(), like, min_replicas, others.needed(),
                                      is_alike, kMaxFound, others.StopOfSearch()))
      others.Try(std::move(walk), passes_of_walk);
  }
  if (OtherRuns others(shrinker, min_replicas); !others.IsOver()) {
    for (Scenario& sprint : FindBySprints(shrinker.protocol(), like, min_replicas, others.needed(),
                                          is_alike, kMaxFound, others.StopOfSearch()))
      others.Try(std::move(sprint), passes_of_sprint);
  }
}

void HuntForShorterRun(Shrinker& shrinker, std::span<const ShrinkPass> passes) {
  constexpr std::size_t kMaxFound = 32;
  OtherRuns others(shrinker, kUsualMinReplicas);
  if (others.IsOver() || !shrinker.original().disks.empty()) return;
  std::vector<ShortRuns> lengths = OpenShortRuns(shrinker);
  const std::uint16_t min_replicas = MinReplicas(shrinker);
  struct Found {
    std::uint64_t size;
    const ShortRuns* runs;
    std::uint64_t seed;
    Scenario scenario;
  };
  std::vector<Found> found;
  auto longest = lengths.end();  // after a hit, longer runs are not worth their time
  for (const auto stop = others.StopOfSearch();
       !lengths.empty() && found.size() < kMaxFound && !stop();) {
    const auto runs = std::ranges::min_element(lengths.begin(), longest, {}, &ShortRuns::spent);
    const std::uint64_t seed = runs->NextSeed(min_replicas);
    std::optional<Scenario> other = runs->Try(seed);
    if (!other.has_value() || !others.needed().AdmitsSetup(*other)) continue;
    // Reducing may remove a fault that the guard refuses, but that is less promising.
    const std::uint64_t size =
        CountActions(*other) * other->replicas * other->replicas * other->replicas;
    found.push_back(
        {size * (others.needed().Admits(*other) ? 1 : 4), &*runs, seed, *std::move(other)});
    longest = runs + 1;
  }
  std::ranges::stable_sort(found, {}, &Found::size);
  for (Found& one : found) {
    if (!others.IsOver()) others.Try(one.runs->Whole(one.seed, std::move(one.scenario)), passes);
  }
}

}  // namespace stampede::internal
