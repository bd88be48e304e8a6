// Which faults can apply to the nodes of a protocol, whatever its fault model promises.
#ifndef STAMPEDE_REPLAY_DRIVER_APPLICABLE_FAULTS_H_
#define STAMPEDE_REPLAY_DRIVER_APPLICABLE_FAULTS_H_

#include <string>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/faults/fault_table.h"

namespace stampede::internal {

// Why the protocol lacks what a fault needs; "" if it has that.
std::string WhatIsLacking(FaultNeeds needs, const ProtocolDriver& protocol);

// Why the action's fault can never have an effect; empty if it can, or if it has no fault.
std::string WhyInapplicable(const scenario::Action& action, const ProtocolDriver& protocol);

// Refuses such a step, unless the scenario is flexible or ends exactly. Those come from a run, and
// there it is only a step without effect.
absl::Status CheckFaultsApply(const scenario::Scenario& scenario, const ProtocolDriver& protocol);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_DRIVER_APPLICABLE_FAULTS_H_
