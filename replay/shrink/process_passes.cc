#include <optional>
#include <utility>

#include "stampede/binaries/shrink_plan.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/shrink/normalize/explicit_steps.h"
#include "stampede/replay/shrink/reduce/fewer_stalls.h"
#include "stampede/replay/shrink/search/aimed_plans.h"
#include "stampede/replay/shrink/search/other_runs.h"
#include "stampede/replay/shrink/search/small_plans.h"
#include "stampede/replay/shrink/shrinker.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

using scenario::Scenario;

constexpr std::size_t kFewActions = 10;

// Most runs have stalls, and most violations need none.
void RemoveStalls(Shrinker& shrinker) {
  shrinker.Rewrite(WithoutStalls(shrinker.best().scenario));
}

void FindSmallPlan(Shrinker& shrinker) {
  constexpr std::uint64_t kMaxPlans = 60;
  const Scenario plain = WithoutStalls(shrinker.best().scenario);
  if (CountActions(plain) <= kFewActions) return;
  // Without its stalls the run is another, so only a plan can show that they are needless. If they
  // are needed, no plan fails.
  if (plain != shrinker.best().scenario) shrinker.budget().share = 0.45;
  const auto is_done = [&](const Scenario& plan) {
    return shrinker.budget().IsOver() || shrinker.TrySmallPlan(plan);
  };
  // A plan without message numbers follows changes of the code better, so some come first.
  std::optional<SmallPlans> plans;
  if (!shrinker.Inspect([&] { plans.emplace(shrinker.protocol(), plain); })) return;
  // Aiming makes runs of its own, which must not end this process.
  const bool can_aim =
      HasServerFaults(shrinker.protocol().vocabulary()) && !shrinker.limits().children.has_value();
  for (std::uint64_t number = 0; number < kMaxPlans && !shrinker.is_small_plan(); ++number) {
    if (is_done(plans->Draw(number))) return;
    if (number == kMaxPlans / 4 && can_aim) {
      TryAimedPlans(shrinker.protocol(), shrinker.Derived(shrinker.original(), WithEndsAsDurations),
                    is_done);
    }
  }
}

void NameStalls(Shrinker& shrinker) {
  const Scenario& whole = shrinker.best().scenario;
  if (!HasRandomStalls(whole)) return;
  const Scenario named = shrinker.Derived(whole, WithNamedStalls);
  if (!shrinker.Fails(named)) return;
  Scenario fewer = WithFewerStalls(
      named, [&](const Scenario& variant) { return shrinker.Fails(variant); },
      [&] { return shrinker.budget().IsOver(); });
  // One step for all stalls is easier to read than a hundred.
  if (CountActions(fewer) <= CountActions(whole) + kFewActions) shrinker.Rewrite(std::move(fewer));
}

// These forms survive the removal of earlier steps. A plan has them already.
void ReplaceNamesWithTimes(Shrinker& shrinker) {
  if (shrinker.is_small_plan()) return;
  constexpr std::uint64_t kSalts = 12;
  ReplaceDropsWithCuts(shrinker);
  if (auto timed = Retimed(shrinker, shrinker.best().scenario, kSalts))
    shrinker.Rewrite(*std::move(timed));
}

void ReduceSteps(Shrinker& shrinker) {
  shrinker.Improve(shrinker.best());
}

// Hunts aim many crashes at a reply, but few bugs need that moment. A time survives more edits.
void TimeCrashes(Shrinker& shrinker) {
  for (const Duration grain : {Milliseconds(50), Milliseconds(5)}) {
    const auto timed = [grain](const ProtocolDriver& protocol, const Scenario& from) {
      return WithTimes(protocol, from, {.grain = grain});
    };
    shrinker.Rewrite(shrinker.Derived(shrinker.best().scenario, timed));
  }
}

constexpr ShrinkPass kPassesOfOtherRun[] = {{RemoveStalls, ShrinkPass::kOutcomes, 1},
                                            {ReplaceEndsWithDurations, ShrinkPass::kInspection, 1},
                                            {ReplaceNamesWithTimes, ShrinkPass::kInspection, 1},
                                            {ReduceSteps, ShrinkPass::kOutcomes, 1}};

// Reducing the original is slow, and often stalls: hardly any step can go without moving the
// others.
void HuntSmallIfLong(Shrinker& shrinker) {
  if (!shrinker.is_small_plan() && HasStayedLong(shrinker))
    HuntForShorterRun(shrinker, kPassesOfOtherRun);
}

constexpr ShrinkPass kPasses[] = {{RemoveStalls, ShrinkPass::kOutcomes, 1},
                                  {ReplaceEndsWithDurations, ShrinkPass::kInspection, 1},
                                  {FindSmallPlan, ShrinkPass::kInspection, 0.6},
                                  {ReplaceNamesWithTimes, ShrinkPass::kInspection, 0.7},
                                  {HuntSmallIfLong, ShrinkPass::kInspection, 0.75},
                                  {NameStalls, ShrinkPass::kInspection, 0.85},
                                  {TakeOutExam, ShrinkPass::kOutcomes, 1},
                                  {FinishWhileItSucceeds, ShrinkPass::kOutcomes, 0.97},
                                  {TimeCrashes, ShrinkPass::kInspection, 1},
                                  {TryEveryRemoval, ShrinkPass::kOutcomes, 1},
                                  {RestoreExam, ShrinkPass::kOutcomes, 1}};

}  // namespace

const ShrinkPlan* ShrinkPlanOfBinaries() {
  static constexpr ShrinkPlan kPlan = {
      .passes = kPasses,
      .events = 650'000,  // about two minutes
      .events_of_start = 1'000,
      .events_of_child = 160,
      .liveness_divisor = 4,
      .min_step_timeout = std::chrono::seconds(1),  // a start is a step
      .coarse = Milliseconds(500)};
  return &kPlan;
}

}  // namespace stampede::internal
