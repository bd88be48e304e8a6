#include "stampede/scenarios/internal/why_ineffective.h"

#include <variant>

#include "stampede/core/text/time_text.h"
#include "stampede/core/values/visit.h"
#include "stampede/sim/faults/fault_table.h"

namespace stampede::internal {
namespace {

template <class... F>
struct Overloaded : F... {
  using F::operator()...;
};
template <class... F>
Overloaded(F...) -> Overloaded<F...>;

constexpr const char* kAddWait = R"(Add a "run" or "until" step)";

// What the fault would have had to do to item `i` of its list.
std::string WhatFaultMissed(const TimedFault& timed, std::size_t i) {
  const auto of = [i](const char* what, const auto& one) {
    if constexpr (requires { one.links; }) {
      return what + (" on " + ShowLink(one.links[i]));
    } else {
      return what + (" of " + one.nodes[i].ToString());
    }
  };
  return Visit(
      Overloaded{
          [&]<class F>(const F& one) {
            static_assert(RowOf(kKindOfFault<F>).field.missed != nullptr,
                          "A fault with an amount needs its own case below");
            return of(RowOf(timed).field.missed, one);
          },
          [](const fault::Partition&) { return std::string("lost no message"); },
          [&](const fault::Cut& one) { return of("lost no message", one); },
          [&](const fault::LossyLink& one) { return of("lost no message", one); },
          [&](const fault::SlowLink& one) { return of("delayed no message", one); },
          [&](const fault::SlowNode& one) { return of("delayed no message", one); },
          [&](const fault::SlowDisk& one) { return of("delayed no sync", one); },
          [&](const fault::Stall& one) { return of("stalled no thread", one); },
          [&](const fault::RandomStalls& one) { return of("stalled no thread", one); },
          [&](const fault::ClockDrift& one) { return of("changed the clock in no step", one); },
          [&](const fault::ClockJump& one) { return of("changed the clock in no step", one); },
          [&](const fault::ClockSetBack& one) { return of("changed the clock in no step", one); }},
      timed);
}

std::string WhyFaultMissed(const scenario::Inject& inject, const UntouchedItem& item) {
  const scenario::Scenario& scenario = item.scenario;
  FaultState state;
  state.Reset({scenario.replicas, scenario.clients});
  Apply(inject.fault, state);
  std::string why = "it " + WhatFaultMissed(inject.fault, item.index);
  if (state.IsNone()) return why + ", because these values describe no fault";
  if (IsInstant(inject.fault)) return why + ". " + kAddWait + " after it";
  const Duration span = item.ended - item.began;
  why += " in the " + ShowDuration(span) + " that it lasted, from " + ShowMilliseconds(item.began) +
         ". ";
  if (scenario.manual_delivery)
    return why + "With manual delivery, only the steps decide when a message arrives";
  if (std::holds_alternative<fault::Stall>(inject.fault))
    why += "Check that the site exists and runs. ";
  if (std::holds_alternative<fault::Partition>(inject.fault))
    why += "A node on no side still reaches all others. ";
  const bool was_cut_short = span < inject.span.value_or(scenario.latency_min);
  return why + (was_cut_short ? kAddWait + std::string(" before it is healed or the scenario ends")
                              : "Make it last longer, or invoke an operation while it lasts");
}

std::string WhyMessagesMissed(const scenario::OnMessages& on, const UntouchedItem& item,
                              const Vocabulary& vocabulary) {
  using Verb = scenario::OnMessages::Verb;
  const std::string none = "no " + ShowMessageOf(on, item.index, vocabulary) +
                           (on.with.empty() ? "" : " with such fields");
  if (on.verb == Verb::kDeliver) return none + R"( was in flight. Wait with {"until": "sent ..."})";
  if (on.verb == Verb::kRelease)
    return none + R"( was held. Hold it before it is sent, and wait with {"until": "sent ..."})";
  if (on.verb == Verb::kDelay && on.by == Duration()) return "the delay is zero";
  if (on.verb != Verb::kDrop && on.verb != Verb::kDuplicate && item.scenario.manual_delivery)
    return "with manual delivery, every message already waits until a step delivers it";
  if (on.messages[item.index].copy != 0)
    return R"(a rule cannot match a duplicate. Give the "duplicate" step "by" or "copy": "held")";
  if (on.verb == Verb::kDuplicate)
    return none +
           " was duplicated, or its duplicate never arrived. Put the step before the one that "
           "causes the message, and release or deliver a held duplicate";
  if (on.messages[item.index].IsName())
    return none +
           " was sent, or another fault took it first. Check its number in `run --trace FILE`, or "
           "let more time pass";
  return none + " was sent while the rule applied (from " + ShowMilliseconds(item.began) +
         "), or another fault took it first. Put the step before the one that causes the message, "
         "and let time pass after that";
}

}  // namespace

std::string WhyIneffective(const UntouchedItem& item, const Vocabulary& vocabulary) {
  const std::string when = " at " + ShowMilliseconds(item.began);
  const auto no_input = [&](NodeId node, std::uint64_t input) {
    return node.ToString() + " did not process " + ShowInputName(input, vocabulary) +
           " while the step applied. `run --trace FILE` records the names of all inputs";
  };
  return Visit(
      Overloaded{
          [&](const scenario::Inject& inject) { return WhyFaultMissed(inject, item); },
          [&](const scenario::OnMessages& on) { return WhyMessagesMissed(on, item, vocabulary); },
          [&](const scenario::Crash& crash) {
            return no_input(crash.node, crash.input.value_or(0));
          },
          [&](const scenario::Entropy& bits) { return no_input(TakerOf(bits.input), bits.input); },
          [](const scenario::Invoke& invoke) {
            return invoke.client.ToString() +
                   " never sent the operation: it was down, paused or waiting for an earlier "
                   R"(response. Use another client, or wait with {"until": "clients done"})";
          },
          [&](const scenario::Resume& resume) {
            return resume.nodes[item.index].ToString() + " had no pause that could end" + when;
          },
          [&](const scenario::Heal& heal) {
            return heal.links.empty()
                       ? "no fault could be healed" + when +
                             R"(. Use "restart" for a crashed node, and "settle" to wait for recovery)"
                             R"(. Healing does not end a fault with "for": "ever")"
                       : ShowLink(heal.links[item.index]) + " had no cut that could end" + when +
                             R"(. Use "end" for other faults)";
          },
          [&](const scenario::EndRule&) {
            return "that step had no rule or fault that could end" + when +
                   R"(. Use "restart" for a crashed node)";
          },
          [](const scenario::Hold& hold) {
            return hold.node.ToString() +
                   " did not start that sync. Put the step before the write, and let time pass "
                   "after that";
          },
          [](const scenario::Upgrade& upgrade) {
            return upgrade.node.ToString() +
                   R"( never started in that version. Add a "restart" step)";
          },
          [](const scenario::Automatic&) {
            return std::string("timers and syncs were already automatic");
          },
          [](const auto&) { return std::string("it found nothing to act on"); }},
      item.action);
}

std::string WhyNeverBegun(const scenario::Trigger& trigger, Time end) {
  if (std::holds_alternative<scenario::InOrder>(trigger))
    return "the run ended at " + ShowMilliseconds(end) + ", before this step";
  return "the scenario ended at " + ShowMilliseconds(end) + ", before " +
         (std::holds_alternative<scenario::AtTime>(trigger) ? "the step's time. "
                                                            : "the step's trigger fired. ") +
         kAddWait + " that waits for it";
}

}  // namespace stampede::internal
