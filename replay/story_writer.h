// Writes the story of a run line by line: the steps, and the events between them.
#ifndef STAMPEDE_REPLAY_STORY_WRITER_H_
#define STAMPEDE_REPLAY_STORY_WRITER_H_

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "stampede/replay/internal/unsynced_writes.h"
#include "stampede/sim/faults/fault_spans.h"
#include "stampede/sim/line_kind.h"
#include "stampede/sim/run_control.h"

namespace stampede {

// Writes a line for each step (a restart is a step), each lost message with the reason, each crash
// with what it loses, the start and end of each node or link fault, and healing.
class StoryWriter final : public RunObserver {
 public:
  using Line = std::function<void(const std::string& line)>;

  // What happens between two steps.
  struct Event {
    internal::LineKind kind = internal::LineKind::kFault;
    std::optional<Time> at;
    std::optional<NodeId> node;
    std::string text;
  };

  // `window` is the length of the run's windows.
  StoryWriter(const Vocabulary& vocabulary, Duration window, Line line, bool with_steps = true,
              bool tags_lines = false)
      : vocabulary_(vocabulary),
        window_(window),
        line_(std::move(line)),
        with_steps_(with_steps),
        tags_lines_(tags_lines) {}
  // Passes on the events between steps as data, and writes no lines.
  StoryWriter(const Vocabulary& vocabulary, std::function<void(Event)> on_event, Duration window)
      : StoryWriter(vocabulary, window, nullptr, /*with_steps=*/false) {
    on_event_ = std::move(on_event);
  }

  void OnStep(const StepView& step) override;
  void OnCrash(const CrashPoint& crash) override { crash_in_step_ = crash; }
  void OnLost(const MessageName& name, Loss why) override;
  void OnWindow(std::uint64_t window, const FaultState& faults) override;
  void OnHeal(const FaultState& lasting) override;
  void OnCommand(const Command& command, Time now) override;

 private:
  void Between(Event event) const;
  void NoteFaults(Time at, const FaultState& faults);

  const Vocabulary vocabulary_;
  const Duration window_;
  const Line line_;
  const bool with_steps_;
  const bool tags_lines_;
  std::function<void(Event)> on_event_;
  FaultSpans faults_;
  internal::UnsyncedWrites unsynced_;
  CrashPoint crash_in_step_;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_STORY_WRITER_H_
