// Records which Byzantine faults of a scenario have reached the network.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_BYZANTINE_EFFECTS_H_
#define STAMPEDE_SCENARIOS_INTERNAL_BYZANTINE_EFFECTS_H_

#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

class ByzantineEffects {
 public:
  // Call it after each step of a node. A message that a cut or a drop has lost is not in flight.
  void OnNodeStep(const scenario::Scenario& scenario, const Vocabulary& vocabulary,
                  const CheckedRun& run, ScenarioResult& result);

 private:
  std::map<NodeId, std::set<std::pair<std::string_view, FlatFields>>> sent_;  // by instance
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_BYZANTINE_EFFECTS_H_
