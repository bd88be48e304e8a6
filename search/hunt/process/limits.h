// Converts between the limits of child processes and those that files store.
#ifndef STAMPEDE_HUNT_PROCESS_LIMITS_H_
#define STAMPEDE_HUNT_PROCESS_LIMITS_H_

#include "stampede/hunt/process/child_process.h"
#include "stampede/replay/regression/stored_check.h"
#include "stampede/scenarios/stored_limits.h"

namespace stampede::internal {

// The defaults on this machine.
ChildLimits UsualLimits();

// Those of `limits` that are not the defaults.
StoredLimits ChosenOf(const ChildLimits& limits);

// The limits under which to repeat a stored run: its own, except where the user has chosen
// others in `given`. The limit that the run exceeded can only be lowered, or its bug would pass.
ChildLimits LimitsFor(const StoredCheck& check, const ChildLimits& given);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_PROCESS_LIMITS_H_
