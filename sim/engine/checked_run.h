// One run from start to end: the World, the checks after every step, and whoever drives and
// observes it. It is compiled once. sim/run.h adds the types of one protocol.
#ifndef STAMPEDE_SIM_ENGINE_CHECKED_RUN_H_
#define STAMPEDE_SIM_ENGINE_CHECKED_RUN_H_

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/sim/engine/any_checks.h"
#include "stampede/sim/engine/any_values.h"
#include "stampede/sim/engine/any_world.h"
#include "stampede/sim/engine/storm_watch.h"
#include "stampede/sim/post_recovery/idle_check.h"
#include "stampede/sim/post_recovery/post_recovery_check.h"
#include "stampede/sim/run_driver.h"
#include "stampede/sim/run_outcome.h"
#include "stampede/sim/step_view.h"

namespace stampede {

// One object serves many runs in sequence, and reuses its memory.
class CheckedRun {
 public:
  // A run goes through these in order, and may skip any. The first violation ends it, and so does a
  // driver that is done.
  enum class Phase : std::uint8_t {
    kFaults,        // for RunSettings::fault_events steps, or until the adversary or driver heals
    kIdle,          // sim/post_recovery/idle_check.h
    kRecovery,      // until the liveness checks are settled
    kPostRecovery,  // sim/post_recovery/post_recovery_check.h
    kEnded
  };
  using CopyNodes = std::unique_ptr<AnyNodes> (*)(const AnyNodes&);

  // Without `values`, the run can have no observer and no operations in JSON. Without `copy_nodes`,
  // Fork() returns null.
  CheckedRun(std::unique_ptr<AnyWorld> world, std::unique_ptr<AnyChecks> checks,
             std::shared_ptr<const internal::AnyValues> values = nullptr,
             CopyNodes copy_nodes = nullptr);
  CheckedRun(const CheckedRun&) = delete;
  CheckedRun& operator=(const CheckedRun&) = delete;
  virtual ~CheckedRun();

  // Set these before Start().
  AnyAdversary& adversary() { return world_->adversary(); }
  void SetDriver(std::unique_ptr<RunDriver> driver) { driver_ = std::move(driver); }
  // Null removes the observer. It must outlive the run or be replaced first. It may also be set
  // between two steps.
  void Observe(RunObserver* observer);
  // REQUIRES: `options` are valid RunOptions of the protocol, for a cluster of `size`.
  void Start(const RunSettings& options, const NodeSlots& size, std::uint64_t seed);

  // Executes the rest of the run.
  RunOutcome Finish();
  // Advances the run until a node has taken a step. Returns false if the run has ended.
  bool Step();
  // Ends the run as interrupted, after the current step.
  void Interrupt() {
    if (!ended()) outcome_.ending = Ending::kInterrupted;
  }

  // A copy, which continues like this run on the same thread, but has no observer.
  std::unique_ptr<CheckedRun> Fork() const;
  bool can_fork() const { return copy_nodes_ != nullptr; }
  // Makes a fork the thread's next run, that of `seed`.
  void GoOnAs(std::uint64_t seed);

  // For drivers and adversaries: like the functions of the World, but each step is checked.
  bool Do(const Command& command);
  bool AdvanceBefore(Time end) { return Advance(end, 0); }
  // Like AdvanceBefore(). If `end` is unlimited and no event is left, the run heals, or ends if it
  // has already healed.
  void Wait(Time end);
  // Advances time until no disk is syncing. REQUIRES: timers are manual, and all messages are held.
  void DrainDisks();
  // Heals the run, after its idle check if it has one.
  void EndFaults();

  Phase phase() const;
  bool ended() const { return outcome_.ending != Ending::kNone; }
  // Whether neither a check nor a replica's restart is still awaited.
  bool settled() const { return HasRecovered() && !WaitsOnlyForRestart(); }
  // The outcome so far.
  RunOutcome outcome() const;

  AnyWorld& world() { return *world_; }
  const AnyWorld& world() const { return *world_; }
  AnyChecks& checks() { return *checks_; }
  const AnyChecks& checks() const { return *checks_; }
  const internal::AnyValues& values() const { return *values_; }
  const PostRecoveryCheck& exam() const { return post_recovery_; }
  RunDriver* driver() { return driver_.get(); }  // null if the run has none

  // What drivers most often ask of the World.
  Time now() const { return world_->now(); }
  std::uint64_t steps() const { return world_->steps(); }
  bool healed() const { return world_->healed(); }
  const NodeSlots& slots() const { return world_->slots(); }
  const RunSettings& settings() const { return world_->settings(); }
  const ClusterLayout& layout() const { return world_->nodes().layout(); }
  std::span<const ReplicaSummary> summaries() const { return world_->summaries(); }
  bool IsUp(NodeId node) const { return world_->IsUp(node); }

 protected:
  // A fork of `other`, with copies of its World and its checks.
  CheckedRun(const CheckedRun& other, std::unique_ptr<AnyWorld> world,
             std::unique_ptr<AnyChecks> checks);
  bool Invoke(const InvokeOperation& command, absl::FunctionRef<void()> enqueue);

 private:
  void RunUntil(std::uint64_t step);
  bool Advance(Time end, std::uint64_t until);
  inline bool UpdatePhase();
  inline bool ControllerActs();
  std::uint64_t NextBoundary() const;
  void OnNoEvents();

  inline void Check();
  void CheckClosely(bool holds);
  void CheckThatItEnds();
  void CheckThatTimePasses();
  void ShowStep();

  bool HasRecovered() const { return checks_->settled() && !post_recovery_.is_under_way(); }
  bool WaitsOnlyForRestart() const;
  bool IsDriverInCharge() const { return driver_ != nullptr && driver_->in_charge(); }
  bool MayStartActions() const;
  bool IsIdleCheckDue() const;
  std::uint64_t LastStep() const;
  void EndFaultsUnrecorded();
  bool BeginPostRecovery();
  void AdvancePostRecovery(bool is_quiet);

  internal::GuaranteeUse UseOfGuarantees() const;
  void Violate(Violation violation);
  void ViolateNow(std::string_view invariant, std::string summary,
                  std::vector<std::string> details);
  void EndAsDone() { EndWith(checks_->halted() ? Ending::kHalted : Ending::kDone); }
  void EndWith(Ending ending);

  const std::shared_ptr<const internal::AnyValues> values_;
  const CopyNodes copy_nodes_;
  const std::unique_ptr<AnyWorld> world_;
  const std::unique_ptr<AnyChecks> checks_;
  std::unique_ptr<RunDriver> driver_;

  RunOutcome outcome_;
  internal::IdleCheck idle_;
  PostRecoveryCheck post_recovery_;
  // For runs that never end.
  internal::StormWatch storm_;
  Time latest_;
  std::uint64_t latest_step_ = 0;  // the step at which the time `latest_` was first seen
  std::uint64_t next_look_ = 0;    // the next step at which CheckThatItEnds() runs

  RunObserver* observer_ = nullptr;
  // The storage of a StepView.
  std::vector<EffectView> effects_;
  std::vector<std::uint8_t> marks_;
  std::vector<std::string> log_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_CHECKED_RUN_H_
