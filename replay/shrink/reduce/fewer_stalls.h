// From the random stalls of a run to the few that its violation needs, each with its name.
#ifndef STAMPEDE_REPLAY_SHRINK_REDUCE_FEWER_STALLS_H_
#define STAMPEDE_REPLAY_SHRINK_REDUCE_FEWER_STALLS_H_

#include <functional>
#include <optional>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

bool HasRandomStalls(const scenario::Scenario& scenario);
// Without random and named ones.
scenario::Scenario WithoutStalls(scenario::Scenario scenario);

// Makes the run once, and puts a step for each stall in the place of the random ones.
// REQUIRES: the run ends no process.
scenario::Scenario WithNamedStalls(const ProtocolDriver& protocol, scenario::Scenario scenario);

// Takes named stalls away while the scenario `fails`. One that holds only for a moment is lost as
// soon as an earlier step goes, so the result has stalls that last until healing if it can.
// REQUIRES: `named` fails.
scenario::Scenario WithFewerStalls(const scenario::Scenario& named,
                                   const std::function<bool(const scenario::Scenario&)>& fails,
                                   const std::function<bool()>& stop);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_REDUCE_FEWER_STALLS_H_
