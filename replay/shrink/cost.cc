#include "stampede/replay/shrink/cost.h"

#include <algorithm>
#include <bit>

#include "stampede/replay/readable.h"
#include "stampede/replay/shrink/reduce/fewer_liars.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"

namespace stampede::internal {
namespace {

// The decimal digits before the trailing zeros.
std::uint64_t CountDigits(Duration span) {
  auto amount = static_cast<std::uint64_t>(span.microseconds());
  std::uint64_t digits = 0;
  while (amount > 0 && amount % 10 == 0) amount /= 10;
  for (; amount > 0; amount /= 10) ++digits;
  return digits;
}

bool IsPermanentFault(const scenario::Step& step) {
  const auto* inject = std::get_if<scenario::Inject>(&step.action);
  return inject != nullptr && inject->lasts;
}

}  // namespace

ScenarioSize SizeOf(const scenario::Scenario& scenario) {
  namespace edits = scenario::edits;
  const scenario::Scenario usual;
  std::uint64_t settings = scenario.options.size();
  settings += static_cast<std::uint64_t>(std::bit_width(scenario.network_salt));
  settings += scenario.latency_min != usual.latency_min;
  settings += scenario.latency_max != usual.latency_max;
  settings += static_cast<std::uint64_t>(std::bit_width(scenario.entropy_salt));
  settings += scenario.clock_offset_max != usual.clock_offset_max;
  settings += scenario.disk_latency != usual.disk_latency;
  settings += scenario.knobs.size();
  settings += scenario.first_version != usual.first_version;
  std::uint64_t items = std::uint64_t{scenario.replicas} + scenario.clients;
  items += static_cast<std::uint64_t>(scenario.byzantine.replicas.size());
  std::uint64_t times = 0;
  std::uint64_t digits = 0;
  const auto add_time = [&](Duration span) {
    times +=
        static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(span.microseconds())));
    digits += CountDigits(span);
  };
  for (const MessageLie& lie : scenario.byzantine.lies) {
    items += lie.with.size() + lie.says.size() + lie.adds.size();
    for (const auto& [path, value] : lie.with) times += edits::PositionIn(value).value_or(0);
  }
  for (const scenario::Step& step : scenario.steps) {
    if (const auto* at = std::get_if<scenario::AtTime>(&step.trigger)) add_time(at->at - Time());
    scenario::Action action = step.action;
    if (const auto* amount = edits::AmountOf(action)) add_time(*amount);
    if (const auto* length = edits::LengthOf(action)) add_time(*length);
    // Otherwise the violation ends the last wait.
    if (const auto* wait = edits::WaitOf(action); wait != nullptr && edits::Settles(scenario))
      add_time(*wait);
    const auto* invoke = std::get_if<scenario::Invoke>(&action);
    if (invoke != nullptr && invoke->answers.has_value()) ++items;
    if (const auto* on = std::get_if<scenario::OnMessages>(&action)) {
      items += on->verb == scenario::OnMessages::Verb::kDrop ? 1 : 2;
    }
    items += edits::CountStruck(action);
    if (const auto* entropy = std::get_if<scenario::Entropy>(&action)) {
      times += static_cast<std::uint64_t>(std::bit_width(entropy->bits)) +
               static_cast<std::uint64_t>(std::popcount(entropy->bits));
    }
    if (const auto* rate = edits::RateOf(action)) digits += CountDigits(Duration(*rate));
    if (const auto* crash = std::get_if<scenario::Crash>(&action)) {
      items += crash->loss == DiskLoss::kUnsynced ? 0 : crash->loss == DiskLoss::kGarbled ? 2 : 1;
      items += crash->input.has_value();
      // In some cases a torn crash without a tear draws one, which a reader cannot see.
      const bool tears = crash->loss == DiskLoss::kTorn || crash->loss == DiskLoss::kGarbled;
      times += static_cast<std::uint64_t>(IsNamedTear(crash->tear)
                                              ? std::popcount(crash->tear - kNamedTear)
                                              : static_cast<int>(std::bit_width(crash->tear)) +
                                                    (tears ? 8 : 0));
    }
  }
  return {CountActions(scenario), items, settings, times, digits};
}

// A step takes a whole row, and an action only a part of a line.
std::uint64_t ReadingCost::Total() const {
  constexpr std::uint64_t kStepsOfFullTimeline = 80;
  return 4 * std::min(lines, kStepsOfFullTimeline) + 3 * actions;
}

// A run that drops most of its messages has more actions than steps.
ReadingCost CostOfSteps(const scenario::Scenario& scenario, std::uint64_t steps) {
  const std::uint64_t actions = CountActions(scenario);
  return {false, std::max(steps, actions) + scenario.byzantine.lies.size(), scenario.replicas,
          actions};
}

ReadingCost CostOfActions(const scenario::Scenario& scenario, std::uint64_t exam_operations) {
  const std::uint64_t actions = CountActions(scenario);
  return {std::ranges::any_of(scenario.steps, IsPermanentFault),
          actions + exam_operations + scenario.byzantine.lies.size() + scenario.replicas,
          scenario.replicas, actions};
}

}  // namespace stampede::internal
