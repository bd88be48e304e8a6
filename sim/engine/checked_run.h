// One run from start to end, with any driver: faults, healing and recovery, and the checks after
// every step. It is compiled once. sim/run.h adds the types of one protocol.
#ifndef STAMPEDE_SIM_ENGINE_CHECKED_RUN_H_
#define STAMPEDE_SIM_ENGINE_CHECKED_RUN_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/sim/engine/any_checks.h"
#include "stampede/sim/engine/any_world.h"
#include "stampede/sim/engine/storm_watch.h"
#include "stampede/sim/post_recovery/idle_check.h"
#include "stampede/sim/post_recovery/post_recovery_check.h"
#include "stampede/sim/run_control.h"
#include "stampede/sim/run_outcome.h"

namespace stampede {

// A run has faults for settings.fault_events steps and then heals. It ends when its checks are
// settled after its exam, when its calm_events are over, when the driver is done, or at the first
// violation. A derived class owns the World and the checks.
class CheckedRun {
 public:
  virtual ~CheckedRun() = default;

  // Set these before Start().
  AnyAdversary& adversary() { return world_->adversary(); }
  AnyRunDriver& driver() { return driver_; }

  // REQUIRES: `options` are valid RunOptions of the protocol, for a cluster of `size`.
  void Start(const RunSettings& options, const NodeSlots& size, std::uint64_t seed);

  // Makes a fork the thread's next run, that of `seed`.
  void GoOnAs(std::uint64_t seed);

  // Advances the run until a node has taken a step. The observer sees the step after the checks.
  // Returns false if the run has ended.
  bool Step();
  // Executes the rest of the run.
  RunOutcome Finish();
  // Ends the run as interrupted, after the current step.
  void Interrupt() {
    if (!ended()) outcome_.ending = Ending::kInterrupted;
  }

  bool ended() const { return outcome_.ending != Ending::kNone; }
  // Whether the checks wait for nothing, and no exam is under way.
  bool settled() const { return checks_->settled() && !post_recovery_.is_under_way(); }
  const PostRecoveryCheck& exam() const { return post_recovery_; }
  // The outcome so far.
  RunOutcome outcome() const;
  AnyWorld& any_world() { return *world_; }
  const AnyWorld& any_world() const { return *world_; }
  AnyChecks& any_checks() { return *checks_; }
  const AnyChecks& any_checks() const { return *checks_; }

  // For drivers and manual stepping: like the functions of the World, but each step is checked.
  bool AdvanceBefore(Time end);
  bool Do(const Command& command);
  bool Invoke(const InvokeOperation& command, absl::FunctionRef<void()> enqueue);
  void DrainDisks();
  // For adversaries that are done. Heals the run, after its idle check if it has one.
  void EndFaults();
  // Advances the World by one step, or up to `end`. If `end` is unlimited and no event is left, the
  // run heals, or ends if it has already healed.
  void Wait(Time end);

 protected:
  CheckedRun() = default;
  CheckedRun(const CheckedRun&) = default;

  // Every constructor of a derived class calls this, also that of a copy.
  void Attach(AnyWorld& world, AnyChecks& checks) {
    world_ = &world;
    checks_ = &checks;
  }

 private:
  // Shows the current step to the World's observer. Called only if there is one.
  virtual void ShowStep() {}

  void GoOn(bool driven, std::uint64_t until);
  std::uint64_t LastStep() const;
  bool IsIdleCheckDue() const;
  void EndFaultsUnrecorded();
  void Hurry(std::uint64_t until);
  void Check();
  void CheckClosely(bool holds);
  void CheckThatItEnds();
  void CheckThatTimePasses();
  bool BeginItsExam();
  void Examine(bool is_quiet);
  void HealOrEnd();
  void AddNotesOnReports(bool is_complete, internal::RunNotes& notes) const;
  internal::GuaranteeUse UseOfGuarantees() const;
  void NoteGuarantees(Violation& violation);
  void SayWhatWaits(Violation& violation) const;
  void Violate(Violation violation);
  void ViolateNow(std::string_view invariant, std::string summary,
                  std::vector<std::string> details);
  void EndAsDone() { EndWith(checks_->halted() ? Ending::kHalted : Ending::kDone); }
  void EndWith(Ending ending);

  AnyWorld* world_ = nullptr;
  AnyChecks* checks_ = nullptr;
  AnyRunDriver driver_;
  RunOutcome outcome_;
  std::uint64_t fault_events_ = 0;
  std::uint64_t calm_events_ = 0;
  std::uint64_t most_steps_at_once_ = 0;
  Time latest_;
  std::uint64_t latest_step_ = 0;  // the step at which the time `latest_` was first seen
  std::uint64_t next_look_ = 0;    // the next step at which CheckThatItEnds() runs
  internal::StormWatch storm_;
  internal::IdleCheck idle_;
  PostRecoveryCheck post_recovery_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_CHECKED_RUN_H_
