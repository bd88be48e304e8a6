#ifndef STAMPEDE_SIM_PLANNED_ADVERSARY_H_
#define STAMPEDE_SIM_PLANNED_ADVERSARY_H_

#include "stampede/sim/adversaries/planned_adversary.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_PLANNED_ADVERSARY_H_
