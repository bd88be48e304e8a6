// The order in which the shrinker prefers scenarios: how much a person must read.
#ifndef STAMPEDE_REPLAY_SHRINK_COST_H_
#define STAMPEDE_REPLAY_SHRINK_COST_H_

#include <compare>
#include <cstdint>

#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// What reducing lowers with each change that it accepts, and so terminates. It needs no run. Only
// its actions decide between finished results, because readable times and settings come later.
struct ScenarioSize {
  std::uint64_t actions = 0;
  std::uint64_t items = 0;     // nodes, and the targets and details of faults
  std::uint64_t settings = 0;  // that are not the defaults
  std::uint64_t times = 0;     // their size in bits
  std::uint64_t digits = 0;    // of the times, without zeros at the end
  friend auto operator<=>(const ScenarioSize&, const ScenarioSize&) = default;
};
ScenarioSize SizeOf(const scenario::Scenario& scenario);

// Lower is easier to read. Compared member by member.
struct ReadingCost {
  bool needs_permanent_fault = false;  // to get stuck; a user may doubt such a finding
  std::uint64_t lines = 0;
  std::uint64_t replicas = 0;
  std::uint64_t actions = 0;
  friend auto operator<=>(const ReadingCost&, const ReadingCost&) = default;

  // For the choice between forms of a scenario: its actions and the rows of its timeline together.
  // A timeline has a limit on rows, so further steps cost nothing there, but each action is still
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
