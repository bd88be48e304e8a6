// Decides when shrinking has used up its limits.
#ifndef STAMPEDE_HUNT_FINDINGS_SHRINK_BUDGET_H_
#define STAMPEDE_HUNT_FINDINGS_SHRINK_BUDGET_H_

#include <chrono>
#include <cstdint>

#include "stampede/hunt/findings/shrink_within.h"

namespace stampede::internal {

class ShrinkBudget {
 public:
  // REQUIRES: `limits` outlive this.
  ShrinkBudget(const ShrinkLimits& limits, const ProtocolDriver& protocol);

  // The runs end their process or never end, so a limit of runs alone might mean hours.
  void NoteDearRuns() { counts_events_ = !limits_.time.has_value(); }
  // Counts a run that a child has made. Those of this thread count by themselves.
  void NoteRunInChild(const RunOutcome& outcome);
  // Counts the work of a scenario's steps. Call it after its run.
  void NoteScenario(const scenario::Scenario& scenario) {
    events_ = Spent() + 2 * scenario.steps.size();
  }

  // The events of all runs so far, and what each start costs in events.
  std::uint64_t Spent();
  // What shrinking gets if the user sets no limit.
  std::uint64_t usual_events() const { return usual_events_; }
  std::chrono::duration<double> elapsed() const { return Clock::now() - start_; }

  // Whether no further phase may begin.
  bool IsStopped();
  // Whether the current phase has used its `share` of the limits. Call it before every run.
  bool IsOver();

  double share = 1;  // the fraction of the limits usable by the end of the current phase
  bool reached_limit = false;
  bool cut_short = false;  // see ShrinkReport

 private:
  using Clock = std::chrono::steady_clock;

  const ShrinkLimits& limits_;
  const Clock::time_point start_ = Clock::now();
  std::uint64_t usual_events_;
  std::uint64_t events_of_start_;
  bool counts_events_;
  std::uint64_t seen_runs_;
  std::uint64_t events_ = 0;
  std::uint64_t tried_ = 0;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FINDINGS_SHRINK_BUDGET_H_
