#include "stampede/replay/report/internal/timeline_recorder.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "stampede/core/calls/calls.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/json_writer.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/time_text.h"
#include "stampede/invariants/internal/response_text.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/json_spans.h"
#include "stampede/replay/report/internal/state_differences.h"
#include "stampede/replay/report/internal/timeline_calls.h"
#include "stampede/replay/report/internal/timeline_rule.h"
#include "stampede/replay/report/named_in_text.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/sim/check_marks.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::report {
namespace {

constexpr char kJumpType[] = "clock jump";

// Writes only the end of each long log, or a step would cost as much as its node's log is long. The
// other entries keep their places, so that two states can be compared by index.
class LogEndWriter final : public stampede::internal::JsonTextWriter {
 public:
  static constexpr std::string_view kSkipped = R"("...")";

  std::uint64_t FirstWanted(std::uint64_t first, std::uint64_t last,
                            absl::FunctionRef<std::uint64_t(std::uint64_t)>) override {
    constexpr std::uint64_t kEntries = 32;
    for (; first + kEntries <= last; ++first) String("...");
    return first;
  }
};

// A bare value, as of a register's write or read, would not look like an operation.
std::string OperationOf(const StepView& view) {
  const std::string text = StepText(view).Input();
  const bool is_bare = text == "none" || text.find_first_not_of("-0123456789") == text.npos;
  return is_bare ? "operation " + text : std::string(stampede::internal::WithoutQuotes(text));
}

// A message is an object with one key, the name of its type.
std::string_view FieldsOf(std::string_view message) {
  return message.starts_with("{\"") ? PartsOfJson(message)[0].value : "";
}

// The fields of the message that a trace's line receives.
std::string_view MessageOf(std::string_view json) {
  for (const char* key : {"input", "event", "Receive", "message"})
    json = json.starts_with('{') ? PartOfJson(PartsOfJson(json), key) : "";
  return FieldsOf(json);
}

bool HasEffect(const StepView& view, EffectKind kind) {
  return std::ranges::count(view.effects, kind, &EffectView::kind) > 0;
}

// An edit of core/disk.h is a batch, or has a verb with its table, and then a key, a value or both.
// `values` has what earlier edits have put under each key, so that only the changes are shown.
void AddEdit(std::string_view write, std::map<std::string, std::string>& values,
             std::vector<Change>& writes) {
  const std::vector<JsonSpan> parts =
      write.starts_with('{') ? PartsOfJson(write) : std::vector<JsonSpan>();
  if (const std::string_view batch = PartOfJson(parts, "batch"); batch.starts_with('[')) {
    for (const JsonSpan& edit : PartsOfJson(batch)) AddEdit(edit.value, values, writes);
    return;
  }
  if (parts.size() < 2) return writes.push_back({"record", "", std::string(write)});
  const std::string_view key = PartOfJson(parts, "key", "");
  const std::string table = PlainValue(parts[0].value);
  if (key.empty())
    return writes.push_back(
        {table + " " + PlainValue(parts[0].key), "", std::string(parts[1].value)});
  const std::string path = table + "." + PlainValue(key);
  const std::string value(PartOfJson(parts, "value"));
  const std::string before = std::exchange(values[path], value);
  if (before == value) return writes.push_back({path, "", value});
  for (Change& change : ChangesBetween(before, value, path)) writes.push_back(std::move(change));
}

// Of a whole record, the fields in which it differs from the one on the disk.
// The disk may be large, so `disk_keys` remembers the names of its fields.
std::vector<Change> WritesOf(const StepView& view, std::optional<std::string>& disk_keys,
                             std::map<std::string, std::string>& values) {
  const std::string line = StepText(view).TraceLine();
  const auto keys_of = [](std::string_view json) {
    std::string keys;
    for (const JsonSpan& part : json.starts_with('{') ? PartsOfJson(json) : std::vector<JsonSpan>())
      keys += part.key;
    return keys;
  };
  if (!disk_keys.has_value()) disk_keys = keys_of(DiskOf(*view.run, view.node));
  std::vector<Change> writes;
  for (const JsonSpan& effect : PartsOfJson(PartOfJson(PartsOfJson(line), "effects"))) {
    const std::string_view write = PartOfJson(PartsOfJson(effect.value), "write", "");
    if (write.empty()) continue;
    if (!disk_keys->empty() && keys_of(write) == *disk_keys) {
      writes = ChangesBetween(DiskOf(*view.run, view.node), write);
    } else {
      AddEdit(write, values, writes);
    }
  }
  return writes;
}

}  // namespace

void TimelineRecorder::OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) {
  RunTracker::OnBegin(protocol, spec);
  for (const std::string_view mark : protocol.marks()) marks_.emplace_back(mark);
  has_calls_ = std::ranges::count(words().timers, CallTimer::kTypeName) > 0;
  all_.nodes = {spec.replicas, spec.clients};
  all_.layout = spec.layout(words());
}

// --- Between steps -------------------------------------------------------------------------------

bool TimelineRecorder::IsInGap(std::uint64_t step) const {
  return step > kStepsAtEachEnd && step + kStepsAtEachEnd <= steps_ && !StepsAreOpaque(words());
}

RunEvent& TimelineRecorder::AddBetween(RowKind kind, std::string text) {
  all_.events.push_back({kind, all_.links.size(), now()});
  RunEvent& event = all_.events.back();
  event.text = std::move(text);
  event.faults = kind == RowKind::kFault ? 1 : 0;
  return event;
}

void TimelineRecorder::CountInGap(std::uint64_t steps, std::uint64_t faults) {
  RunEvent& gap =
      all_.events.back().kind == RowKind::kGap ? all_.events.back() : AddBetween(RowKind::kGap, "");
  gap.steps += steps;
  gap.faults += faults;
}

void TimelineRecorder::AddIncident(const Incident& incident) {
  using Kind = Incident::Kind;
  RowKind kind = RowKind::kFault;
  switch (incident.kind) {
    case Kind::kHeal:
    case Kind::kHealWithFaults: all_.healed_after = steps(); [[fallthrough]];
    case Kind::kPostRecovery: kind = RowKind::kNote; break;
    case Kind::kClockJump:
      if (IsInGap(steps())) return CountInGap(0, 1);
      break;
    case Kind::kCrash:
    case Kind::kFaultsBegin:
    case Kind::kUpgrade: break;
    default: return;  // another row shows it
  }
  RunEvent& event = AddBetween(kind, incident.text);
  event.at = incident.at;
  event.node = incident.node;
  event.is_pinned = incident.kind == Kind::kCrash;
  event.type = EnumName(incident.kind);
  if (incident.kind == Kind::kClockJump) event.type = kJumpType;
  if (incident.kind == Kind::kFaultsBegin) event.beginning = beginnings();
  if (incident.kind != Kind::kCrash || !incident.node.has_value()) return;
  event.is_crash = true;
  all_.has_crashes |= !incident.node->is_client();
  ShowWrites(*incident.node);
}

void TimelineRecorder::AddPeriod(const FaultPeriod& period) {
  periods_[period.beginning].push_back(period);
}

Output* TimelineRecorder::OutputOf(const Message& message) {
  RunEvent* sender = FindStep(all_, message.sent_in);
  if (sender == nullptr) return nullptr;
  const auto output = std::ranges::find(sender->outputs, message.effect, &Output::effect);
  return output == sender->outputs.end() ? nullptr : &*output;
}

void TimelineRecorder::AddMessage(const Message& message) {
  RunEvent* sender = FindStep(all_, message.sent_in);
  Output* output = OutputOf(message);
  if (output != nullptr && message.name.copy != 0) {
    std::exchange(output, nullptr)->has_copy_arrived = message.end == MessageEnd::kReceived;
  } else if (output != nullptr) {
    output->end = message.end;
    output->received = message.received;
  }
  if (!message.lost()) return;
  if (StepsAreOpaque(words())) {  // the packets of binaries tell nothing but their number
    const std::string type = absl::StrCat("packet lost (", std::string(ReasonOf(message.end)), ")");
    AddBetween(RowKind::kFault, type).type = type;
  } else if (sender == nullptr) {
    ++std::ranges::find(all_.events.rbegin(), all_.events.rend(), RowKind::kGap, &RunEvent::kind)
          ->faults;
  } else {
    ++sender->faults;
    if (output != nullptr) return;
    sender->outputs.push_back({.type = std::string(words().messages[message.name.type]),
                               .to = message.name.to,
                               .end = message.end,
                               .is_copy = message.name.copy != 0});
  }
}

// The step that lacks a sync may be far from the violation. What never reaches a disk is as guilty
// as what a crash takes from it, so the last write counts too.
void TimelineRecorder::ShowWrites(NodeId node) {
  const std::vector<std::uint64_t> steps = unsynced().StepsOf(node);
  const std::uint64_t latest = std::exchange(nodes_[node].latest_write, 0);
  RunEvent* event = FindStep(all_, steps.empty() ? latest : steps.front());
  if (event != nullptr && (!event->is_routine || !steps.empty())) event->shows_writes = true;
}

// --- Steps ---------------------------------------------------------------------------------------

void TimelineRecorder::AddStep(const StepView& view, const Arrival& arrival) {
  if (all_.links.empty()) all_.hides_state = HidesState(*run());
  all_.links.push_back({view.cause.step});
  if (StepsAreOpaque(words())) return chooser_.OnStep(view);
  if (arrival.includes_jump && all_.events.back().type == kJumpType) all_.events.pop_back();
  Node& node = nodes_[view.node];
  RunEvent event{RowKind::kStep, view.step, view.at, view.node};
  event.steps = 1;
  event.faults = arrival.timing.empty() ? 0 : 1;
  event.input = view.input;
  event.cause = view.cause.step;
  event.timing = arrival.timing;
  event.timing_type = arrival.timing_type;
  if (view.input == InputKind::kInvoke) node.operations.push_back(OperationOf(view));
  const bool is_first = !std::exchange(node.has_booted, true);
  if (view.input == InputKind::kBoot || IsInGap(view.step)) node.written.clear();
  if (IsInGap(view.step)) {
    node.state.clear();
    return CountInGap(1, event.faults);
  }
  SetInput(view, event);
  if (view.input == InputKind::kBoot && !is_first) event.type = "restart";
  SetOutputs(view, event);
  SetChanges(view, event);
  if (!choice_.follow.empty()) FindValue(view, event);
  event.shows_writes = view.crashed;
  event.is_routine |= is_first && !HasEffect(view, EffectKind::kSend);
  all_.events.push_back(std::move(event));
}

std::string TimelineRecorder::TypeOfInput(const StepView& view) const {
  if (view.input == InputKind::kInvoke) return "operation";
  if (view.input == InputKind::kReceive)
    return std::string(words().messages[MessageName::Unpack(view.cause.packed_name).type]);
  if (view.input != InputKind::kExpire)
    return view.input == InputKind::kBoot ? "boot" : "sync done";
  const std::string timer(words().timers[view.timer]);
  if (words().IsAction(view.timer)) return "action " + timer;
  return timer.ends_with("timer") || timer == CallTimer::kTypeName ? timer : timer + " timer";
}

void TimelineRecorder::SetInput(const StepView& view, RunEvent& event) {
  event.type = TypeOfInput(view);
  if (view.input == InputKind::kInvoke) {
    event.kind = RowKind::kOperation;
    event.text = nodes_[view.node].operations.back();
    return;
  }
  event.fields = PlainJson(StepText(view).Input());
  if (view.input != InputKind::kReceive) return;
  event.from = MessageName::Unpack(view.cause.packed_name).from.ToString();
  if (event.fields.find(CallId::kTypeName) != std::string::npos)
    ReadCall(MessageOf(StepText(view).TraceLine()), event);
}

void TimelineRecorder::SetOutputs(const StepView& view, RunEvent& event) {
  Node& node = nodes_[view.node];
  const std::string json = has_calls_ && HasEffect(view, EffectKind::kSend)
                               ? StepText(view).TraceLine()
                               : R"({"effects":[]})";
  const std::vector<JsonSpan> effects = PartsOfJson(PartOfJson(PartsOfJson(json), "effects"));
  const bool has_files = StepText(view).has_files();
  const bool logs_disk = has_files && !view.log.empty();  // with paths and offsets
  bool syncs = false;
  for (std::size_t i = 0; i < view.effects.size(); ++i) {
    const EffectView& effect = view.effects[i];
    syncs |= effect.kind == EffectKind::kSync;
    if (effect.kind == EffectKind::kWrite && !logs_disk) event.outputs.push_back({kWriteOutput});
    if (effect.kind == EffectKind::kSync && !logs_disk) event.outputs.push_back({kSyncOutput});
    if (effect.kind == EffectKind::kSend) {
      const std::string type(words().messages[effect.type]);
      event.outputs.push_back({type + (effect.at_once && syncs ? " at once" : ""), effect.to, i});
      if (i < effects.size())
        ReadCall(FieldsOf(PartOfJson(PartsOfJson(effects[i].value), "send")), event.outputs.back());
    }
    if (effect.kind != EffectKind::kReturn && effect.kind != EffectKind::kGiveUp) continue;
    const std::uint64_t number = effect.operation.value();
    event.kind = RowKind::kOperation;
    event.results.push_back(
        absl::StrCat(number > 0 && number <= node.operations.size() ? node.operations[number - 1]
                                                                    : "an operation",
                     effect.kind == EffectKind::kReturn ? " returns " + StepText(view).Answer(i)
                                                        : " is abandoned"));
  }
  if (HasEffect(view, EffectKind::kWrite)) node.latest_write = view.step;
  if (HasEffect(view, EffectKind::kWrite) && !has_files)
    event.writes = WritesOf(view, node.disk_keys, node.written);
  for (const std::uint8_t mark : view.marks) {
    if (!stampede::internal::IsMarkOfCheck(marks_[mark])) event.marks.push_back(marks_[mark]);
  }
  for (const std::string& line : view.log) event.log.push_back(Untagged(line));
}

void TimelineRecorder::SetChanges(const StepView& view, RunEvent& event) {
  Node& node = nodes_[view.node];
  LogEndWriter writer;
  if (steps_ != 0) run()->values().WriteState(run()->world().nodes(), view.node, writer);
  const std::string state = ShownState(
      view.node, steps_ == 0 ? StepText(view).State() : std::move(writer).Take(), all_.hides_state);
  if (state != node.state) {
    if (!node.state.empty()) event.changes = ChangesBetween(node.state, state);
    node.fields = std::make_shared<std::vector<Change>>(ShortFieldsOf(state));
    node.state = state;
  }
  std::erase_if(event.changes, [](const Change& change) {
    return change.before == LogEndWriter::kSkipped || change.after == LogEndWriter::kSkipped;
  });
  std::ranges::copy_if(event.changes, std::back_inserter(event.of_calls), IsOfCalls);
  std::erase_if(event.changes, IsOfCalls);
  if (all_.hides_state) std::erase_if(event.changes, IsEndOfExecution);
  event.state = node.fields;
  event.leads = !view.node.is_client() && run()->summaries()[view.node.index()].leading;
  if (std::exchange(node.leads, event.leads) != event.leads)
    event.new_role = event.leads ? "leader" : "not leader";

  const bool only_syncs = view.input == InputKind::kSynced && !HasEffect(view, EffectKind::kSend) &&
                          event.marks.empty();
  // Nodes that hide their state report a change once it is durable. The step that asked for the
  // sync has made it.
  RunEvent* cause = all_.hides_state && only_syncs && view.effects.empty()
                        ? FindStep(all_, event.cause)
                        : nullptr;
  if (cause != nullptr && !(event.changes.empty() && event.new_role.empty())) {
    for (Change& change : std::exchange(event.changes, {})) {
      const auto same = std::ranges::find(cause->changes, change.path, &Change::path);
      if (same == cause->changes.end())
        cause->changes.push_back(std::move(change));
      else
        same->after = std::move(change.after);
    }
    if (!event.new_role.empty()) cause->new_role = std::exchange(event.new_role, "");
    cause->state = event.state;
    cause->leads = event.leads;
    cause->is_routine &= cause->input == InputKind::kBoot;
    if (!IsSyncing(view.node) && node.latest_handler > cause->step)
      cause->doubt = absl::StrCat("(here, or up to step ", node.latest_handler, ")");
  }
  if (all_.hides_state && view.input == InputKind::kBoot && node.unreported != 0 &&
      !event.changes.empty()) {
    event.doubt = absl::StrCat("(since before step ", node.unreported,
                               ", whose changes were never reported)");
  }
  if (!IsSyncing(view.node) || view.input == InputKind::kBoot) node.unreported = 0;
  if (IsSyncing(view.node) && node.unreported == 0) node.unreported = view.step;
  if (cause == nullptr) node.latest_handler = view.step;
  // What the end of a sync changes in a pure node is mostly its note of what is durable.
  const ReplicaSummary summary =
      view.node.is_client() ? ReplicaSummary() : run()->summaries()[view.node.index()];
  const bool keeps_summary = std::exchange(node.summary, summary) == summary;
  event.is_routine = only_syncs && (cause != nullptr || (keeps_summary && event.writes.empty()));
}

// Marks the step if it holds the value that is followed, and keeps the messages that do.
void TimelineRecorder::FindValue(const StepView& view, RunEvent& event) const {
  const TrackedValues value(choice_.follow);
  const auto holds = [&value](const std::string& text) { return value.AreIn(text); };
  event.has_value = holds(event.fields) || holds(event.text) || HasValue(event.changes, value) ||
                    HasValue(event.writes, value) || std::ranges::any_of(event.results, holds) ||
                    std::ranges::any_of(event.log, holds);
  // The text of a message may leave out fields, and its JSON does not.
  const std::string line = StepText(view).TraceLine();
  if (view.input == InputKind::kReceive && value.AreIn(MessageOf(line)) && !holds(event.fields)) {
    event.fields = PlainValue(MessageOf(line));
    event.has_value = true;
  }
  const std::vector<JsonSpan> effects = PartsOfJson(PartOfJson(PartsOfJson(line), "effects"));
  for (Output& output : event.outputs) {
    if (output.effect >= effects.size()) continue;
    const std::string_view sent =
        FieldsOf(PartOfJson(PartsOfJson(effects[output.effect].value), "send"));
    if (value.AreIn(sent)) output.content = PlainValue(sent);
    event.has_value |= !output.content.empty();
  }
}

// --- The end -------------------------------------------------------------------------------------

// What waits for a sync when its node crashes is never sent.
void TimelineRecorder::MarkUnsent() {
  std::set<NodeId> crashing;
  for (auto event = all_.events.rbegin(); event != all_.events.rend(); ++event) {
    const NodeId node = event->node.value_or(NodeId());
    if (event->is_crash) crashing.insert(node);
    for (Output& output : event->outputs)
      output.dies_with_sender = output.to.has_value() && !output.end && crashing.contains(node);
  }
}

// Faults that begin together get a row for each time at which some of them end.
void TimelineRecorder::AddDurations() {
  std::vector<RunEvent> events;
  for (RunEvent& event : all_.events) {
    if (event.beginning == 0) {
      events.push_back(std::move(event));
      continue;
    }
    const std::vector<FaultPeriod>& periods = periods_[event.beginning];
    for (auto next = periods.begin(); next != periods.end();) {
      const FaultPeriod& first = *next;
      std::vector<TimedFault> faults;
      for (; next != periods.end() && next->end == first.end && next->last_step == first.last_step;
           ++next)
        faults.push_back(next->fault);
      std::string& text = events.emplace_back(event).text = ShowFaults(faults, all_.nodes);
      if (!first.end.has_value()) {
        text += ", until the run ends";
        continue;
      }
      text += ", for " + ShowDuration(*first.end - first.start);
      if (!StepsAreOpaque(words()) && first.last_step > event.step)
        absl::StrAppend(&text, " (through step ", first.last_step, ")");
    }
  }
  all_.events = std::move(events);
}

void TimelineRecorder::AddLines() {
  std::vector<RunEvent> lines;
  for (ToldLine& line : chooser_.Ranked(all_.violation, all_.nodes)) {
    lines.push_back({RowKind::kOutput, line.step, line.at, line.node});
    lines.back().text = std::move(line.text);
    lines.back().worth = line.worth;
    lines.back().is_pinned = line.is_pinned;
  }
  // A fault comes after the lines of the step before it.
  const auto count = std::ssize(lines);
  all_.events.insert(all_.events.begin(), lines.begin(), lines.end());
  std::ranges::inplace_merge(all_.events, all_.events.begin() + count, {}, &RunEvent::step);
  for (auto& [node, log] : chooser_.Logs()) told_.logs[node.ToString()] = std::move(log);
  told_.timeline.opaque_steps = all_.links.size();
}

void TimelineRecorder::AddNotes() {
  Timeline& timeline = told_.timeline;
  if (!all_.violation.has_value()) return;
  const std::vector<NodeId> named =
      NamedIn(*all_.violation, all_.links.size(), all_.nodes, all_.layout).nodes;
  for (const NodeId node : named) {
    const std::string waiting = run()->IsUp(node) ? unsynced().Show(node) : "";
    if (waiting.empty() || unsynced().StepsOf(node).front() == all_.violation->step) continue;
    ShowWrites(node);
    timeline.notes.push_back(all_.layout.NameOf(node) + " has not synced " + waiting + ".");
  }
  timeline.differences = ShowDifferences(*all_.violation, named, *run(), all_.hides_state);
}

void TimelineRecorder::OnEnd(const RunOutcome& outcome) {
  RunTracker::OnEnd(outcome);
  all_.violation = outcome.violation;
  AddDurations();
  if (StepsAreOpaque(words())) {
    AddLines();
  } else if (run() != nullptr) {
    MarkUnsent();
    DescribeCalls(all_);
    AddNotes();
  }
  for (RunEvent& event : all_.events) {
    if (event.kind != RowKind::kGap) continue;
    const std::string faults = " and " + stampede::internal::WithCommas(event.faults) + " faults";
    event.text =
        absl::StrCat(stampede::internal::WithCommas(event.steps), " steps",
                     event.faults > 0 ? faults : "", ", which only `replay --whole` lists");
  }
  const TrackedValues tracked = ValuesOfViolation(all_);
  choice_.is_query() ? AnswerQuery(choice_, all_) : ChooseEvents(all_);
  told_.timeline.rows = RowsOf(all_, tracked);
  for (Row& row : told_.timeline.rows) {
    if (choice_.is_query() && row.omitted == Omitted::kNo) row.brief = row.whole;
  }
  if (!choice_.follow.empty() && std::ranges::none_of(all_.events, [](const RunEvent& event) {
        return event.omitted == Omitted::kNo && !event.is_crash;
      }))
    told_.timeline.notes.push_back("No step holds " + choice_.follow +
                                   " as a whole word or number.");
  told_.timeline.has_loop = std::ranges::any_of(all_.events, &RunEvent::is_in_loop);
  if (all_.layout.is_declared() && outcome.violation.has_value())
    told_.node_name = all_.layout.NameOf(outcome.violation->node);
}

ToldRun TellRun(const RunOutcome& outcome, const std::function<void(const RunOutputs&)>& make,
                const RowChoice& choice) {
  if (const auto& fatal = outcome.violation; fatal.has_value() && IsFatal(fatal->invariant))
    AddFatalStepOfNextRun({0, fatal->step, fatal->invariant, fatal->summary, fatal->details});
  TimelineRecorder recorder(choice.records_all || choice.is_query() ? 0 : outcome.steps, choice);
  RunOutputs outputs;
  outputs.observer = &recorder;
  make(outputs);
  return recorder.steps() == outcome.steps ? recorder.TakeTimeline()
                                           : ToldRun();  // it did not repeat
}

}  // namespace stampede::report
