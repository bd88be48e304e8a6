// Notes which faults of a scenario's run go beyond what its protocol promises to survive. Hunts
// spare such faults; a scenario does what it says.
#ifndef STAMPEDE_REPLAY_INTERNAL_PROMISE_WATCH_H_
#define STAMPEDE_REPLAY_INTERNAL_PROMISE_WATCH_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/sim/engine/any_options.h"

namespace stampede {
class AnyWorld;
}  // namespace stampede

namespace stampede::internal {

class PromiseWatch final : public WholeRunObserver {
 public:
  // `max_jump` narrows the protocol's bound on clock jumps. REQUIRES: `scenario` outlives this.
  explicit PromiseWatch(const scenario::Scenario& scenario, Duration max_jump = ClockBounds().jump)
      : scenario_(scenario), max_jump_(max_jump) {}

  // Whether a timer has fired earlier or later than a bounded clock allows.
  bool has_mistimed_timer() const;

  // A sentence on the faults that may explain why the run has failed; "" if there are none, or if
  // it has not failed. REQUIRES: the run has ended with `result`.
  std::string Explain(const ScenarioResult& result) const;

  void OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) override;
  void OnRun(const CheckedRun& run) override;
  void OnStep(const StepView& step) override;
  void OnWindow(std::uint64_t, const FaultState& faults) override { LookAt(faults); }
  void OnCrash(const CrashPoint& crash) override { LookAtCrash(crash.node, crash.loss); }
  void OnCommand(const Command& command, Time now) override;
  void OnEnd(const RunOutcome& outcome) override;

 private:
  using Allows = std::function<bool(const FaultBudget&)>;
  struct Excess {
    NodeId node;
    std::string what;
    Allows allows;  // may be empty
  };

  void LookAt(const FaultState& faults);
  void LookAtCrash(NodeId node, DiskLoss loss);
  void LookAtRestart(NodeId node, DiskLoss loss);
  void LookAtTimer(const FireTimer& fire);
  void LookAtLostReplicas();
  void LookAtProgress(const RunOutcome& outcome);
  // Notes the first fault of each `kind` that the node's budget does not allow.
  void Demand(const std::string& kind, NodeId node, const Allows& allows, const std::string& what);
  // Names an option under which the protocol survives it, if there is one.
  std::string OptionFor(const Excess& excess) const;
  ReplicaSet Unavailable() const;
  std::string AtNow() const;

  const scenario::Scenario& scenario_;
  const Duration max_jump_;
  const ProtocolDriver* protocol_ = nullptr;
  RunSpec spec_;
  std::unique_ptr<AnyOptions> options_;
  const CheckedRun* run_ = nullptr;
  const AnyWorld* world_ = nullptr;  // null if the run has none

  std::map<NodeId, DiskLoss> losses_;  // of the replicas that are down
  std::map<NodeId, int> restarts_;     // by commands
  ReplicaSet rotten_;
  std::vector<std::string> kinds_;
  std::vector<Excess> excesses_;
  std::vector<std::string> no_progress_;  // why none is promised at the end
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_INTERNAL_PROMISE_WATCH_H_
