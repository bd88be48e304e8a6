// The run debugger, independent of any terminal: it executes command lines and returns text.
#ifndef STAMPEDE_REPLAY_DEBUG_DEBUGGER_H_
#define STAMPEDE_REPLAY_DEBUG_DEBUGGER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/replay/debug/run_timeline.h"
#include "stampede/replay/debug/stop_condition.h"
#include "stampede/replay/story_writer.h"

namespace stampede {

// Observes the debugger's current run.
class StepWatcher final : public RunObserver {
 public:
  // Records the data needed to trace a step back to its cause.
  void OnStep(const StepView& step) override;
  void OnLost(const MessageName& name, Loss why) override;
  void OnCommand(const Command& command, Time now) override;

  // The step that caused `step`; 0 if none did.
  std::uint64_t CauseOf(std::uint64_t step) const { return causes_[step - 1]; }
  NodeId NodeOf(std::uint64_t step) const { return nodes_[step - 1]; }
  // Also forwards later events to `story`; null stops forwarding.
  void TellTo(StoryWriter* story) { story_ = story; }

 private:
  std::vector<std::uint64_t> causes_;  // by step
  std::vector<NodeId> nodes_;          // by step
  StoryWriter* story_ = nullptr;
};

class Debugger {
 public:
  // Writes the text to the file of that name.
  using WriteText = std::function<absl::Status(const std::string& file, const std::string& text)>;

  // Starts at step 0. `source` names the run in the introduction and in saved scenarios. REQUIRES:
  // `protocol` outlives this.
  Debugger(const ProtocolDriver& protocol, std::shared_ptr<const Recording> recorded,
           std::string source, WriteText write);

  Debugger(const Debugger&) = delete;
  Debugger& operator=(const Debugger&) = delete;

  // Executes one command line. After an error in the line, nothing has changed.
  absl::StatusOr<std::string> Execute(std::string_view line);
  // Whether `quit` was executed.
  bool quits() const { return quits_; }
  // Describes the recorded run and its violation, if any.
  std::string Introduction() const;
  // The completions of the last word of `line`.
  std::vector<std::string> Completions(std::string_view line) const;

  std::uint64_t position() const { return here_.step(); }
  std::uint64_t fingerprint() const { return here_.run->world().fingerprint(); }
  RunTimeline& timeline() { return timeline_; }
  // Long-running commands stop as soon as `stop` returns true.
  void StopWhen(std::function<bool()> stop) { stop_ = std::move(stop); }

 private:
  using Answer = absl::StatusOr<std::string>;
  // The kind of completions offered for a command's arguments.
  enum class Offers : std::uint8_t {
    kNothing,
    kNodes,
    kLinks,
    kInFlight,
    kTimers,
    kConditions,
    kCommands
  };
  // Help, completion and parsing come from one table.
  struct CommandInfo {
    std::string_view name;
    std::string_view arguments;
    std::string_view help;
    Offers offers;
    Answer (Debugger::*run)(const std::string& arguments);
  };
  static std::span<const CommandInfo> Commands();
  // Finds a command by its name or a unique prefix.
  static absl::StatusOr<const CommandInfo*> FindCommand(const std::string& name);

  // Navigation: moving.cc.
  Answer DoStep(const std::string& arguments);
  Answer DoBack(const std::string& arguments);
  Answer DoGoto(const std::string& arguments);
  Answer DoNext(const std::string& arguments);
  Answer DoUntil(const std::string& arguments);
  Answer DoRun(const std::string& arguments);
  // Inspection: looking.cc.
  Answer DoWhere(const std::string& arguments);
  Answer DoList(const std::string& arguments);
  Answer DoShow(const std::string& arguments);
  Answer DoWhy(const std::string& arguments);
  Answer DoState(const std::string& arguments);
  Answer DoDisk(const std::string& arguments);
  Answer DoDiff(const std::string& arguments);
  Answer DoInvariants(const std::string& arguments);
  Answer DoFlight(const std::string& arguments);
  Answer DoTimers(const std::string& arguments);
  // Changes by hand: by_hand.cc.
  Answer DoDeliver(const std::string& arguments);
  Answer DoDrop(const std::string& arguments);
  Answer DoHold(const std::string& arguments);
  Answer DoRelease(const std::string& arguments);
  Answer DoFire(const std::string& arguments);
  Answer DoCrash(const std::string& arguments);
  Answer DoRestart(const std::string& arguments);
  Answer DoInvoke(const std::string& arguments);
  Answer DoCut(const std::string& arguments);
  Answer DoHeal(const std::string& arguments);
  Answer DoPause(const std::string& arguments);
  Answer DoResume(const std::string& arguments);
  Answer DoChanges(const std::string& arguments);
  Answer DoUndo(const std::string& arguments);
  Answer DoSave(const std::string& arguments);
  Answer DoHelp(const std::string& arguments);
  Answer DoQuit(const std::string& arguments);

  void StandAt(RunTimeline::Point point);
  void GoTo(std::uint64_t step);
  Answer GoUntil(StopCondition condition);
  Answer BackUntil(StopCondition condition);
  // The story of steps `first` to `last`, including the events between them.
  std::string Story(std::uint64_t first, std::uint64_t last);
  std::string ShowLastStep();
  std::string ShowEnd() const;
  std::string Summary(NodeId node) const;
  std::string OwnSummary(NodeId node) const;  // Summary() without "paused"
  // Parses a positive number. Returns `usual` if the text is empty.
  static absl::StatusOr<std::uint64_t> ParseCount(const std::string& text, std::uint64_t usual);
  absl::StatusOr<NodeId> ParseNode(const std::string& text) const;
  // A message in flight and the step that sent it. MessagesInFlight() lists the oldest first.
  struct InFlight {
    MessageName name;
    bool held = false;
    std::uint64_t sent_in = 0;
  };
  std::vector<InFlight> MessagesInFlight(const MessagePattern& pattern) const;
  // The oldest matching message in flight. If none matches, the error lists the candidates.
  absl::StatusOr<MessageName> OldestInFlight(const std::string& text, bool held_only) const;
  Answer ByHandDone(std::variant<Command, DecideMessage, DecideFaults> action,
                    const std::string& text, const std::string& refusal);
  // Parses `r0->r1`, `r0->*`, `r0<->r1` or `r0 r1`. The last two mean both directions.
  absl::StatusOr<LinkPattern> ParseLink(const std::string& text) const;
  std::vector<std::string> Offered(Offers offers) const;

  const ProtocolDriver& protocol_;
  const std::string source_;
  const WriteText write_;
  RunTimeline timeline_;
  StepWatcher watcher_;
  RunTimeline::Point here_;
  std::string line_;  // the line being executed
  bool quits_ = false;
  std::function<bool()> stop_ = [] { return false; };
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_DEBUG_DEBUGGER_H_
