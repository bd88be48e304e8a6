// Simplifies generated schedules so that they read like handwritten ones.
#ifndef STAMPEDE_REPLAY_READABLE_H_
#define STAMPEDE_REPLAY_READABLE_H_

#include <cstddef>
#include <functional>

#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"

namespace stampede {

// Counts a scenario's steps. A step that names several messages counts once for each.
std::size_t CountActions(const scenario::Scenario& scenario);

// Omits a message's number if the message is the oldest of its kind, and merges consecutive
// deliveries into one step. The run stays the same.
scenario::Scenario ReadableSchedule(
    scenario::Scenario schedule,
    const std::function<ScenarioResult(const scenario::Scenario&)>& run_scenario);

// The number of steps, counting consecutive deliveries as one.
std::size_t CountRows(const scenario::Scenario& schedule);

// Moves steps past their neighbours so that more deliveries are consecutive, while it `fails`.
scenario::Scenario WithFewerRows(scenario::Scenario schedule,
                                 const std::function<bool(const scenario::Scenario&)>& fails);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_READABLE_H_
