#include "stampede/replay/shrink/budget.h"

#include <algorithm>
#include <utility>

#include "stampede/core/process/run_position.h"
#include "stampede/replay/shrink/plans.h"

namespace stampede::internal {

ShrinkBudget::ShrinkBudget(const ShrinkLimits& limits, const ShrinkPlan& plan,
                           std::size_t steps_before)
    : limits_(limits),
      usual_events_(plan.events),
      events_of_start_(plan.events_of_start),
      events_of_child_(plan.events_of_child),
      counts_events_(!limits.time.has_value() && limits.runs == ShrinkLimits().runs),
      seen_events_(EventsOfThread()),
      steps_before_(steps_before),
      fewest_steps_(steps_before) {
  if (limits_.progress) limits_.progress(steps_before_, {0, steps_before_});
}

ShrinkBudget ShrinkBudget::InChild() const {
  ShrinkBudget own = *this;
  own.seen_events_ = EventsOfThread();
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

std::uint64_t ShrinkBudget::EventsOfThread() const {
  const RunPosition& position = CurrentRunPosition();
  return position.earlier_steps + position.step + position.runs * events_of_start_;
}

std::uint64_t ShrinkBudget::Spent() {
  const std::uint64_t all = std::max(seen_events_, EventsOfThread());
  return events_ += all - std::exchange(seen_events_, all);
}

bool ShrinkBudget::IsInterrupted() const {
  return ChildStop().load() || (limits_.stop != nullptr && limits_.stop->load());
}

bool ShrinkBudget::IsStopped() {
  const bool is_late = limits_.time.has_value() && elapsed() > *limits_.time;
  const bool is_stopped = is_late || IsInterrupted();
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

void ShrinkBudget::BeginPass(double its_share) {
  share = its_share;
  extended_to_ = 0;
  grows_ = false;
}

void ShrinkBudget::ShareAtLeast(double fraction) {
  const auto events = static_cast<std::uint64_t>(fraction * static_cast<double>(usual_events_));
  extended_to_ = std::min(Spent() + events, kCeiling * usual_events_);
}

void ShrinkBudget::GrowWithSuccess() {
  grows_ = true;
  NoteRemoval();
}

// Half of the usual events are left for the passes that only finish the result.
void ShrinkBudget::NoteRemoval() {
  if (!grows_) return;
  const std::uint64_t most = kCeiling * usual_events_ - usual_events_ / 2;
  extended_to_ = std::max(extended_to_, std::min(Spent() + usual_events_ / 8, most));
}

void ShrinkBudget::NoteProgress() {
  spent_at_progress_ = Spent();
  runs_at_progress_ = runs;
}

bool ShrinkBudget::IsStalled(std::size_t actions) {
  return counts_events_ && Spent() - spent_at_progress_ > usual_events_ / 8 &&
         runs - runs_at_progress_ >= actions;
}

bool ShrinkBudget::IsOver() {
  if (IsStopped() || (limits_.time.has_value() && elapsed() > share * *limits_.time))
    return cut_short = true;
  const auto exceeds = [this](std::uint64_t used, std::uint64_t most) {
    return static_cast<double>(used) > share * static_cast<double>(most);
  };
  const std::uint64_t spent = Spent();
  return exceeds(++tried_, limits_.runs) ||
         (counts_events_ && exceeds(spent, usual_events_) && spent >= extended_to_);
}

}  // namespace stampede::internal
