// The shrinker's passes for real processes. Their runs take seconds, and removing one step changes
// all later ones.
#ifndef STAMPEDE_BINARIES_SHRINK_PLAN_H_
#define STAMPEDE_BINARIES_SHRINK_PLAN_H_

#include "stampede/replay/driver/protocol_driver.h"

namespace stampede::internal {

const ShrinkPlan* ShrinkPlanOfBinaries();

}  // namespace stampede::internal

#endif  // STAMPEDE_BINARIES_SHRINK_PLAN_H_
