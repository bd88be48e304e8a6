// Decides when shrinking has used up its limits.
#ifndef STAMPEDE_REPLAY_SHRINK_BUDGET_H_
#define STAMPEDE_REPLAY_SHRINK_BUDGET_H_

#include <chrono>
#include <cstdint>
#include <functional>

#include "stampede/replay/shrink/shrink.h"

namespace stampede::internal {

struct ShrinkPlan;

class ShrinkBudget {
 public:
  // REQUIRES: `limits` outlive this.
  ShrinkBudget(const ShrinkLimits& limits, const ShrinkPlan& plan, std::size_t steps_before);

  // The same limits for a child process, which counts its runs from 0.
  ShrinkBudget InChild() const;

  // The runs end their process or never end, so a limit of runs alone might mean hours.
  void NoteDearRuns() { counts_events_ = !limits_.time.has_value(); }
  // Counts a run that a child has made. Those of this thread count by themselves.
  void NoteRunInChild(const RunOutcome& outcome);
  // Counts the work of a scenario's steps, and reports progress. Call it after its run.
  void NoteScenario(const scenario::Scenario& scenario);
  // Sets the number of actions that progress reports show.
  void NoteShortest(std::size_t actions) { fewest_steps_ = actions; }
  // Makes runs that do not count towards the limit of events. Returns their events.
  std::uint64_t WithoutCounting(const std::function<void()>& make_runs);

  void NoteProgress();
  // A candidate with fewer actions has failed alike.
  void NoteRemoval();

  // The events of all runs so far, and what each start costs in events.
  std::uint64_t Spent();
  // What shrinking gets if the user sets no limit.
  std::uint64_t usual_events() const { return usual_events_; }
  std::chrono::duration<double> elapsed() const { return Clock::now() - start_; }

  std::size_t actions_before() const { return steps_before_; }

  bool IsInterrupted() const;
  // Whether no further pass may begin.
  bool IsStopped();
  // Whether the current pass has used its `share` of the limits. Call it before every run.
  bool IsOver();
  // Like IsOver(), but for ShareAtLeast() alone, and without the user's limit of runs.
  bool HasUsedExtension() { return IsStopped() || (counts_events_ && Spent() >= extended_to_); }
  // Whether an eighth of the usual events has passed since NoteProgress(), and a run for each of
  // so many actions.
  bool IsStalled(std::size_t actions = 0);

  // Lets the current pass use at most this further fraction of the limits.
  void ShareAtMost(double fraction);
  // These two extend the limit of events for the current pass, up to kCeiling times the usual
  // events. They extend no limit that the user has set.
  // It gets at least this further fraction of the usual events.
  void ShareAtLeast(double fraction);
  // It goes on while it keeps removing actions.
  void GrowWithSuccess();
  void BeginPass(double its_share);

  static constexpr std::uint64_t kCeiling = 4;

  double share = 1;  // the fraction of the limits usable by the end of the current pass
  std::uint64_t runs = 0;
  bool cut_short = false;  // see ShrinkReport

 private:
  using Clock = std::chrono::steady_clock;

  std::uint64_t EventsOfThread() const;

  const ShrinkLimits& limits_;
  const Clock::time_point start_ = Clock::now();
  std::uint64_t usual_events_;
  std::uint64_t events_of_start_;
  std::uint64_t events_of_child_;
  bool counts_events_;
  std::uint64_t seen_events_;  // of this thread
  std::size_t steps_before_;
  std::size_t fewest_steps_;
  std::uint64_t events_ = 0;
  std::uint64_t spent_at_progress_ = 0;
  std::uint64_t runs_at_progress_ = 0;
  std::uint64_t tried_ = 0;
  std::uint64_t extended_to_ = 0;  // in events
  bool grows_ = false;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_BUDGET_H_
