// Writes a schedule that a search found as a scenario with manual deliveries and timers.
#ifndef STAMPEDE_EXPLORE_INTERNAL_SCHEDULE_H_
#define STAMPEDE_EXPLORE_INTERNAL_SCHEDULE_H_

#include <optional>
#include <vector>

#include "stampede/core/contract/violation.h"
#include "stampede/explore/internal/nodes.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// Adds the events as steps to `scenario`, and returns the violation of the last one. The steps fix
// all random bits. REQUIRES: the events lead to a violation or, with `stuck`, to a state from which
// no progress is possible.
// Returns nothing if the events do not lead to a violation.
std::optional<Violation> WriteSchedule(Nodes& nodes, const std::vector<Event>& events, bool stuck,
                                       scenario::Scenario& scenario);

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_SCHEDULE_H_
