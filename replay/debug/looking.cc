// The debugger's commands that show the run where it stands.
#include <algorithm>
#include <optional>

#include "stampede/core/text/time_text.h"
#include "stampede/replay/debug/debugger.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/replayer.h"
#include "stampede/replay/internal/unsynced_writes.h"
#include "stampede/replay/state_text.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

std::string StepName(std::uint64_t step) {
  return step == 0 ? "the start" : "step " + std::to_string(step);
}

// Takes the step again, and returns it as `write` writes it.
std::string TextOfStep(RunTimeline& timeline, std::uint64_t number,
                       std::string (StepText::*write)() const) {
  struct Keeper final : RunObserver {
    void OnStep(const StepView& step) override { text = (StepText(step).*write)(); }
    std::string (StepText::*write)() const = nullptr;
    std::string text;
  } keeper;
  keeper.write = write;
  RunTimeline::Point point = timeline.At(number - 1);
  point.run->Observe(&keeper);
  timeline.Step(point);
  return keeper.text;
}

}  // namespace

std::string Debugger::Introduction() const {
  const Recording& recorded = timeline_.recorded();
  std::string text =
      source_ + ": " + std::to_string(recorded.outcome.steps) + " steps of " +
      std::string(protocol_.name()) + " with " + std::to_string(recorded.spec.replicas) +
      (recorded.spec.settings.byzantine.twins.empty() ? " replicas and "
                                                      : " replicas, including twins, and ") +
      std::to_string(recorded.spec.clients) + (recorded.spec.clients == 1 ? " client" : " clients");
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
  if (first > 1 && !point.run->healed())
    story.SetFaultsSilently(RecordedAdversaryOf(*point.run).Now());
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
  RunOutcome outcome = here_.run->outcome();
  // A recording has the commands of a scenario, but not its checks.
  if (const RunOutcome& recorded = timeline_.recorded().outcome;
      recorded.violation.has_value() && recorded.violation->invariant == kScenarioName &&
      !timeline_.changed())
    outcome.violation = recorded.violation;
  if (outcome.violation.has_value()) {
    std::string text =
        "VIOLATION " + outcome.violation->invariant + "\n  " + outcome.violation->summary + "\n";
    for (const std::string& detail : outcome.violation->details) text += "    " + detail + "\n";
    return text;
  }
  std::string text = "The run ends after step " + std::to_string(outcome.steps) + ", ";
  switch (outcome.ending) {
    case Ending::kHalted:
      text += "with work unfinished: the failures exceeded the protocol's fault model";
      break;
    case Ending::kStuck: text += "stuck: what it waits for never happens"; break;
    case Ending::kExcused: text += "with a failure that is not counted as a violation"; break;
    case Ending::kBrief: text += "as a safety-only run, which is not checked for liveness"; break;
    case Ending::kInterrupted: text += "interrupted"; break;
    default:
      text += timeline_.recorded().outcome.ending == Ending::kInterrupted && !timeline_.changed()
                  ? "at the end of its record"
                  : "and no invariant was violated";
  }
  return text + (outcome.undecided ? "; undecided: a check gave up.\n" : ".\n");
}

std::string Debugger::Summary(NodeId node) const {
  const CheckedRun& run = *here_.run;
  const FaultState faults = RecordedAdversaryOf(*here_.run).Now();
  const bool paused = !run.healed() && faults.node(run.slots().SlotOf(node)).paused;
  return (paused ? "paused, " : "") + OwnSummary(node);
}

std::string Debugger::OwnSummary(NodeId node) const {
  const CheckedRun& run = *here_.run;
  if (!run.IsUp(node)) return "down";
  if (node.is_client())
    return run.world().IsWaiting(node.index()) ? "waits for a response" : "idle";
  const ReplicaSummary& summary = run.summaries()[node.index()];
  std::string text = summary.leading ? "primary" : summary.serving ? "serving" : "not serving";
  if (summary.recovering) text += ", recovering";
  if (!summary.member) text += ", outside the group";
  return text + ", term " + std::to_string(summary.term) + ", last " +
         std::to_string(summary.last) + ", committed " + std::to_string(summary.committed);
}

Debugger::Answer Debugger::DoWhere(const std::string&) {
  const CheckedRun& run = *here_.run;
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
  text += "  " + std::to_string(run.world().network().in_flight()) + " messages in flight, " +
          std::to_string(run.world().network().held()) + " of them held\n";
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
  for (const auto& [about, fact] : here_.run->checks().Describe()) {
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
  return TextOfStep(timeline_, position(), &StepText::TraceLine) + "\n";
}

Debugger::Answer Debugger::DoWhy(const std::string&) {
  if (position() == 0) return absl::FailedPreconditionError("no step has been taken yet");
  constexpr int kMost = 12;
  std::string text;
  std::uint64_t step = position();
  for (int i = 0; step > 0; ++i) {
    if (i == kMost) return text + "    ... and what led to that\n";
    const std::string shown = TextOfStep(timeline_, step, &StepText::Show);
    text += shown.substr(0, shown.find('\n')) + "\n";  // without what the step logged
    step = watcher_.CauseOf(step);
  }
  return text;
}

Debugger::Answer Debugger::DoState(const std::string& arguments) {
  const std::size_t dot = std::min(arguments.find('.'), arguments.size());
  const auto node = ParseNode(arguments.substr(0, dot));
  if (!node.ok()) return node.status();
  const std::string path = dot < arguments.size() ? arguments.substr(dot + 1) : "";
  const std::string state = StateOf(*here_.run, *node);
  const auto shown = ShowState(state, path);
  if (!shown.ok()) return shown.status();
  return arguments + " after " + StepName(position()) + ":\n" + *shown;
}

Debugger::Answer Debugger::DoDisk(const std::string& arguments) {
  const std::size_t dot = std::min(arguments.find('.'), arguments.size());
  const auto node = ParseNode(arguments.substr(0, dot));
  if (!node.ok()) return node.status();
  const auto shown =
      ShowState(DiskOf(*here_.run, *node), dot < arguments.size() ? arguments.substr(dot + 1) : "");
  if (!shown.ok()) return shown.status();
  internal::UnsyncedWrites unsynced;
  RunTimeline::Point point = timeline_.At(0);
  point.run->Observe(&unsynced);
  while (point.step() < position() && timeline_.Step(point)) {
  }
  const std::string waiting = here_.run->IsUp(*node) ? unsynced.Show(*node) : "";
  return "the disk of " + arguments + " after " + StepName(position()) + ":\n" + *shown +
         (waiting.empty() ? "" : "not synced: " + waiting + "\n");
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
  const auto changes = StateChanges(StateOf(*before.run, node), StateOf(*after.run, node));
  std::string text = node.ToString() + " in step " + std::to_string(step) +
                     (changes.empty() ? ": nothing changes\n" : ":\n");
  for (const std::string& change : changes) text += "  " + change + "\n";
  return text;
}

std::vector<Debugger::InFlight> Debugger::MessagesInFlight(const MessagePattern& pattern) const {
  std::vector<InFlight> found;
  here_.run->world().network().ForEachInFlight(
      [&](const MessageName& name, bool held, std::uint64_t sent_in) {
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
  ForEachTimer(*here_.run, [&](NodeId node, std::uint64_t name, Time due) {
    if (only.has_value() && node != *only) return;
    const std::string value = TimerValue(*here_.run, name);
    text += "  " + ShowInputName(name, protocol_.vocabulary()) +
            (value.empty() ? "" : " " + value) +
            (manual ? ", fires only on command\n" : ", due at " + ShowMilliseconds(due) + "\n");
  });
  return text.empty() ? "none\n" : text;
}

}  // namespace stampede
