#include "stampede/replay/shrink/search/aimed_plans.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"

namespace stampede::internal {

std::vector<SeenStep> SeeSteps(const ProtocolDriver& protocol, const scenario::Scenario& scenario) {
  const std::string lines = Runner().KeepingStart(protocol, scenario, [&] {
    const Vocabulary words = protocol.vocabulary();
    const bool has_sockets = std::ranges::count(words.messages, "Data") > 0;
    std::string all;
    RunOutputs outputs;
    outputs.on_step = [&](const StepView& step, const CheckedRun&) {
      const auto data = std::ranges::find_if(step.effects, [&](const EffectView& effect) {
        return effect.kind == EffectKind::kSend && words.messages[effect.type] == "Data";
      });
      // Programs without sockets send nothing but data.
      const auto send = has_sockets
                            ? data
                            : std::ranges::find(step.effects, EffectKind::kSend, &EffectView::kind);
      const bool sends = send != step.effects.end();
      const bool writes =
          std::ranges::count(step.effects, EffectKind::kWrite, &EffectView::kind) > 0;
      absl::StrAppend(&all, step.cause.packed_name, " ", step.at.microseconds(), " ",
                      step.node.code(), " ",
                      data == step.effects.end() ? 0 : data - step.effects.begin() + 1, " ",
                      sends ? int{send->to.code()} : -1, sends || writes ? " 1 " : " 0 ");
      const std::string shown = StepText(step).Show();
      for (const char c : shown.substr(0, shown.find('\n'))) {
        if (c != ' ' && (!absl::ascii_isdigit(static_cast<unsigned char>(c)) || all.back() == 'r'))
          all += c;
      }
      all += '\n';
    };
    protocol.RunScenario(scenario, false, outputs).status().IgnoreError();
    return all;
  });
  std::vector<SeenStep> steps;
  for (const auto line : absl::StrSplit(lines, '\n', absl::SkipEmpty())) {
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    steps.push_back({std::stoull(words[0]), Time(std::stoll(words[1])), std::stoi(words[2]),
                     std::stoi(words[3]), std::stoi(words[4]), words[5] == "1", words[6]});
  }
  return steps;
}

namespace {

// The length of the common prefix and suffix.
std::ptrdiff_t Similarity(const SeenStep& one, const SeenStep& other) {
  const std::string& a = one.text;
  const std::string& b = other.text;
  return (std::ranges::mismatch(a, b).in1 - a.begin()) +
         (std::mismatch(a.rbegin(), a.rend(), b.rbegin(), b.rend()).first - a.rbegin());
}

// The steps in which the node of `struck` sends data, the most similar first, and
// one of each text. The others count too: the fault may have hit another thread's request.
std::vector<SeenStep> TargetsLike(const SeenStep& struck, std::vector<SeenStep> steps, Time from) {
  std::ranges::stable_sort(steps, std::greater(),
                           [&](const SeenStep& step) { return Similarity(step, struck); });
  std::vector<SeenStep> targets;
  std::set<std::string> texts;
  for (const SeenStep& step : steps) {
    if (step.node != struck.node || step.at < from) continue;
    const bool is_same = step.text == struck.text && targets.size() < 3;
    if ((texts.insert(step.text).second && step.cut > 0) || is_same) targets.push_back(step);
  }
  return targets;
}

// The input at which a fault that ends is aimed, or null.
std::uint64_t* TargetOfFault(scenario::Step& step) {
  if (auto* crash = std::get_if<scenario::Crash>(&step.action)) {
    const bool is_aimed = crash->input && crash->span && !crash->node.is_client();
    return is_aimed ? &*crash->input : nullptr;
  }
  auto* after = std::get_if<scenario::AfterInput>(&step.trigger);
  const auto* inject = std::get_if<scenario::Inject>(&step.action);
  return after != nullptr && inject != nullptr && !inject->lasts ? &after->input : nullptr;
}

}  // namespace

void TryAimedPlans(const ProtocolDriver& protocol, const scenario::Scenario& whole,
                   const std::function<bool(const scenario::Scenario&)>& is_done) {
  constexpr std::size_t kMaxFaults = 8;
  constexpr int kMaxPlans = 64;
  constexpr std::size_t kBefore = 5;  // operations
  constexpr std::size_t kAfter = 2;
  // Each with the number of operations before it.
  std::vector<std::pair<scenario::Step, std::size_t>> faults;
  std::vector<scenario::Step> operations;
  for (scenario::Step step : whole.steps) {
    if (std::holds_alternative<scenario::Invoke>(step.action)) operations.push_back(step);
    if (TargetOfFault(step) != nullptr && !operations.empty())
      faults.emplace_back(step, operations.size());
  }
  if (faults.empty()) return;
  std::ranges::reverse(faults);
  faults.resize(std::min(faults.size(), kMaxFaults));

  const std::vector<SeenStep> original = SeeSteps(protocol, whole);
  scenario::Scenario setup = whole;
  setup.steps.clear();
  const Duration timeout = protocol.ShapeOf(SpecOfScenario(protocol, setup).value()).timeout;
  const Duration gap(timeout.microseconds() / 2);
  // Clients wait until the cluster is ready.
  const auto* first = std::get_if<scenario::AtTime>(&operations[0].trigger);
  const Time ready =
      Time() + timeout * (1 + (first ? first->at.microseconds() / timeout.microseconds() : 0));

  std::vector<std::vector<SeenStep>> targets(faults.size());
  int tried = 0;
  for (std::size_t rank = 0; rank < kMaxPlans; ++rank) {
    for (std::size_t which = 0; which < faults.size(); ++which) {
      auto [fault, place] = faults[which];
      scenario::Scenario plan = setup;
      Time at = ready;
      for (std::size_t i = place - std::min(place, kBefore);
           i < std::min(place + kAfter, operations.size()); ++i, at = at + gap)
        plan.steps.push_back({"", "", scenario::AtTime{at}, operations[i].action});
      plan.steps.push_back({"", "", scenario::InOrder{}, scenario::Run{at + timeout - Time()}});
      const auto struck = std::ranges::find(original, *TargetOfFault(fault), &SeenStep::input);
      if (rank == 0 && struck != original.end())
        targets[which] = TargetsLike(*struck, SeeSteps(protocol, plan), ready);
      if (rank >= targets[which].size()) continue;

      const SeenStep& target = targets[which][rank];
      *TargetOfFault(fault) = target.input;
      // In another step, the crash leaves half a message.
      if (auto* crash = std::get_if<scenario::Crash>(&fault.action);
          crash && target.text != struck->text)
        crash->effects = static_cast<std::uint32_t>(target.cut);
      const Duration* length = scenario::edits::LengthOf(fault.action);
      plan.steps.back() = fault;
      plan.steps.push_back({"", "", scenario::InOrder{},
                            scenario::Run{at + (length ? *length : timeout * 8) - Time()}});
      plan.steps.push_back({"", "", scenario::InOrder{}, scenario::Settle{}});
      if (is_done(plan) || ++tried == kMaxPlans) return;
    }
  }
}

}  // namespace stampede::internal
