// Records a run in the forms that RunOutputs requests: trace, story and scenario.
#ifndef STAMPEDE_REPLAY_RUN_RECORDER_H_
#define STAMPEDE_REPLAY_RUN_RECORDER_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/scenario_recorder.h"
#include "stampede/replay/story_writer.h"
#include "stampede/replay/trace_writer.h"

namespace stampede {

// Forwards each event to the writers that `outputs` requests. The optional `also` is called after
// every step, and returns false to end the run.
class RunRecorder final : public RunObserver {
 public:
  using Also = std::function<bool(const StepView&)>;

  // REQUIRES: the arguments outlive this.
  RunRecorder(const ProtocolDriver& protocol, const RunSpec& spec, const RunOutputs& outputs,
              const TraceOrigin& origin, Also also = nullptr);

  // Sets the run that `also` and `until_step` may interrupt. REQUIRES: called once the run has
  // begun.
  void Attach(CheckedRun* run);
  // Finishes the outputs after the run has ended.
  void End(const RunOutcome& outcome);
  // The same for a run that only its `scenario` can judge. The trace gets a copy of that.
  void End(const ScenarioResult& result, const scenario::Scenario& scenario,
           const Vocabulary& vocabulary);

  void OnStep(const StepView& step) override;
  void OnSent(const MessageName& name, const MessageFault& fault, Time arrival) override {
    HandOn(&RunObserver::OnSent, name, fault, arrival);
  }
  void OnLost(const MessageName& name, Loss why) override {
    HandOn(&RunObserver::OnLost, name, why);
  }
  void OnReleased(const MessageName& name, const ReleasePoint& point) override {
    HandOn(&RunObserver::OnReleased, name, point);
  }
  void OnWindow(std::uint64_t window, const FaultState& faults) override {
    HandOn(&RunObserver::OnWindow, window, faults);
  }
  void OnCrashPlanned(const CrashPoint& crash) override {
    HandOn(&RunObserver::OnCrashPlanned, crash);
  }
  void OnCrash(const CrashPoint& crash) override { HandOn(&RunObserver::OnCrash, crash); }
  void OnHeal(const FaultState& lasting) override { HandOn(&RunObserver::OnHeal, lasting); }
  void OnCommand(const Command& command, Time now) override {
    HandOn(&RunObserver::OnCommand, command, now);
  }

 private:
  void End(const RunOutcome& run, const RunOutcome& shown, const std::string& scenario);

  // Calls `function` on every active observer.
  template <class Function, class... Arguments>
  void HandOn(Function function, const Arguments&... arguments) {
    if (trace_) (*trace_.*function)(arguments...);
    if (scenario_) (*scenario_.*function)(arguments...);
    if (outputs_.observer != nullptr) (outputs_.observer->*function)(arguments...);
    if (story_) (*story_.*function)(arguments...);
  }

  const RunOutputs& outputs_;
  Also also_;
  CheckedRun* run_ = nullptr;
  std::optional<TraceWriter> trace_;
  std::optional<ScenarioRecorder> scenario_;
  std::vector<std::string> bounds_on_leaders_;  // if there is a scenario
  std::optional<StoryWriter> story_;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_RUN_RECORDER_H_
