// A schedule that a search found, as a scenario with deliveries and timers by hand.
#ifndef STAMPEDE_EXPLORE_INTERNAL_SCHEDULE_H_
#define STAMPEDE_EXPLORE_INTERNAL_SCHEDULE_H_

#include <vector>

#include "stampede/core/violation.h"
#include "stampede/explore/internal/nodes.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// Adds the steps to `scenario`, and returns what the last one violates. REQUIRES: the events lead
// to a violation.
// With `stuck` they lead to a state without progress instead. The steps fix all random bits.
Violation WriteSchedule(Nodes& nodes, const std::vector<Event>& events, bool stuck,
                        scenario::Scenario& scenario);

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_SCHEDULE_H_
