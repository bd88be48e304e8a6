#ifndef STAMPEDE_SIM_SWARM_PLAN_H_
#define STAMPEDE_SIM_SWARM_PLAN_H_

#include "stampede/sim/adversaries/swarm_plan.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_SWARM_PLAN_H_
