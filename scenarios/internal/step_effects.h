// Records what each step of a scenario has touched, and explains the steps that touched nothing.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_STEP_EFFECTS_H_
#define STAMPEDE_SCENARIOS_INTERNAL_STEP_EFFECTS_H_

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "stampede/core/process/fault_hits.h"
#include "stampede/scenarios/internal/scenario_adversary.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

// One fault for each node or link in the list of `fault`. A partition stays whole.
std::vector<TimedFault> SplitFault(const TimedFault& fault);

// Whether `faults` alone would have caused the hit.
bool CausesHit(const FaultState& faults, const FaultHit& hit);

// Does nothing until Start() is called, so that the runs of the shrinker do not pay for it.
class StepEffects final : public FaultHitListener {
 public:
  // While one exists, the hits of this thread are credited to the faults of `adversary`.
  class Listening {
   public:
    Listening(StepEffects& effects, const ScenarioAdversary& adversary);
    Listening(const Listening&) = delete;
    Listening& operator=(const Listening&) = delete;
    ~Listening() { fault_hit_listener = outer_; }

   private:
    FaultHitListener* const outer_ = fault_hit_listener;
  };

  void Start(const scenario::Scenario& scenario);
  bool is_on() const { return !steps_.empty(); }

  // The driver is about to perform a step, or to arm it.
  void OnBegin(std::size_t step, const CheckedRun& run);
  void OnPerformed(std::size_t step, const scenario::Action& action, const CheckedRun& run);
  void OnSkipped(std::size_t step, const std::string& why);
  void Touch(StepItem item);
  // Call these after each step of a node, and before faults end.
  void OnNodeStep(const CheckedRun& run);
  void OnTime(Time now);
  void OnHit(const FaultHit& hit) override;

  bool HasBegun(std::size_t step) const { return steps_[step].began.has_value(); }
  // The items of a step that have touched nothing. `action` is its action, with its roles cast.
  std::vector<IneffectiveStep> Explain(const scenario::Scenario& scenario, std::size_t step,
                                       const scenario::Action& action, const Vocabulary& vocabulary,
                                       const CheckedRun& run) const;

 private:
  struct ItemRecord {
    bool is_touched = false;
    Time active_until;  // of a fault
  };
  struct StepRecord {
    std::optional<Time> began;
    std::string why_skipped;
    std::vector<ItemRecord> items;
  };
  // A change of a node's clock or version, which the node sees in its next step.
  struct Unseen {
    StepItem item;
    NodeId node;
    Duration min_span = {};              // a drift has moved the clock once it has lasted this long
    std::optional<Time> timer_due = {};  // a slow clock may postpone that step beyond the run
  };

  void WatchClocks(std::size_t step, const TimedFault& fault);
  bool HasChangedNode(const Unseen& change) const;

  const ScenarioAdversary* adversary_ = nullptr;
  Time now_;
  std::vector<StepRecord> steps_;
  std::vector<Unseen> unseen_;
  std::map<NodeId, Time> first_timers_;  // as they were due when the latest step began
  std::map<NodeId, std::deque<std::size_t>> queued_invocations_;
  std::map<NodeId, std::size_t> sync_holders_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_STEP_EFFECTS_H_
