#include "stampede/scenarios/internal/scenario_conditions.h"

#include <algorithm>
#include <utility>

#include "stampede/core/text/time_text.h"
#include "stampede/scenarios/internal/holds.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {
namespace {

bool IsUpperBound(const Condition& condition) {
  return condition.relation == Condition::Relation::kAtMost ||
         condition.relation == Condition::Relation::kLess;
}

bool IsThreshold(const Condition& condition) {
  return condition.kind == Condition::Kind::kNumber && condition.rest.empty() &&
         !condition.inverted && !condition.other.has_value() &&
         (IsUpperBound(condition) || condition.relation == Condition::Relation::kAtLeast ||
          condition.relation == Condition::Relation::kMore);
}

// The condition of an action for which earlier events count.
const Condition* LooksBack(const scenario::Action& action) {
  if (const auto* until = std::get_if<scenario::Until>(&action)) return &until->condition;
  if (const auto* check = std::get_if<scenario::CheckThat>(&action)) return &check->condition;
  return nullptr;
}

}  // namespace

void ScenarioConditions::Start(const scenario::Scenario& scenario, const Vocabulary& vocabulary,
                               const CheckedRun& run) {
  vocabulary_ = vocabulary;
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    if (const auto* when = std::get_if<scenario::When>(&scenario.steps[i].trigger))
      WaitFor(i, when->condition, run);
    const Condition* condition = LooksBack(scenario.steps[i].action);
    if (condition != nullptr && ConditionWatch::CountsSteps(*condition) &&
        scenario.steps[i].with_roles.empty())
      watches_.try_emplace(i, *condition, vocabulary_, ConditionWatch::Counts::kWholeRun);
  }
}

void ScenarioConditions::WaitFor(std::size_t step, const Condition& condition,
                                 const CheckedRun& run) {
  if (IsThreshold(condition)) {
    Condition any = condition;
    any.number = 0;
    Thresholds& thresholds = thresholds_[ShowCondition(any, vocabulary_)];
    thresholds.condition = any;
    thresholds.steps.emplace(IsUpperBound(condition) ? ~condition.number : condition.number, step);
    return;
  }
  const auto [trigger, is_new] = triggers_.try_emplace(
      ShowCondition(condition, vocabulary_),
      Trigger{ConditionWatch(condition, vocabulary_, ConditionWatch::Counts::kWholeRun), {}});
  if (is_new) {
    trigger->second.watch.Begin(run);
    trigger->second.reader = changes_.ReaderOf(condition, run);
  }
  trigger->second.steps.push_back(step);
}

void ScenarioConditions::NoticeStep(const CheckedRun& run) {
  for (auto& [text, trigger] : triggers_) trigger.watch.NoticeStep(run);
  for (auto& [step, watch] : watches_) watch.NoticeStep(run);
}

std::vector<std::size_t> ScenarioConditions::Look(const CheckedRun& run) {
  changes_.Look(run);
  IsMet(run);
  LookAtForbidden(run);
  std::vector<std::size_t> come;
  for (auto i = thresholds_.begin(); i != thresholds_.end();) {
    auto& [condition, steps] = i->second;
    for (; !steps.empty(); steps.erase(steps.begin())) {
      condition.number = IsUpperBound(condition) ? ~steps.begin()->first : steps.begin()->first;
      if (!HoldsNow(condition, run)) break;
      come.push_back(steps.begin()->second);
    }
    i = steps.empty() ? thresholds_.erase(i) : std::next(i);
  }
  for (auto i = triggers_.begin(); i != triggers_.end();) {
    auto& [watch, steps, reader] = i->second;
    const bool holds = changes_.MayDiffer(reader) && Holds(steps.front(), watch, run);
    if (holds) come.insert(come.end(), steps.begin(), steps.end());
    i = holds ? triggers_.erase(i) : std::next(i);
  }
  std::sort(come.begin(), come.end());
  return come;
}

ConditionWatch& ScenarioConditions::BeginWatch(std::size_t step, const Condition& condition,
                                               ConditionWatch::Counts counts,
                                               const CheckedRun& run) {
  ConditionWatch& watch = watches_.try_emplace(step, condition, vocabulary_, counts).first->second;
  watch.Begin(run);
  return watch;
}

bool ScenarioConditions::Holds(std::size_t step, ConditionWatch& watch, const CheckedRun& run) {
  const bool holds = watch.Holds(run);
  if (!watch.error().empty()) Fail(step, watch.error());
  if (const std::string field = holds ? watch.Unseen(/*after_not=*/true) : ""; !field.empty())
    absent_[step] = field;
  return holds;
}

void ScenarioConditions::BeginWait(std::size_t step, const Condition& condition,
                                   const CheckedRun& run) {
  BeginWatch(step, condition, ConditionWatch::Counts::kWholeRun, run);
  waiting_ = step;
}

bool ScenarioConditions::IsMet(const CheckedRun& run) {
  if (waiting_.has_value() && Holds(*waiting_, watches_.at(*waiting_), run)) {
    watches_.erase(*waiting_);
    waiting_.reset();
  }
  return !waiting_.has_value();
}

std::string ScenarioConditions::GiveUpWait(const CheckedRun& run) {
  const std::size_t step = *std::exchange(waiting_, std::nullopt);
  return watches_.extract(step).mapped().Describe(run);
}

bool ScenarioConditions::HasFields(std::size_t step, const MessagePattern& pattern,
                                   const std::vector<Condition::Test>& tests,
                                   const CheckedRun& run) {
  Condition received;
  received.kind = Condition::Kind::kReceived;
  received.message = pattern;
  received.tests = tests;
  ConditionWatch watch(std::move(received), vocabulary_, ConditionWatch::Counts::kFromBegin);
  watch.Begin(run);
  if (!watch.error().empty()) Fail(step, watch.error());
  return watch.error().empty();
}

void ScenarioConditions::Check(std::size_t step, const Condition& condition,
                               const CheckedRun& run) {
  ConditionWatch& watch = BeginWatch(step, condition, ConditionWatch::Counts::kWholeRun, run);
  const auto changes = [](const Condition& term) {
    return term.relation == Condition::Relation::kChanges;
  };
  if (changes(condition) || std::ranges::any_of(condition.rest, changes)) {
    Fail(step,
         R"(a check sees a single moment, so it cannot use "changes": use "until" or "never")");
  } else if (!Holds(step, watch, run)) {
    Fail(step,
         "\"" + ShowCondition(condition, vocabulary_) + "\" does not hold: " + watch.Describe(run));
  } else if (!watch.Unseen().empty() && condition.rest.empty()) {
    Fail(step, watch.Unseen() + " does not exist now: " + watch.Describe(run));
  }
  watches_.erase(step);
}

void ScenarioConditions::Forbid(std::size_t step, const scenario::Never& never,
                                const CheckedRun& run) {
  BeginWatch(step, never.condition, ConditionWatch::Counts::kFromBegin, run);
  Forbidden& forbidden =
      forbidden_[step] = {std::nullopt, run.steps(), changes_.ReaderOf(never.condition, run)};
  if (never.span.has_value()) forbidden.until = run.now() + *never.span;
  watched_until_ = std::max(watched_until_, forbidden.until.value_or(Time()));
  LookAtForbidden(run);
}

void ScenarioConditions::LookAtForbidden(const CheckedRun& run) {
  for (auto i = forbidden_.begin(); i != forbidden_.end() && !failure_.has_value();) {
    const std::size_t step = i->first;
    Forbidden& forbidden = (i++)->second;
    ConditionWatch& watch = watches_.at(step);
    if (forbidden.until.has_value() && run.now() > *forbidden.until) {
      EndForbidden(step);
    } else if (changes_.MayDiffer(forbidden.reader) && Holds(step, watch, run)) {
      Fail(step, "\"" + ShowCondition(watch.condition(), vocabulary_) + "\" must never hold, and " +
                     (run.steps() == forbidden.steps_before
                          ? "does already"
                          : "does after step " + std::to_string(run.steps()) + " of the run") +
                     ", at " + ShowMilliseconds(run.now()) + ": " + watch.Describe(run));
    }
  }
}

void ScenarioConditions::EndForbidden(std::size_t step) {
  const std::string unseen = watches_.at(step).Unseen();
  if (!unseen.empty()) Fail(step, "nothing was checked: " + unseen + " did not exist at any time");
  watches_.erase(step);
  forbidden_.erase(step);
}

void ScenarioConditions::Conclude(const CheckedRun& run) {
  while (!forbidden_.empty()) {
    const auto [step, forbidden] = *forbidden_.begin();
    if (forbidden.until.has_value() && run.now() < *forbidden.until && !run.settled()) {
      Fail(step, "the run ended before its \"for\" was over");
    } else if (!forbidden.until.has_value() && run.steps() == forbidden.steps_before) {
      Fail(
          step,
          R"(nothing was checked: no node took a step after this "never"; add "for", or put it earlier)");
    }
    EndForbidden(step);
  }
}

void ScenarioConditions::Fail(std::size_t step, std::string why) {
  if (!failure_.has_value()) failure_ = Failure{step, std::move(why)};
}

}  // namespace stampede::internal
