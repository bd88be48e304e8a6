#include "stampede/replay/shrink/cost.h"

#include <algorithm>

#include "stampede/replay/readable.h"

namespace stampede::internal {

// A step takes a whole row, and an action only a part of a line.
std::uint64_t ReadingCost::Total() const {
  constexpr std::uint64_t kStepsOfFullTimeline = 80;
  return 4 * std::min(lines, kStepsOfFullTimeline) + 3 * actions;
}

// A run that drops most of its messages has more actions than steps.
ReadingCost CostOfSteps(const scenario::Scenario& scenario, std::uint64_t steps) {
  const std::uint64_t actions = CountActions(scenario);
  return {std::max(steps, actions) + scenario.byzantine.lies.size(), scenario.replicas, actions};
}

ReadingCost CostOfActions(const scenario::Scenario& scenario, std::uint64_t exam_operations) {
  const std::uint64_t actions = CountActions(scenario);
  return {actions + exam_operations + scenario.byzantine.lies.size() + scenario.replicas,
          scenario.replicas, actions};
}

}  // namespace stampede::internal
