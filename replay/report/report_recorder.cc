#include "stampede/replay/report/report_recorder.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_replace.h"
#include "stampede/core/internal/time_text.h"
#include "stampede/core/internal/visit.h"
#include "stampede/core/json.h"
#include "stampede/replay/driver/protocol_run.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/unsynced_writes.h"
#include "stampede/replay/report/causal_past.h"
#include "stampede/replay/report/facts.h"
#include "stampede/replay/report/internal/timeline_recorder.h"
#include "stampede/replay/report/json_spans.h"
#include "stampede/replay/report/plain_words.h"
#include "stampede/sim/traits_of_runs.h"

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

Span SpanOf(const FaultSpans::Span& holding, std::optional<Time> end) {
  Span span;
  span.start = holding.since;
  span.end = end;
  span.amount = AmountOf(holding.fault);
  internal::Visit(
      [&span](const auto& fault) {
        span.kind = fault.kName;
        if constexpr (requires { fault.nodes; }) span.node = fault.nodes.front();
        if constexpr (requires { fault.links; }) {
          span.link = std::pair(*fault.links.front().from, *fault.links.front().to);
        }
      },
      holding.fault);
  return span;
}

}  // namespace

// Each node's state after its latest step, and the block of that step.
struct ReportRecorder::States {
  struct Known {
    std::string state = "null";
    std::uint64_t block = ~std::uint64_t{0};
  };
  std::map<NodeId, Known> of;
};

ReportRecorder::ReportRecorder(std::uint64_t details_from, std::uint64_t steps)
    // Round down to the start of a block, because each block begins with complete states.
    : details_from_(details_from - (details_from - 1) % kStepsInBlock),
      states_(std::make_unique<States>()),
      timeline_(std::make_unique<TimelineRecorder>(steps)) {}

ReportRecorder::~ReportRecorder() = default;

void ReportRecorder::OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) {
  run_.protocol = protocol.name();
  run_.title = protocol.title();
  run_.spec = spec;
  run_.vocabulary = protocol.vocabulary();
  run_.message_types = Owned(run_.vocabulary.messages);
  run_.timers = Owned(run_.vocabulary.timers);
  run_.marks = Owned(protocol.marks());
  run_.invariants = protocol.invariants();
  run_.facts = FactsOf(protocol, spec);
  run_.details_from = details_from_;
  timeline_->OnBegin(protocol, spec);
}

void ReportRecorder::OnRun(const AnyRun& run) {
  any_run_ = &run;
  timeline_->OnRun(run);
}

Time ReportRecorder::now() const {
  return any_run_ == nullptr ? Time() : any_run_->now();
}

void ReportRecorder::Note(Time at, std::string kind, std::optional<NodeId> node,
                          const std::string& text) {
  run_.notes.push_back({at, run_.steps.size(), std::move(kind), node,
                        run_.spec.layout(run_.vocabulary).WithNames(text)});
}

void ReportRecorder::OnStep(const StepView& view) {
  const std::uint64_t number = run_.steps.size() + 1;
  Step step;
  step.at = view.at;
  step.node = view.node;
  step.input = view.input;
  step.name = ShowInputName(view.cause.packed_name, run_.vocabulary);
  const std::uint64_t sync_cause = causes_.OnStep(view);
  step.because = sync_cause != 0 ? sync_cause : view.cause.step;
  step.crashed = view.crashed;
  step.marks.assign(view.marks.begin(), view.marks.end());
  if (view.input == InputKind::kBoot) ComeUp(view.node, view.at);
  if (view.input == InputKind::kReceive) {
    if (const auto found = under_way_.find(view.cause.packed_name); found != under_way_.end()) {
      Message& message = run_.messages[found->second];
      step.message = static_cast<std::ptrdiff_t>(found->second);
      step.because = message.sent_in;
      message.received = number;
      message.ended = view.at;
      message.end = MessageEnd::kReceived;
      under_way_.erase(found);
    }
  }
  step.wrote = std::ranges::count(view.effects, EffectKind::kWrite, &EffectView::kind) > 0;
  const ClusterLayout layout = run_.spec.layout(run_.vocabulary);
  const auto& text = dynamic_cast<const internal::StepText&>(*view.text);
  const std::string input = text.Input(view);
  const std::string done = text.ShowEffects(view);
  step.input_text = layout.WithNames(step.name + (input.empty() ? "" : " " + input));
  step.text = step.input_text + (done.empty() ? "" : "  =>  " + layout.WithNames(done));
  step.name = layout.WithNames(step.name);
  if (!view.node.is_client() && any_run_ != nullptr) {
    step.summary = any_run_->summaries()[view.node.index()];
  }
  AddOperations(view);
  timeline_->OnStep(view);
  if (number >= details_from_) AddDetails(view, step);
  if (number == 1 && any_run_ != nullptr) hides_state_ = HidesState(*any_run_);
  step.changed |= hides_state_;
  NoteEarlyTimer(view);
  run_.steps.push_back(std::move(step));
  if (number >= details_from_ || number % kStepsInBlock == 1) NoteChecks();
}

void ReportRecorder::NoteChecks() {
  const auto* own = dynamic_cast<const internal::ProtocolRun*>(any_run_);
  if (own == nullptr) return;
  own->checked().checks().Count([this](const internal::Judged& judged) {
    if (!judged.is_on || judged.count == 0) return;
    const std::string part = judged.part.empty() ? "" : std::string(judged.part) + ".";
    run_.checked_from.try_emplace(part + std::string(judged.check), run_.steps.size());
  });
  run_.checked_from.try_emplace("assertions", 1);  // nothing counts them
}

// A walk fires a timer early by making several clocks jump, that of the timer's node the most.
void ReportRecorder::NoteEarlyTimer(const StepView& view) {
  if (view.input != InputKind::kExpire || !jumps_.contains(view.node) ||
      StepsAreOpaque(run_.vocabulary))
    return;
  report::Note& note = run_.notes[note_of_jumps_];
  const Duration jump = jumps_[view.node];
  if (note.at != view.at ||
      std::ranges::any_of(jumps_, [jump](const auto& other) { return other.second > jump; }))
    return;
  note.node = view.node;
  note.kind = "early-timer";
  note.after_step = view.step - 1;
  note.text = "the " + run_.timers[view.timer] + " timer of " + run_.NameOf(view.node) +
              " fires early: " + (jumps_.size() > 1 ? "clocks jump" : "its clock jumps") + " by " +
              ShowDuration(jump);
}

void ReportRecorder::AddDetails(const StepView& view, Step& step) {
  const std::string text = view.TraceLine();
  const std::vector<JsonSpan> line = PartsOfJson(text);
  const std::vector<JsonSpan> input = PartsOfJson(PartOfJson(line, "input"));
  Json knows = Json::array();
  if (any_run_ != nullptr) {
    for (const auto& [about, fact] : any_run_->GhostFacts()) {
      if (!fact.empty()) knows.push_back({about, fact});
    }
  }
  step.detail.append("\"now\":").append(PartOfJson(input, "now"));
  step.detail.append(",\"input\":").append(PartOfJson(input, "event"));
  step.detail.append(",\"effects\":").append(PartOfJson(line, "effects"));
  step.detail.append(",\"log\":").append(PartOfJson(line, "log", "[]"));
  step.detail.append(",\"knows\":").append(JsonLine(knows));

  States::Known& known = states_->of[view.node];
  std::string state = view.text->State();
  const std::uint64_t block = run_.steps.size() / kStepsInBlock;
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
  const std::uint64_t number = run_.steps.size() + 1;
  std::vector<std::size_t>& asked = asked_[view.node];
  if (view.input == InputKind::kInvoke) {
    asked.push_back(run_.operations.size());
    run_.operations.push_back({view.node, number, 0, text(*ParseJson(view.text->Operation())), ""});
  }
  for (std::size_t i = 0; i < view.effects.size(); ++i) {
    const std::uint64_t nth = view.effects[i].operation.value();
    if (view.effects[i].kind != EffectKind::kReturn || nth == 0 || nth > asked.size()) continue;
    Operation& operation = run_.operations[asked[nth - 1]];
    operation.answered_in = number;
    operation.answer = text((*ParseJson(view.TraceLine()))["effects"][i]["return"]);
  }
}

void ReportRecorder::OnSent(const MessageName& name, const MessageFault& fault, Time arrival) {
  Message message;
  message.name = name;
  message.left = now();
  message.ended = arrival;
  message.delay = fault.delay;
  message.held = fault.hold;
  message.sent_in = causes_.OnSent(name);
  timeline_->OnSent(name, fault, arrival);
  const auto add = [this](const Message& one) {
    under_way_[one.name.Packed()] = run_.messages.size();
    run_.messages.push_back(one);
  };
  add(message);
  if (!fault.duplicate) return;
  message.name.copy = 1;
  message.ended = arrival + fault.copy_delay;
  message.delay = fault.delay + fault.copy_delay;
  add(message);
}

Message* ReportRecorder::Find(const MessageName& name) {
  const auto found = under_way_.find(name.Packed());
  return found == under_way_.end() ? nullptr : &run_.messages[found->second];
}

std::string ReportRecorder::Show(const MessageName& name) const {
  return ShowName(name, run_.vocabulary);
}

void ReportRecorder::OnLost(const MessageName& name, Loss why) {
  timeline_->OnLost(name, why);
  NoteLost(name, why);
}

void ReportRecorder::NoteLost(const MessageName& name, Loss why) {
  Message* message = Find(name);
  if (message == nullptr) return;
  message->ended = now();
  switch (why) {
    case Loss::kDropped: message->end = MessageEnd::kDropped; break;
    case Loss::kCut: message->end = MessageEnd::kCut; break;
    case Loss::kReceiverDown: message->end = MessageEnd::kReceiverDown; break;
    case Loss::kConnectionBroken: message->end = MessageEnd::kConnectionBroken; break;
  }
  under_way_.erase(name.Packed());
}

void ReportRecorder::OnReleased(const MessageName& name, const ReleasePoint&) {
  Note(now(), "release", std::nullopt, Show(name) + " is released");
}

void ReportRecorder::OnWindow(std::uint64_t window, const FaultState& faults) {
  timeline_->OnWindow(window, faults);
  SetFaults(Time() + run_.spec.settings.window * static_cast<std::int64_t>(window), faults);
}

void ReportRecorder::SetFaults(Time at, const FaultState& faults) {
  FaultSpans::Change change = faults_.Set(at, faults);
  if (!change.instants.empty()) {
    jumps_.clear();
    fault::ClockJump all;
    for (const fault::ClockJump& jump : fault::ClockJump::In(faults)) {
      all.by = std::max(all.by, jumps_[all.nodes.emplace_back(jump.nodes.front())] = jump.by);
    }
    note_of_jumps_ = run_.notes.size();
    Note(at, std::string(fault::ClockJump::kName), all.nodes.front(),
         InPlainWords(all) + (Unite(change.instants).size() > 1 ? " or less" : ""));
  }
  Close(change.ended, at);
}

void ReportRecorder::Close(const std::vector<FaultSpans::Span>& spans, std::optional<Time> end) {
  for (const FaultSpans::Span& span : spans) run_.spans.push_back(SpanOf(span, end));
}

void ReportRecorder::GoDown(NodeId node, Time at, DiskLoss loss, Duration down) {
  // A scenario may crash a node after healing: a "settle" step heals at once, and a crash with a
  // trigger comes later. Then healing did not end all faults, and at time 0 it is not worth a note.
  if (const auto heal = std::ranges::find(run_.notes, "heal", &report::Note::kind);
      heal != run_.notes.end()) {
    if (heal->at == Time()) {
      run_.notes.erase(heal);
    } else {
      heal->text = absl::StrReplaceAll(heal->text, {{"all faults", "the faults so far"}});
    }
  }
  Note(at, "crash", node,
       node.ToString() + " crashes" + internal::ShowDiskLoss(loss) +
           (down == Duration() ? "" : ", for " + ShowDuration(down)));
  Span span;
  span.kind = "down";
  span.node = node;
  span.start = at;
  down_[node] = std::move(span);
}

void ReportRecorder::ComeUp(NodeId node, Time at) {
  const auto down = down_.find(node);
  if (down == down_.end()) return;
  down->second.end = at;
  run_.spans.push_back(std::move(down->second));
  down_.erase(down);
  Note(at, "restart", node, node.ToString() + " restarts");
}

void ReportRecorder::OnCrash(const CrashPoint& crash) {
  timeline_->OnCrash(crash);
  GoDown(crash.node, now(), crash.loss, crash.down);
}

void ReportRecorder::OnHeal(const FaultState& lasting) {
  timeline_->OnHeal(lasting);
  run_.healed_after = run_.steps.size();
  Close(faults_.Clear(), now());
  SetFaults(now(), lasting);
  Note(now(), "heal", std::nullopt,
       FaultsIn(lasting).empty() ? "all faults end" : "all faults end except the permanent ones");
}

void ReportRecorder::OnCommand(const stampede::Command& command, Time at) {
  timeline_->OnCommand(command, at);
  if (const auto* fire = std::get_if<FireTimer>(&command)) {
    const std::string& name = run_.timers[fire->timer];
    const std::string node = fire->node.ToString();
    Note(at, "fire", fire->node,
         run_.vocabulary.IsCommand(fire->timer)
             ? node + " runs " + name
             : "the " + name + " timer of " + node + " is fired");
  } else if (const auto* deliver = std::get_if<DeliverMessage>(&command)) {
    Note(at, "deliver", std::nullopt, Show(deliver->message) + " is delivered");
  } else if (const auto* release = std::get_if<ReleaseMessage>(&command)) {
    Note(at, "release", std::nullopt, Show(release->message) + " is released");
  } else if (const auto* drop = std::get_if<DropMessage>(&command)) {
    Note(at, "drop", std::nullopt, Show(drop->message) + " is dropped");
    NoteLost(drop->message, Loss::kDropped);
  } else if (const auto* crash = std::get_if<CrashNode>(&command)) {
    if (any_run_ != nullptr && any_run_->IsUp(crash->node)) {
      GoDown(crash->node, at, crash->loss, crash->down);
    }
  } else if (const auto* upgrade = std::get_if<UpgradeNode>(&command)) {
    Note(at, "upgrade", upgrade->node,
         upgrade->node.ToString() + " will next start in version " +
             std::to_string(upgrade->version));
  } else if (const auto* change = std::get_if<ChangeFaults>(&command)) {
    SetFaults(at, change->faults);
  }  // other commands are recorded by OnStep(), OnCrash() and OnHeal()
}

void ReportRecorder::OnEnd(const RunOutcome& outcome) {
  run_.outcome = outcome;
  NoteChecks();
  timeline_->OnEnd(outcome);
  run_.timeline = timeline_->Take().timeline;
  run_.told = timeline_->lines().Ranked(outcome.violation, {run_.spec.replicas, run_.spec.clients});
  run_.hosts = timeline_->lines().Hosts();
  Close(faults_.Clear(), std::nullopt);
  for (auto& [node, span] : down_) run_.spans.push_back(std::move(span));
  down_.clear();
  std::stable_sort(run_.spans.begin(), run_.spans.end(),
                   [](const Span& a, const Span& b) { return a.start < b.start; });
  if (any_run_ != nullptr) {
    any_run_->ForEachInFlight([this](const MessageName& name, bool held, std::uint64_t) {
      if (Message* message = Find(name); message != nullptr && held)
        message->end = MessageEnd::kHeld;
    });
  }
  any_run_ = nullptr;
}

}  // namespace stampede::report
