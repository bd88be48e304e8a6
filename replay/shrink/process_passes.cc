// The passes for real processes. Their runs take seconds, and removing one step changes all later
// ones.
#include <optional>
#include <utility>

#include "stampede/replay/readable.h"
#include "stampede/replay/shrink/normalize/explicit_steps.h"
#include "stampede/replay/shrink/passes.h"
#include "stampede/replay/shrink/reduce/fewer_stalls.h"
#include "stampede/replay/shrink/search/aimed_plans.h"
#include "stampede/replay/shrink/search/small_plans.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {

using scenario::Scenario;

constexpr std::size_t kFewProcessActions = 10;

// Most runs have stalls, and most violations need none.
void RemoveStalls(Shrinker& shrinker) {
  shrinker.Rewrite(WithoutStalls(shrinker.best().scenario));
}

void FindSmallPlan(Shrinker& shrinker) {
  constexpr std::uint64_t kMaxPlans = 60;
  const Scenario plain = WithoutStalls(shrinker.best().scenario);
  if (CountActions(plain) <= kFewProcessActions) return;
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
      HasServerFaults(shrinker.protocol().vocabulary()) && shrinker.runner().in_process();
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
  if (CountActions(fewer) <= CountActions(whole) + kFewProcessActions)
    shrinker.Rewrite(std::move(fewer));
}

// These forms survive the removal of earlier steps. A plan has them already.
void ReplaceNamesWithTimes(Shrinker& shrinker) {
  if (shrinker.is_small_plan()) return;
  constexpr std::uint64_t kSalts = 12;
  ReplaceDropsWithCuts(shrinker);
  if (auto timed = Retimed(shrinker, shrinker.best().scenario, kSalts))
    shrinker.Rewrite(*std::move(timed));
}

void ReduceBest(Shrinker& shrinker) {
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

}  // namespace stampede::internal
