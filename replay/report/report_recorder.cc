#include "stampede/replay/report/report_recorder.h"

#include <algorithm>
#include <utility>

#include "stampede/core/text/json.h"
#include "stampede/core/text/json_writer.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/values/visit.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/json_difference.h"
#include "stampede/replay/internal/json_spans.h"
#include "stampede/replay/report/facts.h"
#include "stampede/replay/report/plain_words.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::report {
namespace {

std::vector<std::string> Owned(std::span<const std::string_view> names) {
  return {names.begin(), names.end()};
}

// The fault's amount as text: "5ms" for `{"slow-node": ["r1"], "by": "5ms"}`; "" if it has none.
std::string AmountOf(const TimedFault& fault) {
  return internal::Visit(
      [](const auto& one) -> std::string {
        if constexpr (requires { one.by; }) return ShowDuration(one.by);
        if constexpr (requires { one.rate; }) return ShowRate(one.rate);
        return "";
      },
      fault);
}

Span SpanOf(const FaultPeriod& period) {
  Span span;
  span.start = period.start;
  span.end = period.end;
  span.amount = AmountOf(period.fault);
  internal::Visit(
      [&span](const auto& fault) {
        span.kind = fault.kName;
        if constexpr (requires { fault.nodes; }) span.node = fault.nodes.front();
        if constexpr (requires { fault.links; }) {
          span.link = std::pair(*fault.links.front().from, *fault.links.front().to);
        }
      },
      period.fault);
  return span;
}

}  // namespace

ReportRecorder::ReportRecorder(std::uint64_t details_from, std::uint64_t steps)
    : TimelineRecorder(steps) {
  // Round down to the start of a block, because each block begins with complete states.
  recorded_.details_from = details_from - (details_from - 1) % kStepsInBlock;
}

void ReportRecorder::OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) {
  recorded_.protocol = protocol.name();
  recorded_.title = protocol.title();
  recorded_.spec = spec;
  recorded_.vocabulary = protocol.vocabulary();
  recorded_.message_types = Owned(recorded_.vocabulary.messages);
  recorded_.timers = Owned(recorded_.vocabulary.timers);
  recorded_.marks = Owned(protocol.marks());
  recorded_.invariants = protocol.invariants();
  recorded_.facts = FactsOf(protocol, spec);
  TimelineRecorder::OnBegin(protocol, spec);
}

void ReportRecorder::AddNote(Time at, std::string_view kind, std::optional<NodeId> node,
                             const std::string& text) {
  const std::string subject = node.has_value() ? node->ToString() + " " : "";
  recorded_.notes.push_back({at, recorded_.steps.size(), std::string(kind), node,
                             events().layout.WithNames(subject + text)});
}

void ReportRecorder::AddStep(const StepView& view, const Arrival& arrival) {
  TimelineRecorder::AddStep(view, arrival);
  const std::uint64_t number = recorded_.steps.size() + 1;
  if (view.input == InputKind::kBoot && down_.contains(view.node)) {
    recorded_.spans.emplace_back(std::move(down_.extract(view.node).mapped())).end = view.at;
    AddNote(view.at, "restart", view.node, "restarts");
  }
  if (arrival.includes_jump) recorded_.notes.pop_back();
  if (arrival.timing_type == "early")
    AddNote(view.at, "early-timer", view.node, TypeOfInput(view) + ", " + arrival.timing);
  Step step;
  step.at = view.at;
  step.node = view.node;
  step.input = view.input;
  step.name = ShowInputName(view.cause.packed_name, recorded_.vocabulary);
  step.because = view.cause.step;
  if (arrival.message.has_value()) step.message = static_cast<std::ptrdiff_t>(*arrival.message);
  step.crashed = view.crashed;
  step.marks.assign(view.marks.begin(), view.marks.end());
  step.wrote = std::ranges::count(view.effects, EffectKind::kWrite, &EffectView::kind) > 0;
  const ClusterLayout& layout = events().layout;
  const StepText text(view);
  const std::string input = text.Input();
  const std::string done = text.ShowEffects();
  step.input_text = layout.WithNames(step.name + (input.empty() ? "" : " " + input));
  step.text = step.input_text + (done.empty() ? "" : "  =>  " + layout.WithNames(done));
  step.name = layout.WithNames(step.name);
  if (!view.node.is_client() && run() != nullptr) {
    step.summary = run()->summaries()[view.node.index()];
  }
  AddOperations(view);
  if (number >= recorded_.details_from) AddDetails(view, step);
  step.changed |= events().hides_state;
  recorded_.steps.push_back(std::move(step));
  if (number >= recorded_.details_from || number % kStepsInBlock == 1) NoteChecks();
}

void ReportRecorder::NoteChecks() {
  if (run() == nullptr) return;
  run()->checks().Count([this](const internal::Judged& judged) {
    if (!judged.is_on || judged.count == 0) return;
    const std::string part = judged.part.empty() ? "" : std::string(judged.part) + ".";
    recorded_.checked_from.try_emplace(part + std::string(judged.check), recorded_.steps.size());
  });
  recorded_.checked_from.try_emplace("assertions", 1);  // nothing counts them
}

void ReportRecorder::AddDetails(const StepView& view, Step& step) {
  const std::string text = StepText(view).TraceLine();
  const std::vector<JsonSpan> line = PartsOfJson(text);
  const std::vector<JsonSpan> input = PartsOfJson(PartOfJson(line, "input"));
  stampede::internal::JsonTextWriter knows;
  knows.BeginList();
  if (run() != nullptr) {
    for (const auto& [about, fact] : run()->checks().Describe()) {
      if (fact.empty()) continue;
      knows.BeginList();
      knows.String(about);
      knows.String(fact);
      knows.End();
    }
  }
  knows.End();
  step.detail.append("\"now\":").append(PartOfJson(input, "now"));
  step.detail.append(",\"input\":").append(PartOfJson(input, "event"));
  step.detail.append(",\"effects\":").append(PartOfJson(line, "effects"));
  step.detail.append(",\"log\":").append(PartOfJson(line, "log", "[]"));
  step.detail.append(",\"knows\":").append(knows.text());
  step.detail.shrink_to_fit();

  KnownState& known = states_[view.node];
  std::string state = StepText(view).State();
  const std::uint64_t block = recorded_.steps.size() / kStepsInBlock;
  std::string changes = StateChangesText(known.state, state);
  step.changed = changes != "[]";
  step.state = known.block == block ? std::move(changes) : "[[[]," + state + "]]";
  known = {std::move(state), block};
}

void ReportRecorder::AddOperations(const StepView& view) {
  if (!view.node.is_client()) return;
  const auto text = [](const Json& value) {
    return value.is_string() ? value.get<std::string>() : JsonLine(value);
  };
  const std::uint64_t number = recorded_.steps.size() + 1;
  std::vector<std::size_t>& asked = asked_[view.node];
  if (view.input == InputKind::kInvoke) {
    asked.push_back(recorded_.operations.size());
    recorded_.operations.push_back(
        {view.node, number, 0, text(*ParseJson(StepText(view).Operation())), ""});
  }
  for (std::size_t i = 0; i < view.effects.size(); ++i) {
    const std::uint64_t nth = view.effects[i].operation.value();
    if (view.effects[i].kind != EffectKind::kReturn || nth == 0 || nth > asked.size()) continue;
    Operation& operation = recorded_.operations[asked[nth - 1]];
    operation.answered_in = number;
    operation.answer = text((*ParseJson(StepText(view).TraceLine()))["effects"][i]["return"]);
  }
}

void ReportRecorder::AddIncident(const Incident& incident) {
  using Kind = Incident::Kind;
  TimelineRecorder::AddIncident(incident);
  // Spans and messages show these.
  if (incident.kind == Kind::kFaultsBegin || incident.kind == Kind::kFaultsEnd ||
      incident.kind == Kind::kDrop || incident.kind == Kind::kLoss)
    return;
  AddNote(incident.at, EnumName(incident.kind), incident.node, incident.text);
  if (incident.kind == Kind::kCrash && incident.node.has_value())
    down_.try_emplace(*incident.node, Span{"down", incident.node, {}, incident.at, {}, ""});
}

void ReportRecorder::AddMessage(const Message& message) {
  TimelineRecorder::AddMessage(message);
  recorded_.messages.resize(std::max(recorded_.messages.size(), message.index + 1));
  recorded_.messages[message.index] = message;
  if (const Output* output = OutputOf(message)) recorded_.messages[message.index].key = output->key;
}

void ReportRecorder::AddPeriod(const FaultPeriod& period) {
  TimelineRecorder::AddPeriod(period);
  recorded_.spans.push_back(SpanOf(period));
}

// The timeline shows the fields of a node, so the diagram should call its term as they do.
void ReportRecorder::FindTermWord() {
  const RunEvent* newest = nullptr;
  const auto term_of = [this](const RunEvent* event) {
    return recorded_.steps[event->step - 1].summary.term;
  };
  for (const RunEvent& event : events().events) {
    if (event.state == nullptr || event.node.value_or(NodeId()).is_client()) continue;
    if (newest == nullptr || term_of(&event) >= term_of(newest)) newest = &event;
  }
  if (newest == nullptr) return;
  for (const char* word : {"term", "view", "ballot", "round"}) {
    const auto holds_term = [&](const Change& field) {
      return field.path.find(word) != std::string::npos &&
             field.after == std::to_string(term_of(newest));
    };
    if (std::ranges::none_of(*newest->state, holds_term)) continue;
    recorded_.term_word = word;
    return;
  }
}

void ReportRecorder::OnEnd(const RunOutcome& outcome) {
  TimelineRecorder::OnEnd(outcome);
  recorded_.outcome = outcome;
  NoteChecks();
  FindTermWord();
  recorded_.healed_after = events().healed_after;
  recorded_.timeline = TakeTimeline().timeline;
  recorded_.told = lines().Ranked(outcome.violation, events().nodes);
  recorded_.hosts = lines().Hosts();
  for (auto& [node, span] : down_) recorded_.spans.push_back(std::move(span));
  std::ranges::stable_sort(recorded_.spans, {}, &Span::start);
}

}  // namespace stampede::report
