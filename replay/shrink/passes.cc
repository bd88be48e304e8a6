#include "stampede/replay/shrink/passes.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/shrink/normalize/drops_as_cuts.h"
#include "stampede/replay/shrink/normalize/explicit_steps.h"
#include "stampede/replay/shrink/polish/automatic_delivery.h"
#include "stampede/replay/shrink/reduce/fewer_liars.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"
#include "stampede/replay/shrink/reduce/step_reducer.h"
#include "stampede/replay/shrink/search/other_runs.h"

namespace stampede::internal {

using scenario::Scenario;

namespace {

// Even half of it would be worse to read than the timed scenario.
bool HasHopelessSchedule(const Shrinker& shrinker) {
  const ReadingCost& cost = shrinker.cost();
  return shrinker.best().scenario.manual_timers &&
         ReadingCost{.lines = cost.lines / 2, .actions = cost.actions / 2}.Total() >
             shrinker.timed_cost().Total();
}

// It leaves little to gain: any run with timers that fire by themselves is much longer.
bool HasShortSchedule(const Shrinker& shrinker) {
  constexpr std::size_t kMaxActions = 30;
  return shrinker.best().scenario.manual_timers && shrinker.cost().actions <= kMaxActions;
}

Duration LastTimeOf(const Scenario& scenario) {
  Time last;
  for (const scenario::Step& step : scenario.steps) {
    if (const auto* at = std::get_if<scenario::AtTime>(&step.trigger))
      last = std::max(last, at->at);
  }
  return last - Time();
}

}  // namespace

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
  if (shrinker.best().scenario.byzantine.replicas.empty()) return;
  shrinker.Edit([&](Scenario best) {
    scenario::edits::RemoveByzantineFaults(best, [&](Scenario fewer) {
      if (fewer == best || shrinker.budget().IsStopped() || !shrinker.Fails(fewer)) return false;
      best = std::move(fewer);
      return true;
    });
    return best;
  });
}

void FinishBest(Shrinker& shrinker) {
  if (!shrinker.best().finished) shrinker.Improve(shrinker.best());
}

void FinishWhileItSucceeds(Shrinker& shrinker) {
  shrinker.budget().GrowWithSuccess();
  FinishBest(shrinker);
}

void AddMargins(Shrinker& shrinker) {
  const std::string& invariant = shrinker.violation().invariant;
  if (IsFatal(invariant) || invariant == kStormName) return;
  shrinker.Edit([&](const Scenario& best) {
    return WithMargins(best, shrinker.guard().MaxJump(best), [&](const Scenario& variant) {
      return !shrinker.budget().IsStopped() && shrinker.Fails(variant);
    });
  });
}

// Earlier passes may have stalled or used up their share, and later ones have changed the steps.
void TryEveryRemoval(Shrinker& shrinker) {
  shrinker.budget().ShareAtLeast(1.0 / 4);
  shrinker.budget().GrowWithSuccess();
  bool is_minimal = false;
  std::size_t actions = 0;
  shrinker.Edit([&](Scenario best) {
    const auto fails = [&](const Scenario& variant) {
      const ScenarioResult result = shrinker.Judge(variant);
      if (!result.run.violation.has_value() || !result.stuck.empty()) return false;
      shrinker.budget().NoteRemoval();
      return true;
    };
    is_minimal = RemoveSingleActions(best, fails, [&] { return shrinker.budget().IsOver(); });
    actions = CountActions(best);
    return best;
  });
  shrinker.SetFinished(is_minimal && actions == CountActions(shrinker.best().scenario));
}

std::optional<Scenario> Retimed(Shrinker& shrinker, const Scenario& from, std::uint64_t salts) {
  const auto with = [&](const Retiming& retiming) {
    return shrinker.Derived(from, [&](const ProtocolDriver& protocol, const Scenario& scenario) {
      return WithTimes(protocol, scenario, retiming);
    });
  };
  const auto fails = [&](const Scenario& variant) {
    return !shrinker.budget().IsOver() && shrinker.Fails(variant);
  };
  if (from.manual_delivery || shrinker.budget().IsOver()) return std::nullopt;
  const Scenario timed = with({.crashes_in_steps = true, .messages = true});
  if (timed == from) return std::nullopt;
  // The faults of single messages may only have shifted a crash into its window. So may a salt.
  Scenario quiet = timed;
  std::erase_if(quiet.steps, [](const scenario::Step& step) {
    return std::holds_alternative<scenario::OnMessages>(step.action);
  });
  if (Duration* wait = scenario::edits::WaitOf(quiet.steps.back().action)) *wait = *wait * 2;
  for (std::uint64_t salt = 0; salt < salts; ++salt) {
    if (salt > 0) quiet.entropy_salt = quiet.network_salt = salt;
    if (fails(quiet)) return quiet;
    if (salt == 0 && fails(timed)) return timed;
  }
  Scenario exact = with({});
  return exact != from && fails(exact) ? std::optional(std::move(exact)) : std::nullopt;
}

// "Place 24 instead of 25" is another lie once an earlier operation is gone. "One less" is not.
void StateLiesAsChanges(Shrinker& shrinker) {
  if (shrinker.best().scenario.byzantine.lies.empty()) return;
  shrinker.Rewrite(shrinker.Derived(shrinker.best().scenario, WithLiesAsChanges));
}

void FinishSchedule(Shrinker& shrinker) {
  if (shrinker.best().scenario.manual_timers && !shrinker.best().finished)
    shrinker.Improve(shrinker.best());
}

void ReduceSchedule(Shrinker& shrinker) {
  if (IsConfirmed(shrinker) || HasHopelessSchedule(shrinker)) return;
  // A timed scenario that was not finished would give much the same schedule again.
  if (shrinker.best().scenario.manual_timers && !shrinker.best_timed().finished) return;
  if (shrinker.best_timed().finished) shrinker.budget().ShareAtLeast(1.0 / 4);
  if (auto schedule =
          shrinker.ReduceAsSchedule(shrinker.best_timed().scenario, /*is_thorough=*/true))
    shrinker.Offer(*std::move(schedule));
}

void ReduceTimed(Shrinker& shrinker) {
  if (shrinker.best_timed().finished || (IsConfirmed(shrinker) && HasShortSchedule(shrinker)))
    return;
  if (HasShortSchedule(shrinker)) shrinker.budget().ShareAtMost(1.0 / 24);
  shrinker.Improve(shrinker.best_timed());
}

// A search needs to know which faults matter.
void ReduceTimedUnlessSchedule(Shrinker& shrinker) {
  if (!shrinker.best().scenario.manual_timers || shrinker.waits()) ReduceTimed(shrinker);
}

void ReduceTimedUnlessShortSchedule(Shrinker& shrinker) {
  if (!HasShortSchedule(shrinker) || shrinker.waits()) ReduceTimed(shrinker);
}

// Each run of a stuck schedule still waits for the bound, and it has an action for each step.
void SketchScheduleUnlessStuck(Shrinker& shrinker) {
  if (!shrinker.waits()) SketchSchedule(shrinker);
}

// Counts of messages keep the idle time before a fault, and the faults before that.
void ReduceWithTimes(Shrinker& shrinker) {
  constexpr std::uint64_t kSalts = 4;
  if (HasShortSchedule(shrinker) && !shrinker.waits()) return;
  if (shrinker.best_timed().finished) shrinker.budget().GrowWithSuccess();
  const auto timed = Retimed(shrinker, shrinker.best_timed().scenario, kSalts);
  if (!timed.has_value()) return;
  Shrunk reduced = shrinker.Reduce(*timed);
  // A saved test with names follows edits of the code better, so the times must gain a lot.
  if (CountActions(reduced.scenario) * 3 <= shrinker.timed_cost().actions * 2 ||
      LastTimeOf(reduced.scenario) * 2 < LastTimeOf(*timed))
    shrinker.Offer(std::move(reduced));
}

// A schedule has the fewest steps, but one action for each of them.
void ChooseForm(Shrinker& shrinker) {
  // Its names follow edits of the code better than times do, and a few are no burden.
  constexpr std::size_t kFewActions = 6;
  // Whoever starts from a schedule wants one.
  if (shrinker.cost().actions <= kFewActions || shrinker.original().manual_delivery) return;
  const Scenario schedule = shrinker.best().scenario;
  if (shrinker.best_timed().scenario != schedule) shrinker.OfferForm(shrinker.best_timed());
  if (!schedule.manual_delivery || !schedule.manual_timers) return;
  shrinker.budget().ShareAtLeast(1.0 / 8);
  std::vector<MessageName> undelivered;
  shrinker.Inspect([&] { undelivered = UndeliveredIn(shrinker.protocol(), schedule); });
  Scenario quick = schedule;
  if (shrinker.waits()) quick.liveness_bound = shrinker.ShortBound(schedule.liveness_bound);
  auto automatic = WithAutomaticDelivery(
      quick, undelivered, [&](const Scenario& variant) { return shrinker.Fails(variant); },
      [&] { return shrinker.budget().IsOver(); });
  if (!automatic.has_value()) return;
  automatic->liveness_bound = schedule.liveness_bound;
  if (shrinker.Fails(*automatic)) shrinker.OfferForm(shrinker.Reduce(*automatic));
}

void MakeReadable(Shrinker& shrinker) {
  const Scenario& best = shrinker.best().scenario;
  if (!best.manual_timers || !best.manual_delivery) return;
  shrinker.budget().ShareAtLeast(1.0 / 4);
  shrinker.Edit([&](Scenario schedule) {
    // Merging rows needs O(n^2) runs.
    constexpr std::size_t kFewRows = 10;
    constexpr std::size_t kMaxRows = 100;
    std::uint64_t tried = 0;
    if (const std::size_t rows = CountRows(schedule); rows > kFewRows && rows <= kMaxRows) {
      schedule = WithFewerRows(std::move(schedule), [&](const Scenario& variant) {
        return ++tried <= shrinker.limits().runs / 10 && !shrinker.budget().HasUsedExtension() &&
               shrinker.Fails(variant);
      });
    }
    shrinker.budget().ShareAtLeast(1.0 / 4);
    return ReadableSchedule(std::move(schedule), [&](const Scenario& variant) {
      return shrinker.budget().HasUsedExtension() ? ScenarioResult() : shrinker.Judge(variant);
    });
  });
}

}  // namespace stampede::internal
