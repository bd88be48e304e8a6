// Writes the story of a run line by line: the steps, and the events between them.
#ifndef STAMPEDE_REPLAY_STORY_WRITER_H_
#define STAMPEDE_REPLAY_STORY_WRITER_H_

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "stampede/replay/internal/run_tracker.h"
#include "stampede/sim/line_kind.h"

namespace stampede {

// Writes a line for each step (a restart is a step), each lost message with the reason, each crash
// with what it loses, the start and end of each node or link fault, and healing.
class StoryWriter final : public report::RunTracker {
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
  StoryWriter(const Vocabulary& vocabulary, Duration window, const Line& line,
              bool with_steps = true, bool tags_lines = false);
  // Passes on the events between steps as data, and writes no lines.
  StoryWriter(const Vocabulary& vocabulary, std::function<void(Event)> on_event, Duration window)
      : RunTracker(vocabulary, window), on_event_(std::move(on_event)) {}

 private:
  void AddStep(const StepView& view, const report::Arrival& arrival) override;
  void AddIncident(const report::Incident& incident) override;

  Line on_step_;  // may be null
  std::function<void(Event)> on_event_;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_STORY_WRITER_H_
