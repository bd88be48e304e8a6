#include "stampede/replay/debug/debugger.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "stampede/core/internal/number_text.h"
#include "stampede/core/internal/suggest.h"
#include "stampede/core/internal/time_text.h"
#include "stampede/core/json.h"
#include "stampede/core/run_position.h"
#include "stampede/replay/internal/replayer.h"
#include "stampede/replay/run_recorder.h"
#include "stampede/replay/state_text.h"

namespace stampede {
namespace {

// Splits the text into its first word and the rest.
std::pair<std::string, std::string> SplitWord(const std::string& text) {
  const std::size_t space = std::min(text.find(' '), text.size());
  const std::size_t rest = std::min(text.find_first_not_of(' ', space), text.size());
  return {text.substr(0, space), text.substr(rest)};
}

constexpr const char* kHealed =
    "the run has healed: faults of links and nodes cannot be changed any more";

std::string StepName(std::uint64_t step) {
  return step == 0 ? "the start" : "step " + std::to_string(step);
}

// Keeps the trace line of the latest step.
class LineKeeper final : public RunObserver {
 public:
  void OnStep(const StepView& step) override { line = step.TraceLine(); }
  std::string line;
};

}  // namespace

void StepWatcher::OnStep(const StepView& step) {
  causes_.resize(step.step - 1);  // forget the steps that are being taken again
  nodes_.resize(step.step - 1);
  causes_.push_back(step.cause.step);
  nodes_.push_back(step.node);
  if (story_ != nullptr) story_->OnStep(step);
}

void StepWatcher::OnLost(const MessageName& name, Loss why) {
  if (story_ != nullptr) story_->OnLost(name, why);
}
void StepWatcher::OnCommand(const Command& command, Time now) {
  if (story_ != nullptr) story_->OnCommand(command, now);
}

Debugger::Debugger(const ProtocolDriver& protocol, std::shared_ptr<const Recording> recorded,
                   std::string source, WriteText write)
    : protocol_(protocol),
      source_(std::move(source)),
      write_(std::move(write)),
      timeline_(protocol, std::move(recorded)) {
  StandAt(timeline_.At(0));
}

std::span<const Debugger::CommandInfo> Debugger::Commands() {
  static constexpr CommandInfo kCommands[] = {
      {"step", "[N]", "one step on, or N", Offers::kNothing, &Debugger::DoStep},
      {"back", "[N] | until CONDITION",
       "one step back, or N, or to the latest step before that met a condition",
       Offers::kConditions, &Debugger::DoBack},
      {"goto", "STEP", "to after that step; 0 is the start", Offers::kNothing, &Debugger::DoGoto},
      {"next", "NODE", "on to the next step of a node", Offers::kNodes, &Debugger::DoNext},
      {"until", "CONDITION",
       "on to the step that meets it: r1 is leader, r1.view >= 2, r1.view changes, reached MARK, "
       "sent PATTERN, "
       "received PATTERN, input NAME, invariant, invariant decided changes; joined by and, or, not",
       Offers::kConditions, &Debugger::DoUntil},
      {"run", "", "on to the end", Offers::kNothing, &Debugger::DoRun},
      {"where", "", "the step, the nodes, how much is in flight", Offers::kNothing,
       &Debugger::DoWhere},
      {"list", "[N]", "the last ten events, or N", Offers::kNothing, &Debugger::DoList},
      {"show", "", "the last step as a line of a trace: with what its messages hold",
       Offers::kNothing, &Debugger::DoShow},
      {"why", "", "what led to the last step, back to where it began", Offers::kNothing,
       &Debugger::DoWhy},
      {"state", "NODE[.FIELD]", "the state of a node, or a part of it", Offers::kNodes,
       &Debugger::DoState},
      {"diff", "[NODE]", "what the last step changed; of a node, what its last one did",
       Offers::kNodes, &Debugger::DoDiff},
      {"invariants", "", "what the invariants keep of the run, such as what is decided",
       Offers::kNothing, &Debugger::DoInvariants},
      {"flight", "[PATTERN]", "messages in flight, oldest first", Offers::kInFlight,
       &Debugger::DoFlight},
      {"timers", "[NODE]", "timers that are set", Offers::kNodes, &Debugger::DoTimers},
      {"deliver", "MESSAGE", "by hand: the oldest such message in flight arrives now",
       Offers::kInFlight, &Debugger::DoDeliver},
      {"drop", "MESSAGE",
       "by hand: the oldest such message in flight is lost; one called by its whole name also "
       "when it is sent later",
       Offers::kInFlight, &Debugger::DoDrop},
      {"hold", "MESSAGE", "by hand: the message of that name is kept back when it is sent",
       Offers::kInFlight, &Debugger::DoHold},
      {"release", "MESSAGE", "by hand: the oldest such message that is held goes on its way",
       Offers::kInFlight, &Debugger::DoRelease},
      {"fire", "TIMER NODE", "by hand: a timer that is set runs out", Offers::kTimers,
       &Debugger::DoFire},
      {"crash", "NODE [LOSS]",
       "by hand: a node stops; its disk loses unsynced (usual), nothing, everything, torn, stale "
       "or corrupted",
       Offers::kNodes, &Debugger::DoCrash},
      {"restart", "NODE", "by hand: a node that is down starts again", Offers::kNodes,
       &Debugger::DoRestart},
      {"invoke", "CLIENT OPERATION", "by hand: a client's user asks for this", Offers::kNodes,
       &Debugger::DoInvoke},
      {"cut", "LINK",
       "by hand: what is sent there is lost from now on: r0->r1, r0->*, or r0 r1 for both ways",
       Offers::kLinks, &Debugger::DoCut},
      {"pause", "NODE", "by hand: a node takes no steps from now on", Offers::kNodes,
       &Debugger::DoPause},
      {"resume", "NODE", "by hand: a node that is paused goes on", Offers::kNodes,
       &Debugger::DoResume},
      {"heal", "[LINK]",
       "by hand: a link is not cut from now on; without one, all faults end for good",
       Offers::kLinks, &Debugger::DoHeal},
      {"changes", "", "what was done by hand", Offers::kNothing, &Debugger::DoChanges},
      {"undo", "", "takes back what was done by hand last, and goes there", Offers::kNothing,
       &Debugger::DoUndo},
      {"save", "FILE", "writes the whole run, on to its end, as a scenario", Offers::kNothing,
       &Debugger::DoSave},
      {"help", "[COMMAND]", "these commands, or one", Offers::kCommands, &Debugger::DoHelp},
      {"quit", "", "ends the debugger", Offers::kNothing, &Debugger::DoQuit},
  };
  return kCommands;
}

absl::StatusOr<const Debugger::CommandInfo*> Debugger::FindCommand(const std::string& name) {
  std::vector<const CommandInfo*> begin_so;
  std::vector<std::string_view> names;
  for (const CommandInfo& command : Commands()) {
    if (command.name == name) return &command;
    if (command.name.starts_with(name)) begin_so.push_back(&command);
    names.push_back(command.name);
  }
  if (begin_so.size() == 1) return begin_so.front();
  std::string text = "there is no command '" + name + "'" + Suggestion(name, names);
  if (begin_so.size() > 1) {
    text = "'" + name + "' is the beginning of several commands:";
    for (const CommandInfo* command : begin_so) text += " " + std::string(command->name);
  }
  return absl::InvalidArgumentError(text);
}

absl::StatusOr<std::string> Debugger::Execute(std::string_view line) {
  line_ = std::string(line.substr(0, line.find('\n')));
  absl::StripAsciiWhitespace(&line_);
  if (line_.empty() || line_[0] == '#') return "";
  const std::size_t space = std::min(line_.find(' '), line_.size());
  const auto command = FindCommand(line_.substr(0, space));
  if (!command.ok()) return command.status();
  std::string arguments = line_.substr(space);
  absl::StripAsciiWhitespace(&arguments);
  const std::string_view wanted = (*command)->arguments;
  const std::string usage = std::string((*command)->name) + " " + std::string(wanted);
  if (wanted.empty() && !arguments.empty()) {
    return absl::InvalidArgumentError(std::string((*command)->name) + " takes no arguments");
  }
  if (!wanted.empty() && wanted[0] != '[' && arguments.empty()) {
    return absl::InvalidArgumentError("usage: `" + usage + "`");
  }
  const ClusterLayout layout = timeline_.recorded().spec.layout(protocol_.vocabulary());
  if ((*command)->name != "invoke" && (*command)->name != "save")
    arguments = layout.WithNumbers(arguments);
  const Answer answer = (this->*(*command)->run)(arguments);
  return answer.ok() ? layout.WithNames(*answer) : answer;
}

absl::StatusOr<std::uint64_t> Debugger::ParseCount(const std::string& text, std::uint64_t usual) {
  if (text.empty()) return usual;
  const auto number = internal::ParseNumber<std::uint64_t>(text);
  if (number.has_value() && *number > 0) return *number;
  return absl::InvalidArgumentError("'" + text + "' is not a number of steps");
}

void Debugger::StandAt(RunTimeline::Point point) {
  here_ = std::move(point);
  here_.run->Observe(&watcher_);
}

void Debugger::GoTo(std::uint64_t step) {
  if (step < position()) StandAt(timeline_.At(step));
  while (position() < step && !stop_() && timeline_.Step(here_)) {
  }
}

Debugger::Answer Debugger::DoStep(const std::string& arguments) {
  const auto count = ParseCount(arguments, 1);
  if (!count.ok()) return count.status();
  const std::uint64_t first = position() + 1;
  GoTo(position() + std::min(*count, ~std::uint64_t{0} - position()));
  constexpr std::uint64_t kMost = 20;
  const std::uint64_t from = std::max(first, position() > kMost ? position() - kMost + 1 : first);
  std::string text = from > first ? "...\n" : "";
  if (from <= position()) text += Story(from, position());
  return text + ShowEnd();
}

Debugger::Answer Debugger::DoBack(const std::string& arguments) {
  if (arguments.starts_with("until ")) {
    auto condition = StopCondition::Parse(std::string_view(arguments).substr(6), protocol_);
    if (!condition.ok()) return condition.status();
    return BackUntil(*std::move(condition));
  }
  const auto count = ParseCount(arguments, 1);
  if (!count.ok()) return count.status();
  if (position() == 0) return absl::FailedPreconditionError("this is the start of the run");
  GoTo(position() > *count ? position() - *count : 0);
  return ShowLastStep();
}

Debugger::Answer Debugger::DoGoto(const std::string& arguments) {
  const auto step = internal::ParseNumber<std::uint64_t>(arguments);
  if (!step.has_value()) {
    return absl::InvalidArgumentError("'" + arguments + "' is not the number of a step");
  }
  GoTo(*step);
  return ShowLastStep() + ShowEnd();
}

Debugger::Answer Debugger::DoNext(const std::string& arguments) {
  const auto node = ParseNode(arguments);
  if (!node.ok()) return node.status();
  return GoUntil(StopCondition::StepOf(*node));
}

Debugger::Answer Debugger::DoUntil(const std::string& arguments) {
  auto condition = StopCondition::Parse(arguments, protocol_);
  if (!condition.ok()) return condition.status();
  return GoUntil(*std::move(condition));
}

Debugger::Answer Debugger::GoUntil(StopCondition condition) {
  if (const auto status = condition.Begin(*here_.run); !status.ok()) return status;
  if (condition.holds()) return "it holds already\n";
  const std::uint64_t from = position();
  while (!stop_() && timeline_.Step(here_)) {
    if (condition.IsMetByLatestStep(*here_.run)) return ShowLastStep() + ShowEnd();
  }
  const std::uint64_t end = position();
  const bool ended = here_.run->ended();
  GoTo(from);
  return absl::NotFoundError("the condition is not met up to " +
                             std::string(ended ? "the end of the run, step " : "step ") +
                             std::to_string(end) + "; still after step " + std::to_string(from));
}

// Finds the latest step before the current one that meets the condition. Replays one interval
// between checkpoints at a time, the latest first, until an interval has a match.
Debugger::Answer Debugger::BackUntil(StopCondition condition) {
  const std::uint64_t from = position();
  auto status = condition.Begin(*here_.run);
  std::optional<std::uint64_t> found;
  for (std::uint64_t end = from == 0 ? 0 : from - 1; status.ok() && end > 0 && !stop_();) {
    const std::uint64_t begin = timeline_.CheckpointBefore(end);
    StandAt(timeline_.At(begin));
    status = condition.Begin(*here_.run);
    while (status.ok() && position() < end && !stop_() && timeline_.Step(here_)) {
      if (condition.IsMetByLatestStep(*here_.run)) found = position();
    }
    if (found.has_value()) break;
    end = begin;
  }
  // After an interrupt, a match may not be the latest one, and GoTo() would not move forward.
  if (stop_()) {
    StandAt(timeline_.At(from));
    return absl::CancelledError("interrupted; still after step " + std::to_string(from));
  }
  GoTo(found.value_or(from));
  if (!status.ok()) return status;
  if (found.has_value()) return ShowLastStep();
  return absl::NotFoundError("the condition is not met before step " + std::to_string(from));
}

Debugger::Answer Debugger::DoRun(const std::string&) {
  if (here_.run->ended()) return ShowEnd();
  const std::uint64_t before = position();
  GoTo(~std::uint64_t{0});
  return (position() > before ? ShowLastStep() : "") + ShowEnd();
}

Debugger::Answer Debugger::DoHelp(const std::string& arguments) {
  const auto line = [](const CommandInfo& command) {
    const std::string usage = std::string(command.name) + (command.arguments.empty() ? "" : " ") +
                              std::string(command.arguments);
    constexpr std::size_t kColumn = 20;
    const std::string gap = usage.size() < kColumn ? std::string(kColumn - usage.size(), ' ')
                                                   : "\n" + std::string(2 + kColumn, ' ');
    return "  " + usage + gap + std::string(command.help) + "\n";
  };
  if (!arguments.empty()) {
    const auto command = FindCommand(arguments);
    if (!command.ok()) return command.status();
    return line(**command);
  }
  std::string text;
  for (const CommandInfo& command : Commands()) text += line(command);
  return text + "A command may be shortened to a beginning that no other one has.\n";
}

Debugger::Answer Debugger::DoQuit(const std::string&) {
  quits_ = true;
  return "";
}

// --- Looking -------------------------------------------------------------------------------------

std::string Debugger::Introduction() const {
  const Recording& recorded = timeline_.recorded();
  std::string text = source_ + ": " + std::to_string(recorded.outcome.steps) + " steps of " +
                     std::string(protocol_.name()) + " with " +
                     std::to_string(recorded.spec.replicas) + " replicas and " +
                     std::to_string(recorded.spec.clients) +
                     (recorded.spec.clients == 1 ? " client" : " clients");
  if (recorded.outcome.violation.has_value()) {
    text += ", which end in a violation of " + recorded.outcome.violation->invariant;
  }
  text += ". `help` lists the commands.\n";
  if (!recorded.remark.empty()) text += "Note: " + recorded.remark + "\n";
  return text;
}

std::string Debugger::Story(std::uint64_t first, std::uint64_t last) {
  std::string text;
  StoryWriter story(protocol_.vocabulary(), timeline_.recorded().spec.settings.window,
                    [&text](const std::string& line) { text += line + "\n"; });
  RunTimeline::Point point = timeline_.At(first - 1);
  point.run->Observe(&story);
  while (point.step() < last && timeline_.Step(point)) {
  }
  return text;
}

std::string Debugger::ShowLastStep() {
  if (position() == 0) return "at the start of the run\n";
  return Story(position(), position());
}

std::string Debugger::ShowEnd() const {
  if (!here_.run->ended()) return "";
  const RunOutcome outcome = here_.run->outcome();
  if (outcome.violation.has_value()) {
    std::string text =
        "VIOLATION " + outcome.violation->invariant + "\n  " + outcome.violation->summary + "\n";
    for (const std::string& detail : outcome.violation->details) text += "    " + detail + "\n";
    return text;
  }
  std::string text = "The run ends after step " + std::to_string(outcome.steps) + ", ";
  switch (outcome.ending) {
    case Ending::kHalted:
      text += "halted: more was lost than the protocol promises to survive";
      break;
    case Ending::kStuck:
      text += "stuck: what it waits for never comes, or a check of its scenario failed";
      break;
    case Ending::kBrief: text += "as a brief run does, before its liveness is judged"; break;
    case Ending::kInterrupted: text += "interrupted"; break;
    default:
      text += timeline_.recorded().outcome.ending == Ending::kInterrupted && !timeline_.changed()
                  ? "where its record does"
                  : "and no invariant was violated";
  }
  return text + (outcome.undecided ? "; undecided: a check gave up.\n" : ".\n");
}

std::string Debugger::Summary(NodeId node) const {
  const AnyRun& run = *here_.run;
  const FaultState faults = RecordedAdversaryOf(*here_.run).Now();
  const bool paused = !run.healed() && faults.node(run.slots().SlotOf(node)).paused;
  return (paused ? "paused, " : "") + OwnSummary(node);
}

std::string Debugger::OwnSummary(NodeId node) const {
  const AnyRun& run = *here_.run;
  if (!run.IsUp(node)) return "down";
  if (node.is_client()) return run.IsWaiting(node.index()) ? "waits for an answer" : "idle";
  const ReplicaSummary& summary = run.summaries()[node.index()];
  std::string text = summary.leading ? "primary" : summary.serving ? "serving" : "not serving";
  if (summary.recovering) text += ", recovering";
  if (!summary.member) text += ", outside the group";
  return text + ", term " + std::to_string(summary.term) + ", last " +
         std::to_string(summary.last) + ", committed " + std::to_string(summary.committed);
}

Debugger::Answer Debugger::DoWhere(const std::string&) {
  const AnyRun& run = *here_.run;
  std::string text = "after " + StepName(position());
  if (!timeline_.changed()) {
    text += " of " + std::to_string(timeline_.recorded().outcome.steps);
  }
  text += ", at " + ShowMilliseconds(run.now()) + (run.healed() ? ", healed" : "") + "\n";
  const NodeSlots& slots = run.slots();
  for (std::size_t i = 0; i < slots.nodes(); ++i) {
    const NodeId node = slots.IdOf(i);
    text += "  " + node.ToString() + "  " + Summary(node) + "\n";
  }
  text += "  " + std::to_string(run.in_flight()) + " messages in flight, " +
          std::to_string(run.held()) + " of them held\n";
  if (timeline_.changed()) {
    text += "  changed by hand: " + std::to_string(here_.by_hand) + " of " +
            std::to_string(timeline_.by_hand().size()) + " so far; " +
            std::to_string(RecordedDriverOf(*here_.run).skipped()) +
            " recorded commands found nothing to act on\n";
  }
  return text + ShowEnd();
}

Debugger::Answer Debugger::DoInvariants(const std::string&) {
  std::string text;
  for (const auto& [about, fact] : here_.run->GhostFacts()) {
    if (!fact.empty()) text += "  " + about + ": " + fact + "\n";
  }
  return text.empty() ? "the invariants keep no state\n" : text;
}

Debugger::Answer Debugger::DoList(const std::string& arguments) {
  constexpr std::uint64_t kUsual = 10;
  constexpr std::uint64_t kMost = 1'000;
  const auto asked = ParseCount(arguments, kUsual);
  if (!asked.ok()) return asked.status();
  const std::uint64_t count = std::min({*asked, kMost, position()});
  if (count == 0) return "at the start of the run\n";
  return Story(position() - count + 1, position());
}

Debugger::Answer Debugger::DoShow(const std::string&) {
  if (position() == 0) return absl::FailedPreconditionError("no step has been taken yet");
  LineKeeper keeper;
  RunTimeline::Point point = timeline_.At(position() - 1);
  point.run->Observe(&keeper);
  timeline_.Step(point);
  return keeper.line + "\n";
}

Debugger::Answer Debugger::DoWhy(const std::string&) {
  if (position() == 0) return absl::FailedPreconditionError("no step has been taken yet");
  constexpr int kMost = 12;
  std::string text;
  std::uint64_t step = position();
  for (int i = 0; step > 0; ++i) {
    if (i == kMost) return text + "    ... and what led to that\n";
    const std::string story = Story(step, step);
    // Keep only the step's own line, not the events between steps.
    const std::string number = std::to_string(step) + "  ";
    for (std::size_t begin = 0; begin < story.size();) {
      const std::size_t end = story.find('\n', begin);
      const std::string line = story.substr(begin, end - begin);
      begin = end + 1;
      const std::size_t at = line.find_first_not_of(' ');
      if (at == std::string::npos || line.compare(at, number.size(), number) != 0) continue;
      text += line + "\n";
    }
    step = watcher_.CauseOf(step);
  }
  return text;
}

absl::StatusOr<NodeId> Debugger::ParseNode(const std::string& text) const {
  const auto node = NodeId::Parse(text);
  if (!node.has_value()) {
    return absl::InvalidArgumentError("'" + text + "' is not a node, such as r0 or c1");
  }
  if (!here_.run->slots().Exists(*node)) {
    return absl::InvalidArgumentError("this run has no " + text);
  }
  return *node;
}

Debugger::Answer Debugger::DoState(const std::string& arguments) {
  const std::size_t dot = std::min(arguments.find('.'), arguments.size());
  const auto node = ParseNode(arguments.substr(0, dot));
  if (!node.ok()) return node.status();
  const std::string path = dot < arguments.size() ? arguments.substr(dot + 1) : "";
  const std::string state = here_.run->StateOf(*node);
  const auto shown = ShowState(state, path);
  if (!shown.ok()) return shown.status();
  return arguments + " after " + StepName(position()) + ":\n" + *shown;
}

Debugger::Answer Debugger::DoDiff(const std::string& arguments) {
  std::uint64_t step = position();
  if (!arguments.empty()) {
    const auto node = ParseNode(arguments);
    if (!node.ok()) return node.status();
    while (step > 0 && watcher_.NodeOf(step) != *node) --step;
  }
  if (step == 0) return absl::FailedPreconditionError("no such step has been taken yet");
  const NodeId node = watcher_.NodeOf(step);
  const RunTimeline::Point before = timeline_.At(step - 1);
  const RunTimeline::Point after = timeline_.At(step);
  const auto changes = StateChanges(before.run->StateOf(node), after.run->StateOf(node));
  std::string text = node.ToString() + " in step " + std::to_string(step) +
                     (changes.empty() ? ": nothing changes\n" : ":\n");
  for (const std::string& change : changes) text += "  " + change + "\n";
  return text;
}

std::vector<Debugger::InFlight> Debugger::MessagesInFlight(const MessagePattern& pattern) const {
  std::vector<InFlight> found;
  here_.run->ForEachInFlight([&](const MessageName& name, bool held, std::uint64_t sent_in) {
    if (pattern.Matches(name)) found.push_back({name, held, sent_in});
  });
  std::sort(found.begin(), found.end(), [](const InFlight& a, const InFlight& b) {
    return std::pair(a.sent_in, a.name.Packed()) < std::pair(b.sent_in, b.name.Packed());
  });
  return found;
}

Debugger::Answer Debugger::DoFlight(const std::string& arguments) {
  MessagePattern pattern;
  if (!arguments.empty()) {
    const auto parsed = ParseMessagePattern(arguments, protocol_.vocabulary());
    if (!parsed.ok()) return parsed.status();
    pattern = *parsed;
  }
  std::string text;
  for (const InFlight& message : MessagesInFlight(pattern)) {
    text += "  " + ShowName(message.name, protocol_.vocabulary()) + ", sent in " +
            StepName(message.sent_in) + (message.held ? ", held" : "") + "\n";
  }
  return text.empty() ? "none\n" : text;
}

Debugger::Answer Debugger::DoTimers(const std::string& arguments) {
  std::optional<NodeId> only;
  if (!arguments.empty()) {
    const auto node = ParseNode(arguments);
    if (!node.ok()) return node.status();
    only = *node;
  }
  const bool manual = here_.run->settings().manual_timers && !here_.run->healed();
  std::string text;
  here_.run->ForEachTimer([&](NodeId node, std::uint64_t name, Time due) {
    if (only.has_value() && node != *only) return;
    const std::string value = here_.run->TimerValue(name);
    text += "  " + ShowInputName(name, protocol_.vocabulary()) +
            (value.empty() ? "" : " " + value) +
            (manual ? ", runs out when it is fired\n" : ", due at " + ShowMilliseconds(due) + "\n");
  });
  return text.empty() ? "none\n" : text;
}

// --- By hand -------------------------------------------------------------------------------------

Debugger::Answer Debugger::ByHandDone(std::variant<Command, DecideMessage, DecideFaults> action,
                                      const std::string& text, const std::string& refusal) {
  if (here_.run->ended()) {
    return absl::FailedPreconditionError("the run has ended here: go back first");
  }
  const std::size_t later = timeline_.by_hand().size() - here_.by_hand;
  const std::uint64_t before = position();
  std::string shown;
  StoryWriter story(protocol_.vocabulary(), timeline_.recorded().spec.settings.window,
                    [&shown](const std::string& line) { shown += line + "\n"; });
  watcher_.TellTo(&story);
  const auto status = timeline_.Do(here_, {std::move(action), text}, &watcher_);
  watcher_.TellTo(nullptr);
  if (!status.ok()) return absl::FailedPreconditionError(refusal);
  if (position() == before && shown.empty()) shown = "done\n";
  if (later > 0) {
    shown += "Later changes by hand are discarded: " + std::to_string(later) + "\n";
  }
  return shown + ShowEnd();
}

absl::StatusOr<MessageName> Debugger::OldestInFlight(const std::string& text,
                                                     bool held_only) const {
  const auto pattern = ParseMessagePattern(text, protocol_.vocabulary());
  if (!pattern.ok()) return pattern.status();
  for (const InFlight& message : MessagesInFlight(*pattern)) {
    if (message.held || !held_only) return message.name;
  }
  constexpr std::size_t kMost = 20;
  std::string refusal = "no " + text + (held_only ? " is held" : " is in flight");
  std::string separator = "; these are: ";
  std::size_t count = 0;
  for (const InFlight& message : MessagesInFlight({})) {
    if ((held_only && !message.held) || ++count > kMost) continue;
    refusal += std::exchange(separator, ", ") + ShowName(message.name, protocol_.vocabulary());
  }
  if (count > kMost) refusal += ", ...";
  return absl::NotFoundError(refusal);
}

Debugger::Answer Debugger::DoDeliver(const std::string& arguments) {
  const auto name = OldestInFlight(arguments, false);
  if (!name.ok()) return name.status();
  const std::string shown = ShowName(*name, protocol_.vocabulary());
  return ByHandDone(DeliverMessage{*name}, "deliver " + shown,
                    shown + " cannot arrive now: " + name->to.ToString() +
                        " is down or paused, or an older message of an ordered link comes first");
}

Debugger::Answer Debugger::DoDrop(const std::string& arguments) {
  const auto name = OldestInFlight(arguments, false);
  if (name.ok()) {
    const std::string shown = ShowName(*name, protocol_.vocabulary());
    return ByHandDone(DropMessage{*name}, "drop " + shown, "it is not in flight");
  }
  const auto pattern = ParseMessagePattern(arguments, protocol_.vocabulary());
  if (!pattern.ok() || !pattern->IsName()) return name.status();
  MessageFault fault;
  fault.drop = true;
  return ByHandDone(DecideMessage{pattern->Name(), fault}, "drop " + arguments, "");
}

Debugger::Answer Debugger::DoHold(const std::string& arguments) {
  const auto pattern = ParseMessagePattern(arguments, protocol_.vocabulary());
  if (!pattern.ok()) return pattern.status();
  if (!pattern->IsName()) {
    return absl::InvalidArgumentError(
        "hold needs the whole name of a message, such as " +
        ShowName({0, NodeId::Replica(0), NodeId::Replica(1), 3, 0}, protocol_.vocabulary()));
  }
  if (!MessagesInFlight(*pattern).empty()) {
    return absl::FailedPreconditionError(arguments +
                                         " is in flight already: hold it before it is sent");
  }
  MessageFault fault;
  fault.hold = true;
  return ByHandDone(DecideMessage{pattern->Name(), fault}, "hold " + arguments, "");
}

Debugger::Answer Debugger::DoRelease(const std::string& arguments) {
  const auto name = OldestInFlight(arguments, true);
  if (!name.ok()) return name.status();
  return ByHandDone(ReleaseMessage{*name}, "release " + ShowName(*name, protocol_.vocabulary()),
                    "it is not held");
}

Debugger::Answer Debugger::DoFire(const std::string& arguments) {
  const auto [timer, value, where] = SplitTimerText(arguments);
  const auto node = ParseNode(where);
  const auto& timers = protocol_.vocabulary().timers;
  const auto found = std::find(timers.begin(), timers.end(), timer);
  if (found == timers.end()) {
    std::string list;
    for (const std::string_view name : timers) list += " " + std::string(name);
    return absl::InvalidArgumentError("'" + timer + "' is not a timer of " +
                                      std::string(protocol_.name()) + "; these are:" + list);
  }
  if (!node.ok()) return node.status();
  const auto which = static_cast<std::uint8_t>(found - timers.begin());
  return ByHandDone(FireTimer{*node, which, value}, "fire " + arguments,
                    "that timer is not set, or " + where + " is down or paused");
}

Debugger::Answer Debugger::DoCrash(const std::string& arguments) {
  const auto [where, loss_text] = SplitWord(arguments);
  const auto node = ParseNode(where);
  if (!node.ok()) return node.status();
  const auto loss =
      loss_text.empty() ? std::optional(DiskLoss::kUnsynced) : ParseEnum<DiskLoss>(loss_text);
  if (!loss.has_value()) {
    return absl::InvalidArgumentError(
        "'" + loss_text +
        "' is not what a disk can lose: unsynced, nothing, everything, torn, stale or corrupted");
  }
  return ByHandDone(CrashNode{*node, *loss, Duration()}, "crash " + arguments,
                    where + " is down already");
}

Debugger::Answer Debugger::DoRestart(const std::string& arguments) {
  const auto node = ParseNode(arguments);
  if (!node.ok()) return node.status();
  return ByHandDone(RestartNode{*node}, "restart " + arguments, arguments + " is up");
}

Debugger::Answer Debugger::DoInvoke(const std::string& arguments) {
  const auto [who, what] = SplitWord(arguments);
  const auto client = ParseNode(who);
  if (!client.ok()) return client.status();
  if (!client->is_client()) return absl::InvalidArgumentError(who + " is not a client");
  if (what.empty()) return absl::InvalidArgumentError("usage: `invoke CLIENT OPERATION`");
  const std::string operation = ParseJson(what).ok() ? what : JsonLine(Json(what));
  const auto status =
      protocol_.CheckOperation(timeline_.recorded().spec, operation, "the operation");
  if (!status.ok()) return status;
  return ByHandDone(InvokeOperation{*client, operation}, "invoke " + arguments,
                    "the clients of this run work by themselves");
}

absl::StatusOr<LinkPattern> Debugger::ParseLink(const std::string& text) const {
  const auto [from, to] = SplitWord(text);
  const auto link = ParseLinkPattern(to.empty() ? text : from + "<->" + to);
  if (!link.ok()) {
    return absl::InvalidArgumentError(
        "a link is written \"r0->r2\", \"r0->*\", or \"r0 r2\" for both ways, not \"" +
        text.substr(0, 64) + "\"");
  }
  for (const std::optional<NodeId>& end : {link->from, link->to}) {
    if (!end.has_value()) continue;
    if (const auto node = ParseNode(end->ToString()); !node.ok()) return node.status();
  }
  return link;
}

Debugger::Answer Debugger::DoCut(const std::string& arguments) {
  const auto link = ParseLink(arguments);
  if (!link.ok()) return link.status();
  return ByHandDone(DecideFaults{{*link}, {}, true}, "cut " + ShowLink(*link),
                    here_.run->healed() ? kHealed : ShowLink(*link) + " is cut already");
}

Debugger::Answer Debugger::DoHeal(const std::string& arguments) {
  if (arguments.empty()) return ByHandDone(HealAll{}, "heal", "the run has healed already");
  const auto link = ParseLink(arguments);
  if (!link.ok()) return link.status();
  return ByHandDone(DecideFaults{{*link}, {}, false}, "heal " + ShowLink(*link),
                    here_.run->healed() ? kHealed : ShowLink(*link) + " is not cut");
}

Debugger::Answer Debugger::DoPause(const std::string& arguments) {
  const auto node = ParseNode(arguments);
  if (!node.ok()) return node.status();
  return ByHandDone(DecideFaults{{}, {*node}, true}, "pause " + arguments,
                    here_.run->healed() ? kHealed : arguments + " is paused already");
}

Debugger::Answer Debugger::DoResume(const std::string& arguments) {
  const auto node = ParseNode(arguments);
  if (!node.ok()) return node.status();
  return ByHandDone(DecideFaults{{}, {*node}, false}, "resume " + arguments,
                    here_.run->healed() ? kHealed : arguments + " is not paused");
}

Debugger::Answer Debugger::DoChanges(const std::string&) {
  std::string text;
  for (const ByHand& done : timeline_.by_hand()) {
    text += "  after step " + std::to_string(done.step) + ": " + done.text + "\n";
  }
  return text.empty() ? "nothing was done by hand\n" : text;
}

Debugger::Answer Debugger::DoUndo(const std::string&) {
  if (!timeline_.changed()) return absl::FailedPreconditionError("nothing was done by hand");
  const std::string undone = timeline_.by_hand().back().text;
  StandAt(timeline_.Undo());
  return "undone: " + undone + "\n" + ShowLastStep();
}

Debugger::Answer Debugger::DoSave(const std::string& arguments) {
  scenario::Scenario scenario;
  RunOutputs outputs;
  outputs.scenario = &scenario;
  RunRecorder recorder(protocol_, timeline_.recorded().spec, outputs, {});
  RunTimeline::Point point = timeline_.Begin(&recorder);
  recorder.Attach(point.run.get());
  while (!stop_() && timeline_.Step(point)) {
  }
  if (!point.run->ended()) return absl::CancelledError("interrupted: nothing was saved");
  const RunOutcome outcome = point.run->outcome();
  recorder.End(outcome);
  scenario.title = source_ + (timeline_.changed() ? ", changed by hand" : "");
  for (const ByHand& done : timeline_.by_hand()) {
    scenario.why += (scenario.why.empty() ? "By hand, after step " : "; after step ") +
                    std::to_string(done.step) + ": " + done.text;
  }
  const auto written = write_(arguments, WriteScenario(scenario, protocol_.vocabulary(), ""));
  if (!written.ok()) return written;
  std::string text = arguments + ": " + std::to_string(outcome.steps) + " steps, expects " +
                     (outcome.violation.has_value() ? outcome.violation->invariant : "pass");
  if (outcome.violation.has_value() && IsFatal(outcome.violation->invariant)) return text + "\n";
  // Run the saved scenario as the `run` command would, and check that it reproduces this run.
  // Without a violation it may run longer, and then only its start is compared.
  const auto again = protocol_.RunScenario(scenario, /*without_defect=*/false, {});
  if (!again.ok()) return again.status();
  const std::string disagreement = Disagreement(scenario.expect, *again);
  const bool whole = outcome.violation.has_value() || timeline_.changed();
  bool same = !whole || again->run.fingerprint == outcome.fingerprint;
  if (!same && !outcome.violation.has_value() && again->run.steps > outcome.steps) {
    RunOutputs as_long;
    as_long.until_step = outcome.steps;
    const auto start = protocol_.RunScenario(scenario, /*without_defect=*/false, as_long);
    same = start.ok() && start->run.fingerprint == outcome.fingerprint;
  }
  if (!disagreement.empty() || !same) {
    return absl::InternalError(text + ", but it does not make the same run again: " +
                               (disagreement.empty() ? "its steps differ" : disagreement));
  }
  return text + "; run again, it does so\n";
}

// --- Completion ----------------------------------------------------------------------------------

std::vector<std::string> Debugger::Offered(Offers offers) const {
  std::vector<std::string> words;
  const auto add_nodes = [&](const std::string& behind) {
    const NodeSlots& slots = here_.run->slots();
    for (std::size_t i = 0; i < slots.nodes(); ++i) {
      words.push_back(slots.IdOf(i).ToString() + behind);
    }
  };
  switch (offers) {
    case Offers::kNothing: break;
    case Offers::kNodes: add_nodes(""); break;
    case Offers::kLinks:
      for (std::size_t i = 0; i < here_.run->slots().nodes(); ++i) {
        for (std::size_t j = 0; j < here_.run->slots().nodes(); ++j) {
          if (i == j) continue;
          words.push_back(here_.run->slots().IdOf(i).ToString() + "->" +
                          here_.run->slots().IdOf(j).ToString());
        }
      }
      break;
    case Offers::kInFlight:
      for (const InFlight& message : MessagesInFlight({})) {
        words.push_back(ShowName(message.name, protocol_.vocabulary()));
      }
      break;
    case Offers::kTimers:
      for (const std::string_view timer : protocol_.vocabulary().timers) words.emplace_back(timer);
      add_nodes("");
      break;
    case Offers::kConditions:
      words = {"message", "sent", "input", "mark", "invariant", "until",  "received",
               "reached", "is",   "and",   "or",   "not",       "changes"};
      for (const std::string_view status : protocol_.statuses()) words.push_back(AsOneWord(status));
      for (const auto& [about, text] : here_.run->GhostFacts()) words.push_back(about);
      for (const std::string_view type : protocol_.vocabulary().messages) words.emplace_back(type);
      for (const std::string_view mark : protocol_.marks()) words.push_back(AsOneWord(mark));
      add_nodes(".");
      break;
    case Offers::kCommands:
      for (const CommandInfo& command : Commands()) words.emplace_back(command.name);
      break;
  }
  return words;
}

std::vector<std::string> Debugger::Completions(std::string_view line) const {
  const std::size_t first = line.find_first_not_of(' ');
  if (first != std::string_view::npos) line.remove_prefix(first);
  const std::size_t space = line.find(' ');
  std::vector<std::string> offered;
  std::string begun(line);
  if (space == std::string_view::npos) {
    offered = Offered(Offers::kCommands);
  } else {
    const auto command = FindCommand(std::string(line.substr(0, space)));
    if (!command.ok()) return {};
    offered = Offered((*command)->offers);
    // The name of a message is two words.
    const bool whole = (*command)->offers == Offers::kInFlight;
    begun = std::string(line.substr(whole ? space + 1 : line.rfind(' ') + 1));
  }
  std::erase_if(offered, [&](const std::string& word) { return !word.starts_with(begun); });
  return offered;
}

}  // namespace stampede
