#include "stampede/replay/shrink/polish/automatic_delivery.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "stampede/replay/shrink/reduce/subsets.h"

namespace stampede::internal {
namespace {

using scenario::OnMessages;
using scenario::Scenario;
using scenario::Step;

class UndeliveredWatcher final : public WholeRunObserver {
 public:
  void OnBegin(const ProtocolDriver&, const RunSpec&) override {}
  void OnEnd(const RunOutcome&) override {}
  void OnHeal(const FaultState&) override { has_healed_ = true; }
  void OnSent(const MessageName& name, const MessageFault&, Time) override {
    if (!has_healed_) names.push_back(name);
  }
  void OnStep(const StepView& step) override {
    std::erase_if(names, [&](const auto& name) { return name.Packed() == step.cause.packed_name; });
  }

  std::vector<MessageName> names;

 private:
  bool has_healed_ = false;
};

Step StepOnMessage(scenario::Trigger trigger, OnMessages::Verb verb, const MessageName& name) {
  return {"", "", std::move(trigger), OnMessages{verb, {PatternOf(name)}, {}, {}}};
}

// A schedule as the steps that stay, and for each message the steps that control it.
class TimedSchedule {
 public:
  TimedSchedule(const Scenario& schedule, const std::vector<MessageName>& undelivered)
      : base_(schedule) {
    base_.steps.clear();
    base_.manual_delivery = false;
    for (const Step& step : schedule.steps) Add(step);
    for (const MessageName& name : undelivered) {
      const auto verb = drops_rest_ ? OnMessages::Verb::kDrop : OnMessages::Verb::kHold;
      controls_.push_back({StepOnMessage(scenario::InOrder{}, verb, name)});
    }
    base_.steps.emplace_back().action = scenario::Run{now_ + kSlot - Time()};
    if (settles_) base_.steps.emplace_back().action = scenario::Settle{};
  }

  std::size_t messages() const { return controls_.size(); }
  Scenario With(const std::vector<bool>& controlled) const {
    Scenario scenario = base_;
    for (std::size_t i = controls_.size(); i-- > 0;) {
      if (controlled[i])
        scenario.steps.insert(scenario.steps.begin(), controls_[i].begin(), controls_[i].end());
    }
    return scenario;
  }

 private:
  // The time for a message to arrive, and for the syncs of its handler.
  static constexpr Duration kSlot = Milliseconds(2);

  void Add(Step step) {
    const auto* on = std::get_if<OnMessages>(&step.action);
    const auto* crash = std::get_if<scenario::Crash>(&step.action);
    const std::optional<std::uint64_t> latest = std::exchange(latest_delivery_, std::nullopt);
    if (const auto* wait = std::get_if<scenario::Run>(&step.action)) {
      now_ = now_ + wait->span;
    } else if (std::holds_alternative<scenario::Settle>(step.action)) {
      settles_ = true;
    } else if (on != nullptr && on->verb == OnMessages::Verb::kDeliver) {
      for (const MessagePattern& message : on->messages) AddDelivery(message);
    } else if (on != nullptr && on->which == OnMessages::Which::kAll) {
      drops_rest_ = true;
    } else {
      const bool is_anywhere = std::holds_alternative<scenario::Entropy>(step.action) ||
                               (on != nullptr && on->messages[0].IsName()) ||
                               (crash != nullptr && crash->input.has_value());
      if (crash != nullptr && !is_anywhere && latest.has_value()) {
        step.trigger = scenario::AfterInput{*latest, {}};  // it interrupts that handler's sync
      } else if (!is_anywhere && std::holds_alternative<scenario::InOrder>(step.trigger)) {
        step.trigger = scenario::AtTime{now_ = now_ + kSlot};
      }
      base_.steps.push_back(std::move(step));
    }
  }

  void AddDelivery(const MessagePattern& message) {
    now_ = now_ + kSlot;
    if (!message.IsName()) return;
    const MessageName name = message.Name();
    latest_delivery_ = name.Packed();
    if (name.copy != 0) return;
    controls_.push_back({StepOnMessage(scenario::InOrder{}, OnMessages::Verb::kHold, name),
                         StepOnMessage(scenario::AtTime{now_}, OnMessages::Verb::kRelease, name)});
  }

  Scenario base_;
  std::vector<std::vector<Step>> controls_;
  Time now_;
  std::optional<std::uint64_t> latest_delivery_;  // if that was the step before
  bool drops_rest_ = false;
  bool settles_ = false;
};

}  // namespace

std::vector<MessageName> UndeliveredIn(const ProtocolDriver& protocol, const Scenario& schedule) {
  UndeliveredWatcher watcher;
  RunOutputs outputs;
  outputs.observer = &watcher;
  protocol.RunScenario(schedule, false, outputs).status().IgnoreError();
  return std::move(watcher.names);
}

std::optional<Scenario> WithAutomaticDelivery(const Scenario& schedule,
                                              const std::vector<MessageName>& undelivered,
                                              const std::function<bool(const Scenario&)>& fails,
                                              const std::function<bool()>& stop) {
  const TimedSchedule timed(schedule, undelivered);
  std::vector<bool> controlled(timed.messages(), false);
  if (fails(timed.With(controlled))) return timed.With(controlled);
  controlled.flip();
  if (!fails(timed.With(controlled))) return std::nullopt;
  const SubsetSearch search{[&](std::vector<bool>& keep) { return fails(timed.With(keep)); }, stop};
  search.RemoveChunks(controlled, 0);
  return timed.With(controlled);
}

}  // namespace stampede::internal
