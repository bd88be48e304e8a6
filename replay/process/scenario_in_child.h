// Runs a scenario in a child process.
#ifndef STAMPEDE_REPLAY_PROCESS_SCENARIO_IN_CHILD_H_
#define STAMPEDE_REPLAY_PROCESS_SCENARIO_IN_CHILD_H_

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/child_process.h"

namespace stampede {

// Like protocol.RunScenario(), but in a child. If a step crashes or hangs, the run has the matching
// violation (IsFatal) and its outputs end at that step. Such a run is made twice if outputs are
// requested.
absl::StatusOr<ScenarioResult> RunScenarioInChild(const ProtocolDriver& protocol,
                                                  const scenario::Scenario& scenario,
                                                  bool without_defect, const RunOutputs& outputs,
                                                  const ChildLimits& limits);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_PROCESS_SCENARIO_IN_CHILD_H_
