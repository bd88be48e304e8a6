// Records a whole run for a report.
#ifndef STAMPEDE_REPLAY_REPORT_REPORT_RECORDER_H_
#define STAMPEDE_REPLAY_REPORT_REPORT_RECORDER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/report/internal/step_causes.h"
#include "stampede/replay/report/recorded_run.h"
#include "stampede/sim/faults/fault_spans.h"

namespace stampede::report {

// The number of steps in a block of details; see data.ts.
inline constexpr std::uint64_t kStepsInBlock = 256;

class TimelineRecorder;

class ReportRecorder final : public WholeRunObserver {
 public:
  // Details and states are kept from step `details_from` on. `steps` is the length of the run, if
  // it is known.
  explicit ReportRecorder(std::uint64_t details_from = 1, std::uint64_t steps = 0);
  ~ReportRecorder() override;

  // The run, once it has ended.
  RecordedRun Take() { return std::move(run_); }

  void OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) override;
  void OnRun(const AnyRun& run) override;
  void OnEnd(const RunOutcome& outcome) override;

  void OnStep(const StepView& view) override;
  void OnSent(const MessageName& name, const MessageFault& fault, Time arrival) override;
  void OnLost(const MessageName& name, Loss why) override;
  void OnReleased(const MessageName& name, const ReleasePoint& point) override;
  void OnWindow(std::uint64_t window, const FaultState& faults) override;
  void OnCrash(const CrashPoint& crash) override;
  void OnHeal(const FaultState& lasting) override;
  void OnCommand(const stampede::Command& command, Time at) override;

 private:
  struct States;  // of all nodes, as JSON

  Time now() const;
  void Note(Time at, std::string kind, std::optional<NodeId> node, const std::string& text);
  void SetFaults(Time at, const FaultState& faults);
  void Close(const std::vector<FaultSpans::Span>& spans, std::optional<Time> end);
  void GoDown(NodeId node, Time at, DiskLoss loss, Duration down);
  void ComeUp(NodeId node, Time at);
  void AddDetails(const StepView& view, Step& step);
  void NoteLost(const MessageName& name, Loss why);
  void NoteChecks();
  void NoteEarlyTimer(const StepView& view);
  void AddOperations(const StepView& view);
  Message* Find(const MessageName& name);
  std::string Show(const MessageName& name) const;

  RecordedRun run_;
  const std::uint64_t details_from_;
  const AnyRun* any_run_ = nullptr;
  std::unique_ptr<States> states_;
  FaultSpans faults_;
  std::unique_ptr<TimelineRecorder> timeline_;
  StepCauses causes_;
  bool hides_state_ = false;
  std::map<NodeId, Duration> jumps_;  // of the latest note about clocks
  std::size_t note_of_jumps_ = 0;
  std::map<NodeId, Span> down_;
  std::map<std::uint64_t, std::size_t> under_way_;    // by packed name
  std::map<NodeId, std::vector<std::size_t>> asked_;  // indices in run_.operations, in order
};

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_REPORT_RECORDER_H_
