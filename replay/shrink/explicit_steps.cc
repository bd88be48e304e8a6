#include "stampede/replay/shrink/explicit_steps.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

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
    operations.push_back(
        {"", "", scenario::AtTime{step.at}, scenario::Invoke{step.node, step.text->Operation()}});
  }

  std::vector<scenario::Step> operations;

 private:
  bool has_begun_ = false;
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
  std::map<std::uint64_t, Time> times;  // by input
  RunOutputs outputs;
  outputs.on_step = [&times](const StepView& step, const RunControl&) {
    times.emplace(step.cause.packed_name, step.at);
  };
  protocol.RunScenario(scenario, false, outputs).status().IgnoreError();
  const auto time_of = [&times](const scenario::Step& step) -> std::optional<Time> {
    if (const auto* at = std::get_if<scenario::AtTime>(&step.trigger)) return at->at;
    const auto* after = std::get_if<scenario::AfterInput>(&step.trigger);
    if (after == nullptr || !times.contains(after->input)) return std::nullopt;
    return times[after->input] + after->plus;
  };
  std::vector<scenario::Step>& steps = scenario.steps;
  for (std::size_t i = steps.size(); i-- > 0;) {
    const auto* end = std::get_if<scenario::EndRule>(&steps[i].action);
    if (end == nullptr || std::ranges::count(steps, end->name, &scenario::Step::name) != 1)
      continue;
    scenario::Step& named = *std::ranges::find(steps, end->name, &scenario::Step::name);
    auto* inject = std::get_if<scenario::Inject>(&named.action);
    const std::optional<Time> from = time_of(named);
    const std::optional<Time> to = time_of(steps[i]);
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

}  // namespace stampede::internal
