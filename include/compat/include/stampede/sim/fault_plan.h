#ifndef STAMPEDE_SIM_FAULT_PLAN_H_
#define STAMPEDE_SIM_FAULT_PLAN_H_

#include "stampede/sim/adversaries/fault_plan.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_FAULT_PLAN_H_
