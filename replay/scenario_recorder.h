// Records a run as a scenario: every fault, command and operation becomes a scenario step. Running
// that scenario repeats the run step by step.
#ifndef STAMPEDE_REPLAY_SCENARIO_RECORDER_H_
#define STAMPEDE_REPLAY_SCENARIO_RECORDER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/contract/network.h"
#include "stampede/replay/driver/run_spec.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/faults/fault_spans.h"

namespace stampede {

class ScenarioRecorder final : public RunObserver {
 public:
  // `protocol` is the protocol's name, `usual_config` its default configuration as JSON, and
  // `network` the kind of network that it assumes.
  ScenarioRecorder(const RunSpec& spec, std::string_view protocol, std::string usual_config,
                   Network network, bool has_object_store = false);

  void OnStep(const StepView& step) override;
  void OnSent(const MessageName& name, const MessageFault& fault, Time) override;
  void OnReleased(const MessageName& name, const ReleasePoint& point) override;
  void OnWindow(std::uint64_t window, const FaultState& faults) override;
  void OnCrash(const CrashPoint& crash) override { crash_ = crash; }
  void OnHeal(const FaultState& lasting) override;
  void OnCommand(const Command& command, Time now) override;

  // Returns the scenario, which expects `outcome`.
  scenario::Scenario Finish(const RunOutcome& outcome);

 private:
  // A fault that a command began right after a step. Other faults begin at the start of a window.
  struct BegunBehind {
    TimedFault fault;
    Time since;
    std::uint64_t input = 0;   // the input of that step
    std::size_t sequence = 0;  // its order among the actions of that time
  };

  // An operation that is queued for a client but has not begun. `since` is the earliest time at
  // which it can have reached the client.
  struct Waiting {
    NodeId client;
    std::string operation;
    Time since;
    std::optional<NodeId> to;
  };

  template <class Trigger>
  void AddAs(std::size_t sequence, Time when, const Trigger& trigger, scenario::Action action) {
    scenario::Step step;
    step.trigger.emplace<Trigger>(trigger);
    step.action = std::move(action);
    steps_.emplace_back(std::pair(when, sequence), std::move(step));
  }
  template <class Trigger>
  void Add(Time when, const Trigger& trigger, scenario::Action action) {
    AddAs(sequence_++, when, trigger, std::move(action));
  }
  // Adds an action after the step with the input `behind`; if 0, before all steps at `when`.
  void AddBehindAs(std::size_t sequence, Time when, std::uint64_t behind, scenario::Action action) {
    if (behind != 0) {
      AddAs(sequence, when, scenario::AfterInput{behind, {}}, std::move(action));
    } else {
      AddAs(sequence, when, scenario::AtTime{when}, std::move(action));
    }
  }
  void AddBehind(Time when, std::uint64_t behind, scenario::Action action) {
    AddBehindAs(sequence_++, when, behind, std::move(action));
  }
  void OnMessage(scenario::OnMessages::Verb verb, const MessageName& name, Duration by) {
    Add(now_, scenario::InOrder{}, scenario::OnMessages{verb, {PatternOf(name)}, {}, by});
  }
  // `behind` is the input of the step after which the faults change; 0 at the start of a window.
  void NoteFaults(Time at, const FaultState& faults, std::uint64_t behind);
  // `by_step`: a step of their own ends them, which comes before later steps of that time.
  void EndFaults(const std::vector<FaultSpans::Span>& ended, std::optional<Time> at,
                 std::uint64_t behind, bool by_step = false);
  const BegunBehind* BehindOf(const FaultSpans::Span& span) const;

  const RunSpec spec_;
  const std::string protocol_;
  const std::string usual_config_;
  const Network network_;
  const bool has_object_store_;
  Time now_;
  std::uint64_t last_input_ = 0;
  Time heal_command_at_;
  std::optional<Time> healed_at_;
  bool is_examined_ = false;  // a scenario makes the operations of the exam by itself
  CrashPoint crash_;          // the latest crash in a step
  FaultSpans holding_;
  std::vector<BegunBehind> begun_behind_;
  std::vector<Waiting> waiting_;
  struct Latest {
    std::string operation;
    bool is_given_up = false;  // after healing
  };
  std::map<NodeId, Latest> latest_;  // by client, until it begins an operation after healing
  std::size_t sequence_ = 0;
  std::size_t named_faults_ = 0;
  std::vector<std::pair<std::pair<Time, std::size_t>, scenario::Step>> steps_;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SCENARIO_RECORDER_H_
