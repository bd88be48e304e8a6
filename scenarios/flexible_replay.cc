// How a flexible scenario follows code that has changed since the scenario was written.
//
// Every choice here is one that the network could make by itself: it delivers a message that is in
// flight, or fires a timer that is set.
#include <algorithm>
#include <vector>

#include "stampede/scenarios/run_values.h"
#include "stampede/scenarios/scenario_driver.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

// Two nodes may answer each other forever.
constexpr int kMaxFlowingMessages = 200;

bool DeliverFirstPossible(const std::vector<MessageName>& names, CheckedRun& run) {
  return std::ranges::any_of(
      names, [&](const MessageName& name) { return !run.ended() && run.Do(DeliverMessage{name}); });
}

}  // namespace

std::vector<bool> ScheduledTypes(const scenario::Scenario& scenario, const Vocabulary& vocabulary) {
  std::vector<bool> scheduled(vocabulary.messages.size());
  for (const scenario::Step& step : scenario.steps) {
    const auto* on = std::get_if<scenario::OnMessages>(&step.action);
    if (on == nullptr) continue;
    for (const MessagePattern& pattern : on->messages) {
      if (pattern.type.has_value()) scheduled[*pattern.type] = true;
    }
  }
  for (std::size_t type = 0; type < scheduled.size() && scenario.flexible.has_value(); ++type) {
    if (std::ranges::count(scenario.flexible->holds, vocabulary.messages[type]) > 0)
      scheduled[type] = true;
  }
  return scheduled;
}

// A variation makes each kind of choice never, always, or at some places.
bool ScenarioDriver::Varies(std::string_view choice) const {
  const bool is_manual = scenario_->manual_delivery || scenario_->manual_timers;
  if (!is_manual || !scenario_->flexible.has_value() || scenario_->flexible->variation == 0)
    return false;
  const std::uint64_t key = SubKey(Draw(scenario_->flexible->variation, 0), choice);
  constexpr std::uint64_t kPercent[] = {0, 0, 0, 0, 15, 50, 100, 100};
  return Below(Draw(key, actions_), 100) < kPercent[Below(Draw(key, ~0ULL), std::size(kPercent))];
}

bool ScenarioDriver::FlowOne(const MessagePattern& near, CheckedRun& run) const {
  if (!CrashesNow()) DrainDisks(run);
  std::vector<MessageName> names = InFlight({}, /*held_only=*/true, run);
  std::erase_if(names, [&](const MessageName& name) { return scheduled_types_[name.type]; });
  // A new heartbeat to a third node may tell it what the schedule keeps from it.
  std::ranges::stable_sort(names, {}, [&](const MessageName& name) {
    const auto is_far = [&](NodeId node) { return int{node != near.from && node != near.to}; };
    return is_far(name.from) + is_far(name.to);
  });
  return DeliverFirstPossible(names, run);
}

void ScenarioDriver::FlowAll(const MessagePattern& link, CheckedRun& run) const {
  for (int i = 0; adapts() && i < kMaxFlowingMessages && FlowOne(link, run); ++i) {
  }
}

bool ScenarioDriver::CrashesNow() const {
  return next_in_order_ < in_order_.size() &&
         std::holds_alternative<scenario::Crash>(ActionOf(in_order_[next_in_order_]));
}

bool ScenarioDriver::Unblock(const MessagePattern& wanted, absl::FunctionRef<bool()> is_possible,
                             CheckedRun& run) {
  const auto flow = [&] {
    for (int i = 0; !run.ended(); ++i) {
      if (is_possible()) return true;
      if (!adapts() || i == kMaxFlowingMessages || !FlowOne(wanted, run)) break;
      DrainDisks(run);
    }
    return false;
  };
  if (flow()) return true;
  // A timeout that is counted in ticks may need more of them now.
  constexpr int kMaxTicks = 20;
  for (int i = 0; i < kMaxTicks && wanted.from.has_value() && Varies("tick"); ++i) {
    const auto last = last_fired_.find(*wanted.from);
    if (last == last_fired_.end() || run.ended() || !run.Do(last->second)) break;
    DrainDisks(run);
    if (flow()) return true;
  }
  constexpr std::uint64_t kMaxNudges = 8;
  for (std::uint64_t i = 0; i < kMaxNudges && !run.ended() && Nudge(wanted, i, run); ++i) {
    DrainDisks(run);
    if (flow()) return true;
  }
  return false;
}

// The sender may wait for a new timer, or for a new round trip of known message types.
bool ScenarioDriver::Nudge(const MessagePattern& wanted, std::uint64_t attempt,
                           CheckedRun& run) const {
  std::vector<Command> commands;
  if (adapts() && Varies("other messages")) {
    const bool of_pair = Varies("only the pair");
    for (const MessageName& name : InFlight({}, /*held_only=*/true, run)) {
      const auto is_end = [&](NodeId node) { return node == wanted.from || node == wanted.to; };
      if (run.IsUp(name.to) && (of_pair ? is_end(name.from) && is_end(name.to)
                                        : name.to == wanted.from || name.from == wanted.from))
        commands.emplace_back(DeliverMessage{name});
    }
  }
  if (scenario_->manual_timers && Varies("other timers")) {
    ForEachTimer(run, [&](NodeId node, std::uint64_t name, Time) {
      if (node == wanted.from) commands.emplace_back(FireTimer{node, TimerOfName(name)});
    });
  }
  if (commands.empty()) return false;
  const std::uint64_t draw = Draw(Draw(scenario_->flexible->variation, actions_), attempt);
  run.Do(commands[Varies("latest") ? commands.size() - 1 : Below(draw, commands.size())]);
  return true;
}

// In an exact schedule, a later step waits for what the timeout sends, and Unblock() helps it.
// With automatic delivery no step would notice that a timeout now needs more ticks, or that a new
// timer follows it.
void ScenarioDriver::FireMore(const FireTimer& fire, CheckedRun& run) const {
  if (adapts()) {
    if (Varies("fire twice") && Varies("tick") && !run.ended()) run.Do(fire);
    return;
  }
  constexpr std::uint64_t kMaxTicks = 8;
  const std::uint64_t ticks =
      Varies("tick") ? 1 + Below(Draw(scenario_->flexible->variation, actions_), kMaxTicks) : 0;
  for (std::uint64_t i = 0; i < ticks && !run.ended(); ++i) run.Do(fire);
  if (!Varies("other timers")) return;
  std::vector<FireTimer> others;
  ForEachTimer(run, [&](NodeId node, std::uint64_t name, Time) {
    if (node == fire.node && TimerOfName(name) != fire.timer)
      others.push_back({node, TimerOfName(name)});
  });
  for (const FireTimer& other : others) {
    if (!run.ended()) run.Do(other);
  }
}

bool ScenarioDriver::DeliverBehindOthers(const MessageName& name, CheckedRun& run) const {
  while (adapts() && run.settings().network.ordered &&
         DeliverFirstPossible(InFlight({{}, name.from, name.to, {}}, false, run), run)) {
    DrainDisks(run);
    if (run.ended() || InFlight(PatternOf(name), false, run).empty()) return true;
  }
  return false;
}

void ScenarioDriver::CountAction(bool did) {
  if (did && result_.applied == actions_) ++result_.applied;
  ++actions_;
}

}  // namespace stampede
