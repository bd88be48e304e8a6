// Records the events of a run for its timeline.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RECORDER_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RECORDER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "stampede/replay/internal/unsynced_writes.h"
#include "stampede/replay/report/internal/line_chooser.h"
#include "stampede/replay/report/internal/run_events.h"
#include "stampede/replay/report/internal/step_causes.h"
#include "stampede/replay/story_writer.h"

namespace stampede::report {

class TimelineRecorder final : public WholeRunObserver {
 public:
  // Each step costs a pass over its node's state. So of a longer run, only this many steps at each
  // end get a row.
  static constexpr std::uint64_t kStepsAtEachEnd = 5'000;

  // `steps` is the length of the run. With 0, all its steps get a row.
  explicit TimelineRecorder(std::uint64_t steps) : steps_(steps) {}

  // REQUIRES: the run has ended.
  ToldRun Take() { return std::move(told_); }
  std::uint64_t steps() const { return all_.links.size(); }  // so far
  const LineChooser& lines() const { return chooser_; }

  void OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) override;
  void OnRun(const AnyRun& run) override { run_ = &run; }
  void OnEnd(const RunOutcome& outcome) override;

  void OnStep(const StepView& view) override;
  void OnSent(const MessageName& name, const MessageFault& fault, Time arrival) override;
  void OnLost(const MessageName& name, Loss why) override;
  void OnWindow(std::uint64_t window, const FaultState& faults) override;
  void OnCrash(const CrashPoint& crash) override;
  void OnHeal(const FaultState& lasting) override;
  void OnCommand(const stampede::Command& command, Time now) override;

 private:
  struct Node {
    bool has_booted = false;
    bool leads = false;
    ReplicaSummary summary;
    std::string state;  // JSON; empty if it is not known
    std::shared_ptr<const std::vector<Change>> fields;
    std::map<std::string, std::string> written;  // by table and key, since its latest start
    std::optional<Time> jumped_at;               // when its clock last jumped
    bool is_fired_early = false;                 // by the latest command
    std::map<NodeId, std::uint64_t> newest;  // by sender: the latest step whose message has arrived
    std::uint64_t latest_handler = 0;        // the latest step that ran its code
    std::uint64_t latest_write = 0;
    std::uint64_t unreported = 0;         // the first step whose changes wait for a sync
    std::vector<std::string> operations;  // of a client, in order
  };
  struct Sent {
    std::uint64_t step = 0;
    Time at;
    bool is_delayed = false;  // or held
  };

  bool IsInGap(std::uint64_t step) const;
  RunEvent& AddBetween(RowKind kind, std::string text);
  void CountInGap(std::uint64_t steps, std::uint64_t faults);
  void AddJumps(FaultState& faults, Time now);
  void AddStep(const StepView& view, std::uint64_t sync_cause);
  void SetInput(const StepView& view, RunEvent& event);
  void SetTiming(const StepView& view, RunEvent& event);
  void SetOutputs(const StepView& view, RunEvent& event);
  void SetChanges(const StepView& view, RunEvent& event);
  void PinWrites(NodeId node);
  void AddLines();
  void AddNotes();

  const std::uint64_t steps_;
  const AnyRun* run_ = nullptr;
  Vocabulary words_;
  std::vector<std::string> marks_;
  Duration usual_latency_;
  std::optional<StoryWriter> story_;
  RunEvents all_;
  std::map<NodeId, Node> nodes_;
  std::map<std::uint64_t, Sent> in_flight_;  // by packed name
  std::optional<MessageName> latest_loss_;
  StepCauses causes_;
  stampede::internal::UnsyncedWrites unsynced_;
  LineChooser chooser_;
  ToldRun told_;
};

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_RECORDER_H_
