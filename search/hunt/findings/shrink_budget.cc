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
      counts_events_(!limits.time.has_value() && limits.runs == ShrinkLimits().runs),
      seen_runs_(CurrentRunPosition().runs),
      steps_before_(steps_before),
      fewest_steps_(steps_before) {
  if (limits_.progress) limits_.progress(steps_before_, {0, steps_before_});
}

void ShrinkBudget::NoteScenario(const scenario::Scenario& scenario, bool has_failed) {
  events_ = Spent() + 2 * scenario.steps.size();
  ++runs;
  if (has_failed) fewest_steps_ = std::min(fewest_steps_, scenario.steps.size());
  if (limits_.progress) limits_.progress(steps_before_, {runs, fewest_steps_});
}

// A fork is dear, and a hang takes a part of the --step-timeout.
void ShrinkBudget::NoteRunInChild(const RunOutcome& outcome) {
  const bool hangs = outcome.violation.has_value() && outcome.violation->invariant == kHangName;
  events_ += outcome.steps + events_of_start_ + usual_events_ / (hangs ? 64 : 4'096);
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
