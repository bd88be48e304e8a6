// The measure by which the shrinker chooses among scenarios: how much a person must read.
#ifndef STAMPEDE_REPLAY_SHRINK_COST_H_
#define STAMPEDE_REPLAY_SHRINK_COST_H_

#include <compare>
#include <cstdint>

#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// Lower is easier to read. Compared member by member.
struct ReadingCost {
  std::uint64_t lines = 0;
  std::uint64_t replicas = 0;
  std::uint64_t actions = 0;
  friend auto operator<=>(const ReadingCost&, const ReadingCost&) = default;

  // For the choice between forms of a scenario: its actions and the rows of its timeline together.
  // A timeline folds a long run, so further steps cost nothing there, but each action is still
  // read.
  std::uint64_t Total() const;
};

// Of a scenario whose run has so many steps, each of which is a line of the timeline.
ReadingCost CostOfSteps(const scenario::Scenario& scenario, std::uint64_t steps);

// Of a run whose steps nobody reads, because it is stuck in a loop or they are those of a kernel.
// Its lines are its actions, the operations of its exam, and the state of each replica.
ReadingCost CostOfActions(const scenario::Scenario& scenario, std::uint64_t exam_operations);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_COST_H_
