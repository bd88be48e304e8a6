// Records the events of a run for its timeline.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RECORDER_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RECORDER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/replay/internal/run_tracker.h"
#include "stampede/replay/report/internal/line_chooser.h"
#include "stampede/replay/report/internal/run_events.h"

namespace stampede::report {

class TimelineRecorder : public RunTracker {
 public:
  // Each step costs a pass over its node's state. So of a longer run, only this many steps at each
  // end get a row.
  static constexpr std::uint64_t kStepsAtEachEnd = 5'000;

  // `steps` is the length of the run. With 0, all its steps get a row.
  explicit TimelineRecorder(std::uint64_t steps, RowChoice choice = {})
      : steps_(steps), choice_(std::move(choice)) {}

  // REQUIRES: the run has ended.
  ToldRun TakeTimeline() { return std::move(told_); }
  std::uint64_t steps() const { return all_.links.size(); }  // so far

  void OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) override;
  void OnEnd(const RunOutcome& outcome) override;

 protected:
  void AddStep(const StepView& view, const Arrival& arrival) override;
  void AddIncident(const Incident& incident) override;
  void AddMessage(const Message& message) override;
  void AddPeriod(const FaultPeriod& period) override;

  const RunEvents& events() const { return all_; }
  const LineChooser& lines() const { return chooser_; }
  // The effect that has sent the message; null if its step has no row.
  Output* OutputOf(const Message& message);
  // "Prepare", "view timer", "operation".
  std::string TypeOfInput(const StepView& view) const;

 private:
  struct Node {
    bool has_booted = false;
    bool leads = false;
    ReplicaSummary summary;
    std::string state;  // JSON; empty if it is not known
    std::shared_ptr<const std::vector<Change>> fields;
    std::map<std::string, std::string> written;  // by table and key, since its latest start
    std::uint64_t latest_handler = 0;            // the latest step that ran its code
    std::uint64_t latest_write = 0;
    std::uint64_t unreported = 0;          // the first step whose changes wait for a sync
    std::optional<std::string> disk_keys;  // see WritesOf()
    std::vector<std::string> operations;   // of a client, in order
  };

  bool IsInGap(std::uint64_t step) const;
  RunEvent& AddBetween(RowKind kind, std::string text);
  void CountInGap(std::uint64_t steps, std::uint64_t faults);
  void SetInput(const StepView& view, RunEvent& event);
  void SetOutputs(const StepView& view, RunEvent& event);
  void SetChanges(const StepView& view, RunEvent& event);
  void FindValue(const StepView& view, RunEvent& event) const;
  void ShowWrites(NodeId node);
  void MarkUnsent();
  void AddDurations();
  void AddLines();
  void AddNotes();

  const std::uint64_t steps_;
  const RowChoice choice_;
  std::vector<std::string> marks_;
  bool has_calls_ = false;
  RunEvents all_;
  std::map<NodeId, Node> nodes_;
  std::map<std::uint64_t, std::vector<FaultPeriod>> periods_;  // by their beginning
  LineChooser chooser_;
  ToldRun told_;
};

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RECORDER_H_
