// A run that plays a scenario, and then goes on as a run of a hunt does.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_CONTINUATION_H_
#define STAMPEDE_SCENARIOS_INTERNAL_CONTINUATION_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "stampede/scenarios/internal/scenario_adversary.h"
#include "stampede/scenarios/scenario_driver.h"
#include "stampede/sim/adversaries/wrapping_adversary.h"

namespace stampede::internal {

// The part of the scenario that a hunt can go on from: all before it heals. It expects nothing.
scenario::Scenario BeforeHealing(scenario::Scenario scenario);

// Leaves all decisions to the scenario, and from TakeOver() on to a strategy. The strategy counts
// windows and steps from there.
class ContinuedAdversary final : public WrappingAdversary {
 public:
  // With `keeps_faults`, the scenario's faults of nodes and links stay for a drawn time.
  ContinuedAdversary(bool hold_all, std::unique_ptr<SeededAdversary> strategy, bool keeps_faults)
      : of_scenario_({}, hold_all), keeps_faults_(keeps_faults) {
    SetInner(std::move(strategy));
  }
  // A copy would lack the strategy until that has begun.
  std::unique_ptr<Adversary> Clone() const override { return nullptr; }

  ScenarioAdversary& of_scenario() { return of_scenario_; }
  void TakeOver(CheckedRun& run);
  // Whether the strategy has had its steps.
  bool IsOver(const CheckedRun& run) const {
    return run.steps() - first_->step >= shape().fault_events;
  }

  void Start(std::uint64_t seed, const SwarmShape& shape) override;
  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  bool NextCrash(const WindowStart& start, CrashPoint& crash) override;
  bool CrashAtRoleChange(const ReleasePoint& point, std::uint64_t node_step,
                         CrashPoint& crash) override;
  bool Releases(const MessageName& message, const ReleasePoint& point) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  std::uint64_t Entropy(std::uint64_t input, std::uint64_t drawn) override;
  void Direct(CheckedRun& run) override;
  std::optional<Horizon> HorizonOf(const AnyWorld& world) const override;

 private:
  WindowStart Shifted(WindowStart start) const;
  ReleasePoint Shifted(ReleasePoint point) const;
  void FollowStrategy();

  ScenarioAdversary of_scenario_;
  bool keeps_faults_;
  std::uint64_t seed_ = 0;
  std::optional<WindowStart> first_;  // when the strategy began
  std::uint64_t kept_windows_ = 0;
};

// REQUIRES: the run's adversary is a ContinuedAdversary, and the scenario does not heal.
class ContinuingDriver final : public RunDriver {
 public:
  explicit ContinuingDriver(ScenarioDriver scenario) : scenario_(std::move(scenario)) {}
  std::unique_ptr<RunDriver> Clone() const override {
    return std::make_unique<ContinuingDriver>(*this);
  }
  DriverAct Next(CheckedRun& run) override;
  void AfterStep(CheckedRun& run) override {
    if (plays_) scenario_.AfterStep(run);
  }

 private:
  ScenarioDriver scenario_;
  bool plays_ = true;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_CONTINUATION_H_
