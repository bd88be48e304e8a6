#ifndef STAMPEDE_SIM_SWARM_ADVERSARY_H_
#define STAMPEDE_SIM_SWARM_ADVERSARY_H_

#include "stampede/sim/adversaries/swarm_adversary.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_SWARM_ADVERSARY_H_
