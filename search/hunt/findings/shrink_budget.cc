#include "stampede/hunt/findings/shrink_budget.h"

#include <algorithm>
#include <utility>

#include "stampede/core/run_position.h"
#include "stampede/hunt/findings/shrinker.h"

namespace stampede::internal {

ShrinkBudget::ShrinkBudget(const ShrinkLimits& limits, const ShrinkPlan& plan,
                           std::size_t steps_before)
    : limits_(limits),
      usual_events_(plan.events),
      events_of_start_(plan.events_of_start),
      events_of_child_(plan.events_of_child),
      counts_events_(!limits.time.has_value() && limits.runs == ShrinkLimits().runs),
      seen_runs_(CurrentRunPosition().runs),
      steps_before_(steps_before),
      fewest_steps_(steps_before) {
  if (limits_.progress) limits_.progress(steps_before_, {0, steps_before_});
}

ShrinkBudget ShrinkBudget::InChild() const {
  ShrinkBudget own = *this;
  own.seen_runs_ = CurrentRunPosition().runs;
  return own;
}

void ShrinkBudget::NoteScenario(const scenario::Scenario& scenario) {
  events_ = Spent() + 2 * scenario.steps.size();
  ++runs;
  if (limits_.progress) limits_.progress(steps_before_, {runs, fewest_steps_});
}

std::uint64_t ShrinkBudget::WithoutCounting(const std::function<void()>& make_runs) {
  const std::uint64_t before = Spent();
  make_runs();
  const std::uint64_t events = Spent() - before;
  events_ = before;
  return events;
}

// A hang takes a part of the --step-timeout.
void ShrinkBudget::NoteRunInChild(const RunOutcome& outcome) {
  const bool hangs = outcome.violation.has_value() && outcome.violation->invariant == kHangName;
  events_ += outcome.steps + events_of_start_ + (hangs ? usual_events_ / 64 : events_of_child_);
  NoteSearching();  // or the parent of this process would take it to hang
}

// Where several runs were made since the last call, the last one stands for all.
std::uint64_t ShrinkBudget::Spent() {
  const RunPosition& position = CurrentRunPosition();
  const std::uint64_t made = position.runs;
  events_ += (made - std::exchange(seen_runs_, made)) * (position.step + events_of_start_);
  return events_;
}

bool ShrinkBudget::IsStopped() {
  const bool is_late = limits_.time.has_value() && elapsed() > *limits_.time;
  const bool is_stopped =
      is_late || ChildStop().load() || (limits_.stop != nullptr && limits_.stop->load());
  cut_short |= is_stopped;
  return is_stopped;
}

void ShrinkBudget::ShareAtMost(double fraction) {
  double used =
      static_cast<double>(tried_) / static_cast<double>(std::max<std::uint64_t>(limits_.runs, 1));
  if (limits_.time.has_value()) used = std::max(used, elapsed() / *limits_.time);
  if (counts_events_)
    used = std::max(used, static_cast<double>(Spent()) / static_cast<double>(usual_events_));
  share = std::min(share, used + fraction);
}

bool ShrinkBudget::IsStalled() {
  return counts_events_ && Spent() - spent_at_progress_ > usual_events_ / 8;
}

bool ShrinkBudget::IsOver() {
  if (IsStopped() || (limits_.time.has_value() && elapsed() > share * *limits_.time))
    return cut_short = true;
  const auto exceeds = [this](std::uint64_t used, std::uint64_t most) {
    return static_cast<double>(used) > share * static_cast<double>(most);
  };
  const std::uint64_t spent = Spent();
  return exceeds(++tried_, limits_.runs) || (counts_events_ && exceeds(spent, usual_events_));
}

}  // namespace stampede::internal
