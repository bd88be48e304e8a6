#include "stampede/hunt/findings/ineffective_steps.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_join.h"
#include "stampede/replay/driver/applicable_faults.h"
#include "stampede/scenarios/internal/byzantine_json.h"

namespace stampede::internal {

namespace {

// Removes what has had an effect in another repetition: of ten short flaps, some will hit nothing.
std::vector<IneffectiveStep> InAllRepetitions(std::vector<IneffectiveStep> steps,
                                              const scenario::Scenario& scenario) {
  const auto pointer = [&](std::size_t step) { return scenario.steps[step].pointer.value; };
  std::map<std::string, int> repetitions;
  for (const scenario::Step& step : scenario.steps) ++repetitions[step.pointer.value];
  std::map<std::pair<std::string, std::size_t>, int> misses;
  for (const IneffectiveStep& one : steps) ++misses[{pointer(one.step), one.item}];
  std::erase_if(steps, [&](const IneffectiveStep& one) {
    const scenario::Step& step = scenario.steps[one.step];
    return step.repetition.value > 0 && !std::holds_alternative<scenario::Invoke>(step.action) &&
           misses[{pointer(one.step), one.item}] < repetitions[pointer(one.step)];
  });
  return steps;
}

}  // namespace

void IneffectiveSteps::AddRun(const ScenarioResult& run) {
  carried_.insert(carried_.end(), run.carried_lies.begin(), run.carried_lies.end());
  equivocators_ = equivocators_ | run.equivocators;
  for (const MessageLie& lie : run.run.lies) {
    if (std::ranges::count(told_, lie) == 0) told_.push_back(lie);
  }
  if (!in_all_runs_.has_value()) in_all_runs_ = run.ineffective;
  const auto is_before = [](const IneffectiveStep& a, const IneffectiveStep& b) {
    return std::pair(a.step, a.item) < std::pair(b.step, b.item);
  };
  std::erase_if(*in_all_runs_, [&](const IneffectiveStep& one) {
    return !std::ranges::binary_search(run.ineffective, one, is_before);
  });
}

void IneffectiveSteps::Report(const scenario::Scenario& scenario, const ProtocolDriver& protocol,
                              ScenarioFileResult& result) const {
  result.idle.clear();
  result.explains_idle = true;
  if (!in_all_runs_.has_value()) return;
  for (const MessageLie& lie : scenario.byzantine.lies) {
    if (std::ranges::count(told_, lie) > 0) continue;
    result.failure = "a lie was never told: " + JsonLine(LieToJson(lie)) +
                     ". Either a field is misspelt, or that node sent no such message before "
                     "healing, or the hook Lie never makes that change";
    return;
  }
  const auto add_once = [](std::vector<std::string>& list, const std::string& text) {
    if (list.empty() || list.back() != text) list.push_back(text);
  };
  std::vector<std::string> lines;
  for (const IneffectiveStep& one : InAllRepetitions(*in_all_runs_, scenario)) {
    const scenario::Step& step = scenario.steps[one.step];
    const std::string shown =
        ShowPlaceOfStep(scenario, one.step) + " " + ShowStepOf(step, protocol.vocabulary());
    const std::string inapplicable = WhyInapplicable(step.action, protocol);
    add_once(result.idle, shown);
    add_once(lines, "a step had no effect: " + shown + ": " +
                        (inapplicable.empty() ? one.why : inapplicable) + ".");
  }
  // The later ones often have the same cause.
  constexpr std::size_t kMaxLines = 20;
  if (const std::size_t all = lines.size(); all > kMaxLines) {
    lines.resize(kMaxLines);
    lines.push_back(std::to_string(all - kMaxLines) +
                    " more had no effect (--format json lists them).");
  }
  const bool names_steps = !lines.empty();
  for (const MessageLie& lie : scenario.byzantine.lies) {
    if (std::ranges::count(carried_, lie) > 0) continue;
    lines.push_back("a lie had no effect: " + JsonLine(LieToJson(lie)) +
                    ": a cut or a drop lost every message that told it.");
  }
  for (const NodeId twin : scenario.byzantine.twins) {
    if (equivocators_.Contains(twin)) continue;
    lines.push_back(
        "a twin had no effect: the instances of " + twin.ToString() +
        " never sent different messages. Give them different inputs, with a partition.");
  }
  if (scenario.is_strict) {
    if (names_steps)
      lines.emplace_back(R"(If a step may have no effect, add "optional": true to it)");
    result.failure = absl::StrJoin(lines, "\n      ");
    return;
  }
  for (const std::string& line : lines)
    result.warnings.push_back(line + R"( With "strict": true, that fails the scenario.)");
}

}  // namespace stampede::internal
