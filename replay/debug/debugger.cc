#include "stampede/replay/debug/debugger.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "stampede/core/text/number_text.h"
#include "stampede/core/text/suggest.h"

namespace stampede {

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
      {"step", "[N]", "go forward one step, or N steps", Offers::kNothing, &Debugger::DoStep},
      {"back", "[N] | until CONDITION",
       "go back one step, N steps, or to the last earlier step that met a condition",
       Offers::kConditions, &Debugger::DoBack},
      {"goto", "STEP", "go to just after that step; 0 is the start", Offers::kNothing,
       &Debugger::DoGoto},
      {"next", "NODE", "continue to the next step of a node", Offers::kNodes, &Debugger::DoNext},
      {"until", "CONDITION",
       "continue until it holds: r1 is leader, r1.view >= 2, r1.view changes, reached MARK, sent "
       "PATTERN, received PATTERN, input NAME, invariant, invariant decided changes; joined by "
       "and, or, not",
       Offers::kConditions, &Debugger::DoUntil},
      {"run", "", "continue to the end of the run", Offers::kNothing, &Debugger::DoRun},
      {"where", "", "the current step, the nodes, and the number of messages in flight",
       Offers::kNothing, &Debugger::DoWhere},
      {"list", "[N]", "the last ten events, or N", Offers::kNothing, &Debugger::DoList},
      {"show", "", "the last step as a trace line, with the contents of its messages",
       Offers::kNothing, &Debugger::DoShow},
      {"why", "", "the chain of causes that led to the last step", Offers::kNothing,
       &Debugger::DoWhy},
      {"state", "NODE[.FIELD]", "the state of a node, or a part of it", Offers::kNodes,
       &Debugger::DoState},
      {"disk", "NODE[.FIELD]", "the synced and unsynced contents of a node's disk", Offers::kNodes,
       &Debugger::DoDisk},
      {"diff", "[NODE]", "what the last step changed, or the last step of NODE", Offers::kNodes,
       &Debugger::DoDiff},
      {"invariants", "", "the state that the invariants track, such as decided values",
       Offers::kNothing, &Debugger::DoInvariants},
      {"flight", "[PATTERN]", "messages in flight, oldest first", Offers::kInFlight,
       &Debugger::DoFlight},
      {"timers", "[NODE]", "timers that are set", Offers::kNodes, &Debugger::DoTimers},
      {"deliver", "MESSAGE", "deliver the oldest matching message in flight now", Offers::kInFlight,
       &Debugger::DoDeliver},
      {"drop", "MESSAGE",
       "drop the oldest matching message in flight; with a full name, also a message that is sent "
       "later",
       Offers::kInFlight, &Debugger::DoDrop},
      {"hold", "MESSAGE", "hold back the message with that name when it is sent", Offers::kInFlight,
       &Debugger::DoHold},
      {"release", "MESSAGE", "release the oldest matching held message", Offers::kInFlight,
       &Debugger::DoRelease},
      {"fire", "TIMER NODE", "fire a timer that is set", Offers::kTimers, &Debugger::DoFire},
      {"crash", "NODE [LOSS]",
       "crash a node; LOSS is its disk loss: unsynced (default), nothing, everything, torn, stale "
       "or corrupted",
       Offers::kNodes, &Debugger::DoCrash},
      {"restart", "NODE", "restart a node that is down", Offers::kNodes, &Debugger::DoRestart},
      {"invoke", "CLIENT OPERATION", "make a client invoke an operation", Offers::kNodes,
       &Debugger::DoInvoke},
      {"cut", "LINK",
       "drop all messages on a link from now on: r0->r1, r0->*, or r0 r1 for both directions",
       Offers::kLinks, &Debugger::DoCut},
      {"pause", "NODE", "pause a node, so that it takes no steps", Offers::kNodes,
       &Debugger::DoPause},
      {"resume", "NODE", "resume a paused node", Offers::kNodes, &Debugger::DoResume},
      {"heal", "[LINK]", "restore a cut link; without LINK, end all faults permanently",
       Offers::kLinks, &Debugger::DoHeal},
      {"changes", "", "list your manual changes to the run", Offers::kNothing,
       &Debugger::DoChanges},
      {"undo", "", "undo the last manual change, and go to its step", Offers::kNothing,
       &Debugger::DoUndo},
      {"save", "FILE", "save the whole run, up to its end, as a scenario", Offers::kNothing,
       &Debugger::DoSave},
      {"help", "[COMMAND]", "describe all commands, or one", Offers::kCommands, &Debugger::DoHelp},
      {"quit", "", "exit the debugger", Offers::kNothing, &Debugger::DoQuit},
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
    text = "'" + name + "' is a prefix of several commands:";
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
  return text + "A command can be shortened to any unique prefix.\n";
}

Debugger::Answer Debugger::DoQuit(const std::string&) {
  quits_ = true;
  return "";
}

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
      for (const std::string& from : Offered(Offers::kNodes)) {
        for (const std::string& to : Offered(Offers::kNodes)) {
          if (from != to) words.push_back(from + "->" + to);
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
      for (const auto& [about, text] : here_.run->checks().Describe()) words.push_back(about);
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
