// Records a whole run for a report.
#ifndef STAMPEDE_REPLAY_REPORT_REPORT_RECORDER_H_
#define STAMPEDE_REPLAY_REPORT_REPORT_RECORDER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/replay/report/internal/timeline_recorder.h"
#include "stampede/replay/report/recorded_run.h"

namespace stampede::report {

// The number of steps in a block of details; see data.ts.
inline constexpr std::uint64_t kStepsInBlock = 256;

// Keeps what the timeline leaves out: every step, message and fault.
class ReportRecorder final : public TimelineRecorder {
 public:
  // Details and states are kept from step `details_from` on. `steps` is the length of the run, if
  // it is known.
  explicit ReportRecorder(std::uint64_t details_from = 1, std::uint64_t steps = 0);

  // The run, once it has ended.
  RecordedRun Take() { return std::move(recorded_); }

  void OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) override;
  void OnEnd(const RunOutcome& outcome) override;

 private:
  // A node's state after its latest step, and the block of that step.
  struct KnownState {
    std::string state = "null";
    std::uint64_t block = ~std::uint64_t{0};
  };

  void AddStep(const StepView& view, const Arrival& arrival) override;
  void AddIncident(const Incident& incident) override;
  void AddMessage(const Message& message) override;
  void AddPeriod(const FaultPeriod& period) override;

  void AddNote(Time at, std::string_view kind, std::optional<NodeId> node, const std::string& text);
  void AddDetails(const StepView& view, Step& step);
  void AddOperations(const StepView& view);
  void NoteChecks();
  void FindTermWord();

  RecordedRun recorded_;
  std::map<NodeId, KnownState> states_;
  std::map<NodeId, Span> down_;
  std::map<NodeId, std::vector<std::size_t>> asked_;  // indices of operations, in order
};

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_REPORT_RECORDER_H_
