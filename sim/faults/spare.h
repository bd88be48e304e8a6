// Takes from a strategy's faults those that some replicas are spared. `spared` has an entry for
// each replica. A link is spared if all replicas at its ends are.
#ifndef STAMPEDE_SIM_FAULTS_SPARE_H_
#define STAMPEDE_SIM_FAULTS_SPARE_H_

#include "stampede/sim/faults/decisions.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "stampede/sim/names.h"

namespace stampede::internal {

void Spare(const SparedFaults* spared, bool are_lasting, FaultState& faults);
void Spare(const SparedFaults* spared, const MessageName& message, MessageFault& fault);

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_FAULTS_SPARE_H_
