// Starts the run of a scenario and collects its result.
#ifndef STAMPEDE_REPLAY_INTERNAL_SCENARIO_RUN_H_
#define STAMPEDE_REPLAY_INTERNAL_SCENARIO_RUN_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// The names of the protocol's invariants that bound the time of leaders. They judge a scenario only
// if it asks for them or expects the violation of one.
std::vector<std::string> BoundsOnLeadersOf(const ProtocolDriver& protocol);

// If the scenario does not fit the protocol, the error gives the location in the scenario.
absl::StatusOr<RunSpec> SpecOfScenario(const ProtocolDriver& protocol,
                                       const scenario::Scenario& scenario);

// REQUIRES: `spec` is SpecOfScenario(). The observer, which may be null, outlives the run.
absl::StatusOr<std::unique_ptr<CheckedRun>> BeginScenario(
    const ProtocolDriver& protocol, const RunSpec& spec,
    const std::shared_ptr<const scenario::Scenario>& scenario, bool tolerant,
    RunObserver* observer);

// REQUIRES: BeginScenario() made the run, and the run has ended.
ScenarioResult ScenarioResultOf(CheckedRun& run);

// Gives `spec`, which is that of the scenario, the bound `stuck_after` of its finding, so that the
// run ends soon after its loop is evident. A correct protocol may need longer, so this first makes
// the whole run, and changes nothing unless that is stuck alike. Returns a sentence about the whole
// run, or "" if nothing has changed.
std::string ShortenIfStuck(const ProtocolDriver& protocol,
                           const std::shared_ptr<const scenario::Scenario>& scenario,
                           RunSpec& spec);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_INTERNAL_SCENARIO_RUN_H_
