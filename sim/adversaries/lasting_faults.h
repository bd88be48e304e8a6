// Draws the faults that last after a run has healed: real outages do not end at once.
#ifndef STAMPEDE_SIM_ADVERSARIES_LASTING_FAULTS_H_
#define STAMPEDE_SIM_ADVERSARIES_LASTING_FAULTS_H_

#include <cstdint>
#include <optional>

#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/adversaries/swarm_plan.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "stampede/sim/faults/fault_state.h"

namespace stampede {

// Adds faults of the kind `plan.lasting` to `faults`, which must be empty. Adds fewer than were
// drawn if the protocol would otherwise promise no progress. Returns the kind, or nothing if no
// fault lasts.
std::optional<FaultKind> DrawLastingFaults(std::uint64_t seed, const SwarmShape& shape,
                                           const SwarmPlan& plan, const Healing& healing,
                                           FaultState& faults);

// The same for a strategy without a SwarmPlan: in most runs that are not brief, one kind lasts.
std::optional<FaultKind> DrawLastingFaults(std::uint64_t seed, const SwarmShape& shape,
                                           const Healing& healing, FaultState& faults);

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_LASTING_FAULTS_H_
