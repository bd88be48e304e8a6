// ScenarioDriver executes the steps of a scenario in a run.
#ifndef STAMPEDE_SCENARIOS_SCENARIO_DRIVER_H_
#define STAMPEDE_SCENARIOS_SCENARIO_DRIVER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "stampede/scenarios/internal/byzantine_effects.h"
#include "stampede/scenarios/internal/roles.h"
#include "stampede/scenarios/internal/scenario_adversary.h"
#include "stampede/scenarios/internal/scenario_conditions.h"
#include "stampede/scenarios/internal/step_effects.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// The run settings that the scenario specifies.
RunSettings SettingsOf(const scenario::Scenario& scenario);

// The adversary for a ScenarioDriver. It applies the scenario's decisions and leaves the rest to
// `beneath`, the swarm of the scenario's random faults.
std::unique_ptr<Adversary> AdversaryOf(const scenario::Scenario& scenario, AnyAdversary beneath);

// Whether no fault can begin after this step.
bool HealsPermanently(const scenario::Step& step);

// By message type: whether the scenario names it, in a step or in Flexible::holds.
std::vector<bool> ScheduledTypes(const scenario::Scenario& scenario, const Vocabulary& vocabulary);

// Executes the in-order steps in sequence, and the other steps when their triggers fire. REQUIRES:
// the run uses SettingsOf() and AdversaryOf() of the same scenario.
//
// With `tolerant`, the driver skips checks and steps with nothing to act on, and at the end
// heals the run and waits until it settles.
class ScenarioDriver final : public RunDriver {
 public:
  ScenarioDriver(std::shared_ptr<const scenario::Scenario> scenario, const Vocabulary& vocabulary,
                 bool tolerant);

  std::unique_ptr<RunDriver> Clone() const override {
    return std::make_unique<ScenarioDriver>(*this);
  }
  DriverAct Next(CheckedRun& run) override;
  void AfterStep(CheckedRun& run) override;
  bool in_charge() const override { return true; }

  // Makes Result() list the ineffective steps. REQUIRES: the run has taken no step.
  void FindIneffectiveSteps() {
    effects_.Start(*scenario_);
    byzantine_effects_.emplace();
  }

  // The result of the scenario, after the run has ended with `outcome`.
  ScenarioResult Result(const RunOutcome& outcome, CheckedRun& run);

 private:
  struct Due {  // a step, or the end of a fault
    std::size_t step = ScenarioResult::kNoStep;
    std::uint64_t fault = 0;
  };
  struct Rule {  // about messages that are yet to be sent
    StepItem item;
    std::optional<Time> until;
    bool applies_from_start = false;
    std::optional<MessagePattern> duplicates = {};
  };

  static ScenarioAdversary& AdversaryOf(CheckedRun& run);

  void Arrange(CheckedRun& run);
  void NoteTriggeredInvocations();
  void ArmNamed(const scenario::OnMessages& on, std::size_t index, CheckedRun& run);
  bool AddRule(const scenario::OnMessages& on, std::size_t message, bool every, std::size_t index,
               CheckedRun& run);
  void CutWhatIsInFlight(const scenario::Inject& action, std::size_t index, CheckedRun& run);
  bool DoDue(CheckedRun& run);
  enum class Progress { kDone, kWaits, kStuck };
  Progress RunNextStep(CheckedRun& run);
  bool IsWaitOver(std::size_t index, bool begins, CheckedRun& run);
  bool IsSettled(bool begins, CheckedRun& run);
  bool CrashesNext() const;
  void DrainDisks(CheckedRun& run) const;
  void Wait(CheckedRun& run);
  void NoticeStep(CheckedRun& run);
  bool HasFailed();
  bool BeginsExam(CheckedRun& run);
  DriverAct Linger(CheckedRun& run);
  void RequireChecks();
  void ListSteps(bool went_well, CheckedRun& run);
  void ListIneffectiveSteps(bool went_well, CheckedRun& run);
  bool AnswersFit(CheckedRun& run);
  void Finished(std::size_t index, CheckedRun& run);
  void Schedule(std::size_t index, Duration plus, CheckedRun& run) {
    due_.emplace(std::pair(run.now() + plus, sequence_++), Due{index, 0});
  }

  // Gives the roles of the step to replicas. Returns false, with the reason in why_, if nobody has
  // one.
  bool Cast(std::size_t index, const CheckedRun& run);
  const scenario::Action& ActionOf(std::size_t index) const;
  bool Perform(std::size_t index, CheckedRun& run);

  // Perform the action of step `index`. On failure they return false, with the reason in why_.
  bool Perform(const scenario::Invoke& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Fire& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::OnMessages& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Inject& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Crash& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Entropy& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Restart& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Sync& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Clock& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Hold& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Automatic& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Upgrade& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Resume& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Heal& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::EndRule& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Check& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::CheckThat& action, std::size_t index, CheckedRun& run);
  bool Perform(const scenario::Never& action, std::size_t index, CheckedRun& run);
  // These three actions only wait. IsWaitOver() handles them in order, so they come here only with
  // a trigger. A wait of no time only gives the trigger a name.
  bool Perform(const scenario::Run& wait, std::size_t, CheckedRun&) {
    return wait.span == Duration() || RefuseTriggeredWait();
  }
  bool Perform(const scenario::Until&, std::size_t, CheckedRun&) { return RefuseTriggeredWait(); }
  bool Perform(const scenario::Settle&, std::size_t, CheckedRun&) { return RefuseTriggeredWait(); }
  bool RefuseTriggeredWait();
  // False after healing, with the reason in why_: the World no longer asks its adversary.
  bool AcceptsFaults(const CheckedRun& run);

  bool ActOn(const scenario::OnMessages& action, std::size_t message, std::size_t index,
             CheckedRun& run);
  // Applies the adversary's active faults to the run now, plus `instant` once if it is not null.
  void ApplyFaults(const TimedFault* instant, CheckedRun& run);
  static std::vector<MessageName> InFlight(const MessagePattern& pattern, bool held_only,
                                           const CheckedRun& run);
  // The messages in flight that this message of the step stands for.
  std::vector<MessageName> Candidates(const scenario::OnMessages& action, std::size_t message,
                                      CheckedRun& run);

  // The end of faults: see ending_faults.cc.
  bool IsActive(std::size_t rule, CheckedRun& run) const;
  // These two return whether they ended anything.
  bool EndRules(absl::FunctionRef<bool(const Rule&)> matches, CheckedRun& run);
  bool HealEverything(bool is_permanent, CheckedRun& run);
  bool HoldsTimersOrSyncs() const;
  void MakeTimersAndSyncsAutomatic(CheckedRun& run);
  void AwaitEndOf(std::size_t index, std::optional<Duration> span, const CheckedRun& run);
  bool IsInForce(std::size_t index, CheckedRun& run) const;
  // Whether `settle` or the end of the file must wait for a step whose time is known, or for the
  // end of a `for`, or for a message that a step has postponed. If so, sets deadline_.
  bool WaitsForTimeline(CheckedRun& run);
  // The same for the responses to operations that no wait has followed.
  bool WaitsForResponses(const CheckedRun& run);
  void NotePostponedMessages(CheckedRun& run);
  // A duplicate has an effect when it arrives.
  void NoteDuplicate(CheckedRun& run);

  // After the last step: see scenario_ending.cc.
  // Whether the file itself asks for healing after its last step.
  bool SettlesAtEnd(const CheckedRun& run) const {
    return tolerant_ || run.settings().demand_progress || has_exam_;
  }
  bool WaitsForRandomFaults(const CheckedRun& run);
  std::string WhatIsOpen(const CheckedRun& run) const;
  // Whether the client has given up its last operation, and would not ask again by itself.
  bool NeedsRetry(std::uint16_t client, const CheckedRun& run) const;
  void RetryLastOperations(CheckedRun& run);
  void RemarkOnAbandonedOperations(const CheckedRun& run);
  bool BeginsEnding(CheckedRun& run);
  DriverAct ContinueEnding(CheckedRun& run);

  // Flexible replay: see flexible_replay.cc.
  bool skips() const { return tolerant_ || scenario_->flexible.has_value(); }
  bool adapts() const { return scenario_->flexible.has_value() && scenario_->manual_delivery; }
  // Whether the scenario's variation makes this choice at the current action.
  bool Varies(std::string_view choice) const;
  // Deliver messages of types that the scenario does not name, first between the ends of the link.
  bool FlowOne(const MessagePattern& near, CheckedRun& run) const;
  void FlowAll(const MessagePattern& link, CheckedRun& run) const;
  // Lets other things happen until an action, which waits for the sender of `wanted`, is possible.
  bool Unblock(const MessagePattern& wanted, absl::FunctionRef<bool()> is_possible,
               CheckedRun& run);
  bool Nudge(const MessagePattern& wanted, std::uint64_t attempt, CheckedRun& run) const;
  // After a step has fired a timer.
  void FireMore(const FireTimer& fire, CheckedRun& run) const;
  // Delivers the message on an ordered link, after those that are ahead of it.
  bool DeliverBehindOthers(const MessageName& name, CheckedRun& run) const;
  bool CrashesNow() const;
  void CountAction(bool did);

  std::shared_ptr<const scenario::Scenario> scenario_;
  Vocabulary vocabulary_;
  bool tolerant_ = false;

  std::vector<bool> scheduled_types_;
  std::map<NodeId, FireTimer> last_fired_;
  std::uint64_t actions_ = 0;             // done or skipped so far
  std::set<std::size_t> partly_skipped_;  // steps

  bool arranged_ = false;
  std::string why_;
  ScenarioResult result_;
  std::vector<bool> done_;             // by step
  std::vector<std::size_t> in_order_;  // steps that are run in order
  std::size_t next_in_order_ = 0;
  bool waiting_ = false;  // the current in-order step is a wait that has begun
  Time deadline_;         // of that wait
  std::multimap<std::pair<Time, std::uint64_t>, Due> due_;
  std::uint64_t sequence_ = 0;
  std::multimap<std::uint64_t, std::size_t> after_input_;
  std::multimap<std::string, std::size_t> after_step_;
  internal::ScenarioConditions conditions_;
  std::map<std::size_t, Rule> rules_;  // by their numbers in the adversary
  // Steps that were done, but have had no effect so far: they wait for a message or an input.
  std::set<std::size_t> armed_;
  std::multimap<std::uint64_t, std::size_t> crashes_in_;  // by input: the steps that plan a crash
  // Invoke steps that wait for their triggers, each with the number of in-order steps that must be
  // done before it can come.
  std::map<std::size_t, std::size_t> triggered_invocations_;
  Time settling_since_;
  bool has_exam_ = false;
  bool has_tried_exam_ = false;
  std::uint64_t seen_steps_ = 0;
  std::map<std::uint16_t, std::uint64_t> asked_;  // operations given so far, by client
  // Steps whose operation must be answered, by client and number of the operation.
  std::map<std::pair<std::uint16_t, std::uint64_t>, std::size_t> unanswered_;
  std::size_t seen_events_ = 0;  // of the clients' history
  internal::RoleCast cast_;
  std::map<std::size_t, scenario::Action> cast_actions_;  // by step
  std::map<std::uint64_t, std::size_t> spared_;  // by message in flight: the step that cut its link
  std::map<std::size_t, Time> span_ends_;        // by step: when its `for` is over
  std::set<std::size_t> triggered_;              // steps that a trigger has started
  std::optional<Time> latest_triggered_;         // when the last of them was added
  std::map<std::size_t, Duration>
      postponing_;       // unused rules that delay or duplicate, and by how much
  Time arrivals_until_;  // postponed and released messages are on their way until then
  Time responses_until_;
  std::set<NodeId> held_syncs_;
  std::map<NodeId, std::uint32_t> versions_;  // of the nodes that a step has upgraded
  bool holds_copies_ = false;
  bool is_automatic_ = false;
  bool has_healed_all_ = false;
  bool has_healed_permanently_ = false;  // by a step `heal`
  Time latest_step_at_;
  std::set<std::uint16_t> may_retry_;  // clients whose last operation the ending has not retried
  std::set<std::pair<std::uint16_t, std::uint64_t>> invoked_after_healing_;  // clients and numbers
  bool is_ending_ = false;
  internal::StepEffects effects_;
  std::optional<internal::ByzantineEffects> byzantine_effects_;
};

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_SCENARIO_DRIVER_H_
