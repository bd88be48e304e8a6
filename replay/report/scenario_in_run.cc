#include "stampede/replay/report/scenario_in_run.h"

#include <algorithm>
#include <map>
#include <type_traits>
#include <utility>

#include "stampede/replay/report/plain_words.h"
#include "stampede/replay/shrink/reduce/scenario_faults.h"

namespace stampede::report {
namespace {

class Finder {
 public:
  explicit Finder(const RecordedRun& run) : run_(run) {
    for (std::size_t i = 0; i < run.steps.size(); ++i) steps_.emplace(run.steps[i].name, i);
  }

  // The first step at `at` or later.
  std::uint64_t StepAt(Time at) const {
    const auto step = std::lower_bound(run_.steps.begin(), run_.steps.end(), at,
                                       [](const Step& one, Time time) { return one.at < time; });
    if (step == run_.steps.end()) return run_.steps.size();
    return static_cast<std::uint64_t>(step - run_.steps.begin()) + 1;
  }

  // Finds the step with this input and sets `number`. Returns null if the input did not occur.
  const Step* Taken(std::uint64_t input, std::uint64_t& number) const {
    const auto found = steps_.find(
        run_.spec.layout(run_.vocabulary).WithNames(ShowInputName(input, run_.vocabulary)));
    if (found == steps_.end()) return nullptr;
    number = found->second + 1;
    return &run_.steps[found->second];
  }

  // The next operation that this client asked for.
  const Operation* Asked(NodeId client) {
    std::size_t& next = asked_[client];
    for (; next < run_.operations.size(); ++next) {
      if (run_.operations[next].client == client) return &run_.operations[next++];
    }
    return nullptr;
  }

  // The node's next note of this kind.
  const Note* Happened(const std::string& kind, NodeId node) {
    std::size_t& next = happened_[{kind, node}];
    for (; next < run_.notes.size(); ++next) {
      const Note& note = run_.notes[next];
      if (note.kind == kind && note.node == node) return &run_.notes[next++];
    }
    return nullptr;
  }

  // The next received message that matches `pattern`.
  const Message* Delivered(const MessagePattern& pattern) {
    const Message* next = nullptr;
    for (const Message& message : run_.messages) {
      if (message.received <= delivered_ || !pattern.Matches(message.name)) continue;
      if (next == nullptr || message.received < next->received) next = &message;
    }
    if (next != nullptr) delivered_ = next->received;
    return next;
  }

  // The first sent message that matches `pattern`, and with `has_fault` had a fault.
  const Message* Sent(const MessagePattern& pattern, bool has_fault) const {
    for (const Message& message : run_.messages) {
      const bool is_plain =
          !message.lost() && !message.held && message.delay == Duration() && message.name.copy == 0;
      if (pattern.Matches(message.name) && !(has_fault && is_plain)) return &message;
    }
    return nullptr;
  }

 private:
  const RecordedRun& run_;
  std::map<std::string, std::size_t> steps_;
  std::map<NodeId, std::size_t> asked_;
  std::map<std::pair<std::string, NodeId>, std::size_t> happened_;
  std::uint64_t delivered_ = 0;  // the step of the latest delivery
};

// Sets the time and step in `found` to where the action's effect is visible, whatever its trigger.
void Place(const scenario::Action& action, const RecordedRun& run, Finder& finder,
           ScenarioStepInRun& found) {
  if (const auto* on = std::get_if<scenario::OnMessages>(&action)) {
    // Show a message at the step that received it, or else at the step that sent it.
    const Message* message = finder.Sent(on->messages.front(), !on->ContentOf(0).empty());
    if (on->verb == scenario::OnMessages::Verb::kDeliver) {
      // Use the last delivery, because the author's note describes the state after it.
      for (const MessagePattern& pattern : on->messages) {
        if (const Message* delivered = finder.Delivered(pattern)) message = delivered;
      }
    }
    found.at.reset();
    if (message == nullptr) return;
    found.at = message->left;
    found.step = message->received != 0 ? message->received : message->sent_in;
  } else if (const auto* invoke = std::get_if<scenario::Invoke>(&action)) {
    const Operation* operation = finder.Asked(invoke->client);
    found.at.reset();
    if (operation == nullptr) return;
    found.step = operation->asked_in;
    found.at = run.steps[found.step - 1].at;
  } else if (const auto* crash = std::get_if<scenario::Crash>(&action)) {
    found.at.reset();
    if (crash->input.has_value()) {
      if (const Step* taken = finder.Taken(*crash->input, found.step)) found.at = taken->at;
    } else if (const Note* note = finder.Happened("crash", crash->node)) {
      found.at = note->at;
      found.step = std::max<std::uint64_t>(1, note->after_step);
    }
  } else if (const auto* fire = std::get_if<scenario::Fire>(&action)) {
    const Note* note = finder.Happened("fire", fire->node);
    found.at.reset();
    if (note == nullptr) return;
    found.at = note->at;
    found.step = std::min<std::uint64_t>(run.steps.size(), note->after_step + 1);
  }
}

}  // namespace

std::vector<ScenarioStepInRun> StepsInRun(const scenario::Scenario& scenario,
                                          const RecordedRun& run) {
  Finder finder(run);
  std::vector<ScenarioStepInRun> list;
  std::optional<Time> before = Time();
  for (const scenario::Step& step : scenario.steps) {
    ScenarioStepInRun found;
    found.text = ShowStepOf(step, run.vocabulary);
    found.plain = run.spec.layout(run.vocabulary).WithNames(InPlainWords(step, run.vocabulary));
    found.note = step.note;
    found.fault = stampede::internal::IsFault(step.action);
    if (const auto* time = std::get_if<scenario::AtTime>(&step.trigger)) {
      if (time->at <= run.outcome.end) found.at = time->at;
    } else if (const auto* after = std::get_if<scenario::AfterInput>(&step.trigger)) {
      if (const Step* taken = finder.Taken(after->input, found.step)) {
        found.at = taken->at + after->plus;
      }
    } else if (std::holds_alternative<scenario::InOrder>(step.trigger)) {
      found.at = before;
    }
    Place(step.action, run, finder, found);
    if (found.at.has_value() && found.step == 0) found.step = finder.StepAt(*found.at);
    const bool of_messages = std::holds_alternative<scenario::OnMessages>(step.action);
    if (found.at.has_value() && !of_messages) before = found.at;
    list.push_back(std::move(found));
  }
  return list;
}

}  // namespace stampede::report
