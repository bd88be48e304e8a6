#include "stampede/replay/internal/run_tracker.h"

#include <algorithm>
#include <set>
#include <variant>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/time_text.h"
#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/sim/adversaries/turns/load_adversary.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::report {
namespace {

using Kind = Incident::Kind;

// Formats `{"pause": ["r1", "r2"]}` as `pause r1, r2`.
std::string ShowFaultJson(const Json& fault) {
  std::string text;
  for (const auto& [key, value] : fault.items()) {
    text += (text.empty() ? "" : " ") + key;
    std::string separator = " ";
    const auto add = [&](const Json& word) {
      text += separator + (word.is_string() ? word.get<std::string>() : JsonLine(word));
      separator = ", ";
    };
    if (value.is_array()) {
      for (const Json& word : value) add(word);
    } else {
      add(value);
    }
  }
  return text;
}

MessageEnd EndOf(Loss loss) {
  switch (loss) {
    case Loss::kDropped: return MessageEnd::kDropped;
    case Loss::kCut: return MessageEnd::kCut;
    case Loss::kReceiverDown: return MessageEnd::kReceiverDown;
    case Loss::kConnectionBroken: break;
  }
  return MessageEnd::kConnectionBroken;
}

}  // namespace

std::string_view ReasonOf(MessageEnd end) {
  for (const Loss loss : {Loss::kDropped, Loss::kCut, Loss::kReceiverDown}) {
    if (EndOf(loss) == end) return EnumName(loss);
  }
  return EnumName(Loss::kConnectionBroken);
}

// Faults of one kind stand together, because a partition consists of many cut links.
std::string ShowFaults(const std::vector<TimedFault>& faults, const NodeSlots& slots) {
  std::vector<std::string> texts;
  for (const TimedFault& fault : Unite(faults)) {
    FaultState alone;
    alone.Reset(slots);
    Apply(fault, alone);
    for (const Json& json : FaultsToJson(alone)) texts.push_back(ShowFaultJson(json));
  }
  return absl::StrJoin(texts, "; ");
}

void RunTracker::OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) {
  words_ = protocol.vocabulary();
  window_ = spec.settings.window;
  usual_latency_ = spec.settings.network.latency_max;
}

void RunTracker::OnEnd(const RunOutcome&) {
  EndPeriods(faults_.Clear(), std::nullopt);
  std::set<std::uint64_t> held;
  if (run_ != nullptr) {
    run_->world().network().ForEachInFlight(
        [&held](const MessageName& name, bool is_held, std::uint64_t) {
          if (is_held) held.insert(name.Packed());
        });
  }
  while (!in_flight_.empty()) {
    Message message = TakeMessage(in_flight_.begin()->first).value_or(Message());
    if (held.contains(message.name.Packed())) message.end = MessageEnd::kHeld;
    AddMessage(message);
  }
}

std::optional<Message> RunTracker::TakeMessage(std::uint64_t packed_name) {
  const auto found = in_flight_.extract(packed_name);
  if (found.empty()) return std::nullopt;
  const Sent& sent = found.mapped();
  return Message{.name = MessageName::Unpack(packed_name),
                 .sent_in = sent.step,
                 .left = sent.left,
                 .ended = sent.due,
                 .delay = sent.delay,
                 .held = sent.held,
                 .index = sent.index,
                 .effect = sent.effect};
}

void RunTracker::Tell(const Incident& incident) {
  if (incident.kind != Kind::kDrop && incident.kind != Kind::kLoss)
    latest_jump_ = incident.kind == Kind::kClockJump ? incident.text : "";
  AddIncident(incident);
}

// --- Steps and messages --------------------------------------------------------------------------

void RunTracker::OnStep(const StepView& view) {
  steps_ = view.step;
  Node& node = nodes_[view.node];
  Arrival arrival;
  if (view.input == InputKind::kBoot) {  // a crash has discarded what waited
    node.syncs = 0;
  } else if (view.input == InputKind::kSynced && node.syncs > 0) {
    --node.syncs;
  } else if (view.input == InputKind::kReceive) {
    Receive(view, arrival);
  } else if (view.input == InputKind::kExpire) {
    Expire(view, arrival);
  }
  latest_jump_.clear();
  for (const EffectView& effect : view.effects)
    node.syncs += effect.kind == EffectKind::kSync ? 1 : 0;
  unsynced_.OnStep(view);
  AddStep(view, arrival);
  if (view.crashed) Crash(view.node, view.at, crash_in_step_.loss, crash_in_step_.down);
}

void RunTracker::Receive(const StepView& view, Arrival& arrival) {
  std::optional<Message> found = TakeMessage(view.cause.packed_name);
  if (!found.has_value()) return;
  Message& message = *found;
  message.received = view.step;
  message.ended = view.at;
  message.end = MessageEnd::kReceived;
  arrival.message = message.index;

  std::uint64_t& newest = nodes_[view.node].newest[message.name.from];
  const Duration under_way = view.at - message.left;
  std::string details;
  if (message.name.copy != 0) {
    arrival.timing_type = "duplicate";
  } else if ((message.held || message.delay > Duration()) &&
             under_way > usual_latency_ * 2 + Milliseconds(1)) {
    arrival.timing_type = "delayed";
    details = " " + ShowDuration(under_way);
  } else if (message.sent_in < newest) {
    arrival.timing_type = "late";
  }
  if (!arrival.timing_type.empty()) {
    arrival.timing =
        absl::StrCat(arrival.timing_type, details, " (sent in step ", message.sent_in, ")");
  }
  newest = std::max(newest, message.sent_in);
  AddMessage(message);
}

// A random walk makes clocks jump to fire a timer early. One jump may fire several at once.
void RunTracker::Expire(const StepView& view, Arrival& arrival) {
  Node& node = nodes_[view.node];
  const bool has_jumped = node.jumped_at == view.at && !StepsAreOpaque(words_);
  if (!std::exchange(node.is_fired_early, false) && !has_jumped) return;
  arrival.timing = arrival.timing_type = "early";
  arrival.includes_jump = has_jumped && !latest_jump_.empty();
  if (arrival.includes_jump) absl::StrAppend(&arrival.timing, " (", latest_jump_, ")");
}

void RunTracker::OnSent(const MessageName& name, const MessageFault& fault, Time arrival) {
  if (run_ == nullptr) return;
  const EffectOrigin origin = run_->world().origin_of_sending();
  Sent sent = {origin.step, now(),       arrival,
               fault.delay, messages_++, static_cast<std::uint32_t>(origin.place),
               fault.hold};
  in_flight_[name.Packed()] = sent;
  if (!fault.duplicate) return;
  MessageName copy = name;
  copy.copy = 1;
  sent.due = arrival + fault.copy_delay;
  sent.delay = fault.delay + fault.copy_delay;
  sent.index = messages_++;
  in_flight_[copy.Packed()] = sent;
}

void RunTracker::OnLost(const MessageName& name, Loss why) {
  Tell({why == Loss::kDropped ? Kind::kDrop : Kind::kLoss, now(), std::nullopt,
        ShowName(name, words_) + " is lost: " + std::string(EnumName(why))});
  std::optional<Message> message = TakeMessage(name.Packed());
  if (!message.has_value()) return;
  message->ended = now();
  message->end = EndOf(why);
  AddMessage(*message);
}

void RunTracker::OnReleased(const MessageName& name, const ReleasePoint&) {
  Tell({Kind::kRelease, now(), std::nullopt, ShowName(name, words_) + " is released"});
}

// --- Faults and commands -------------------------------------------------------------------------

void RunTracker::OnCommand(const stampede::Command& command, Time now) {
  if (const auto* crash = std::get_if<CrashNode>(&command)) {
    Crash(crash->node, now, crash->loss, crash->down);
  } else if (const auto* upgrade = std::get_if<UpgradeNode>(&command)) {
    Tell({Kind::kUpgrade, now, upgrade->node,
          "will next start in version " + std::to_string(upgrade->version)});
  } else if (const auto* drop = std::get_if<DropMessage>(&command)) {
    OnLost(drop->message, Loss::kDropped);
  } else if (const auto* release = std::get_if<ReleaseMessage>(&command)) {
    OnReleased(release->message, {});
  } else if (const auto* deliver = std::get_if<DeliverMessage>(&command)) {
    Tell({Kind::kDeliver, now, std::nullopt, ShowName(deliver->message, words_) + " is delivered"});
  } else if (const auto* fire = std::get_if<FireTimer>(&command)) {
    Fire(*fire, now);
  } else if (const auto* change = std::get_if<ChangeFaults>(&command)) {
    SetFaults(now, change->faults);
  } else if (std::holds_alternative<BeginExam>(command)) {
    Tell({Kind::kPostRecovery, now, std::nullopt,
          "the cluster has recovered, and the post-recovery check begins"});
  }  // other commands show up as the steps that they cause
}

void RunTracker::Crash(NodeId node, Time at, DiskLoss loss, Duration down) {
  // To the owner of a server, a crash may be that of its process.
  const bool is_plain = loss == DiskLoss::kUnsynced;
  std::string text = is_plain && words_.is_of_binaries()
                         ? "crashes (loses power)"
                         : "crashes" + stampede::internal::ShowDiskLoss(loss);
  if (down != Duration())
    absl::StrAppend(&text, is_plain ? "," : ";", " restarts after ", ShowDuration(down));
  Tell({Kind::kCrash, at, node, text + unsynced_.TellCrash(node, loss)});
}

void RunTracker::Fire(const FireTimer& fire, Time at) {
  const bool is_command = words_.IsCommand(fire.timer);
  bool is_due = is_command || run_ == nullptr;
  if (!is_due) {
    ForEachTimer(*run_, [&](NodeId node, std::uint64_t name, Time due) {
      is_due |= node == fire.node && TimerOfName(name) == fire.timer && due <= at;
    });
  }
  nodes_[fire.node].is_fired_early = !is_due;
  const std::string name(words_.timers[fire.timer]);
  Tell({Kind::kFire, at, fire.node, is_command ? "runs " + name : "fires its " + name + " timer"});
}

void RunTracker::OnWindow(std::uint64_t window, const FaultState& faults) {
  SetFaults(Time() + window_ * static_cast<std::int64_t>(window), faults);
}

void RunTracker::SetFaults(Time at, const FaultState& faults) {
  FaultSpans::Change change = faults_.Set(at, faults);
  std::vector<TimedFault> over;
  for (const FaultSpans::Span& span : change.ended) over.push_back(span.fault);
  if (!over.empty())
    Tell({Kind::kFaultsEnd, at, std::nullopt, "ends: " + ShowFaults(over, faults.slots())});
  EndPeriods(change.ended, at);
  if (!change.begun.empty()) {
    ++beginnings_;
    for (const TimedFault& fault : change.begun)
      periods_.push_back({.fault = fault, .start = at, .beginning = beginnings_});
    Tell({Kind::kFaultsBegin, at, std::nullopt,
          "begins: " + ShowFaults(change.begun, faults.slots())});
  }
  std::vector<std::string> jumps;
  for (const fault::ClockJump& jump : fault::ClockJump::In(faults)) {
    nodes_[jump.nodes.front()].jumped_at = at;
    jumps.push_back(jump.nodes.front().ToString() + " +" + ShowDuration(jump.by));
  }
  if (!jumps.empty())
    Tell({Kind::kClockJump, at, std::nullopt, "clock jump: " + absl::StrJoin(jumps, ", ")});
}

void RunTracker::EndPeriods(const std::vector<FaultSpans::Span>& spans, std::optional<Time> end) {
  for (const FaultSpans::Span& span : spans) {
    const auto period = std::ranges::find(periods_, span.fault, &FaultPeriod::fault);
    period->end = end;
    period->last_step = steps_;
    AddPeriod(*period);
    periods_.erase(period);
  }
}

void RunTracker::SetFaultsSilently(const FaultState& faults) {
  const FaultSpans::Change change = faults_.Set(now(), faults);
  EndPeriods(change.ended, now());
  for (const TimedFault& fault : change.begun) periods_.push_back({.fault = fault, .start = now()});
}

void RunTracker::OnHeal(const FaultState& lasting) {
  SetFaultsSilently(lasting);
  const std::vector<TimedFault> rest = FaultsIn(lasting);
  if (IsFloodControl(lasting, words_)) {
    Tell({Kind::kHealWithFaults, now(), std::nullopt, std::string(kFloodControlText)});
  } else if (!rest.empty()) {
    Tell({Kind::kHealWithFaults, now(), std::nullopt,
          "all faults end but these permanent ones: " + ShowFaults(rest, lasting.slots())});
  } else if (steps_ > 0 || run_ == nullptr) {  // there was no fault before the first step
    Tell({Kind::kHeal, now(), std::nullopt, "all faults end"});
  }
}

}  // namespace stampede::report
