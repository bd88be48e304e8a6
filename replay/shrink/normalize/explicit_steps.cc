#include "stampede/replay/shrink/normalize/explicit_steps.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/shrink/reduce/scenario_faults.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {
namespace {

class ExamWatcher final : public WholeRunObserver {
 public:
  void OnBegin(const ProtocolDriver&, const RunSpec&) override {}
  void OnEnd(const RunOutcome&) override {}
  void OnCommand(const Command& command, Time) override {
    has_begun_ |= std::holds_alternative<BeginExam>(command);
  }
  void OnStep(const StepView& step) override {
    if (!has_begun_ || step.input != InputKind::kInvoke) return;
    operations.push_back({"", "", scenario::AtTime{step.at},
                          scenario::Invoke{step.node, StepText(step).Operation()}});
  }

  std::vector<scenario::Step> operations;

 private:
  bool has_begun_ = false;
};

// When each input was taken, and each message was sent.
class Timetable final : public WholeRunObserver {
 public:
  Timetable(const ProtocolDriver& protocol, const scenario::Scenario& scenario) {
    RunOutputs outputs;
    outputs.observer = this;
    protocol.RunScenario(scenario, false, outputs).status().IgnoreError();
  }

  void OnBegin(const ProtocolDriver&, const RunSpec&) override {}
  void OnEnd(const RunOutcome&) override {}
  void OnStep(const StepView& step) override {
    now_ = step.at;
    taken_.emplace(step.cause.packed_name, step.at);
  }
  void OnSent(const MessageName& name, const MessageFault&, Time) override {
    sent_.emplace(name.Packed(), now_);
  }

  std::optional<Time> Taken(std::uint64_t input) const { return Find(taken_, input); }
  std::optional<Time> Sent(const MessageName& name) const { return Find(sent_, name.Packed()); }
  std::optional<Time> TimeOf(const scenario::Step& step) const {
    if (const auto* at = std::get_if<scenario::AtTime>(&step.trigger)) return at->at;
    const auto* after = std::get_if<scenario::AfterInput>(&step.trigger);
    const auto taken = after == nullptr ? std::nullopt : Taken(after->input);
    return taken.has_value() ? std::optional(*taken + after->plus) : std::nullopt;
  }

 private:
  static std::optional<Time> Find(const std::map<std::uint64_t, Time>& times, std::uint64_t name) {
    const auto found = times.find(name);
    return found == times.end() ? std::nullopt : std::optional(found->second);
  }

  Time now_;
  std::map<std::uint64_t, Time> taken_;
  std::map<std::uint64_t, Time> sent_;
};

}  // namespace

std::vector<scenario::Step> OperationsOfExam(const ProtocolDriver& protocol,
                                             const scenario::Scenario& scenario) {
  ExamWatcher watcher;
  RunOutputs outputs;
  outputs.observer = &watcher;
  protocol.RunScenario(scenario, false, outputs).status().IgnoreError();
  return std::move(watcher.operations);
}

scenario::Scenario WithEndsAsDurations(const ProtocolDriver& protocol,
                                       scenario::Scenario scenario) {
  const Timetable times(protocol, scenario);
  std::vector<scenario::Step>& steps = scenario.steps;
  for (std::size_t i = steps.size(); i-- > 0;) {
    const auto* end = std::get_if<scenario::EndRule>(&steps[i].action);
    if (end == nullptr || std::ranges::count(steps, end->name, &scenario::Step::name) != 1)
      continue;
    scenario::Step& named = *std::ranges::find(steps, end->name, &scenario::Step::name);
    auto* inject = std::get_if<scenario::Inject>(&named.action);
    const std::optional<Time> from = times.TimeOf(named);
    const std::optional<Time> to = times.TimeOf(steps[i]);
    if (inject == nullptr || inject->span.has_value() || !from || !to || *to < *from) continue;
    inject->span = *to + Microseconds(1) - *from;
    const bool is_trigger = std::ranges::any_of(steps, [&named](const scenario::Step& step) {
      const auto* after = std::get_if<scenario::AfterStep>(&step.trigger);
      return after != nullptr && after->name == named.name;
    });
    if (!is_trigger) named.name.clear();
    steps.erase(steps.begin() + static_cast<std::ptrdiff_t>(i));
  }
  return scenario;
}

scenario::Scenario WithTimes(const ProtocolDriver& protocol, scenario::Scenario scenario,
                             const Retiming& retiming) {
  const Timetable times(protocol, scenario);
  const auto after = [grain = retiming.grain](Time time) {
    return scenario::AtTime{Time() + grain * (time.microseconds() / grain.microseconds() + 1)};
  };
  for (scenario::Step& step : scenario.steps) {
    const bool is_in_order = std::holds_alternative<scenario::InOrder>(step.trigger);
    if (const auto at = times.TimeOf(step);
        at.has_value() && std::holds_alternative<scenario::AfterInput>(step.trigger))
      step.trigger = after(*at);
    auto* crash = std::get_if<scenario::Crash>(&step.action);
    if (const auto at = crash && crash->input ? times.Taken(*crash->input) : std::nullopt;
        at.has_value() && retiming.crashes_in_steps) {
      step.trigger = std::exchange(crash->effects, 0) == 0 ? scenario::AtTime{*at} : after(*at);
      crash->input.reset();
    }
    auto* on = std::get_if<scenario::OnMessages>(&step.action);
    if (!retiming.messages || on == nullptr || on->messages.size() != 1) continue;
    MessagePattern& message = on->messages[0];
    const auto sent = message.IsName() ? times.Sent(message.Name()) : std::nullopt;
    if (!sent.has_value() || (is_in_order && !IsFault(step.action))) continue;
    if (is_in_order) step.trigger = scenario::AtTime{*sent};
    message.count.reset();
  }
  return scenario;
}

scenario::Scenario WithLiesAsChanges(const ProtocolDriver& protocol, scenario::Scenario scenario) {
  const auto spec = SpecOfScenario(protocol, scenario);
  if (!spec.ok()) return scenario;
  const auto run = BeginScenario(protocol, *spec, std::make_shared<scenario::Scenario>(scenario),
                                 /*tolerant=*/false, nullptr);
  if (!run.ok()) return scenario;
  (*run)->Finish();
  scenario.byzantine.lies = (*run)->world().nodes().liar().AsChanges();
  return scenario;
}

}  // namespace stampede::internal
