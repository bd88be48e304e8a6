#ifndef STAMPEDE_SIM_PRIORITY_ADVERSARY_H_
#define STAMPEDE_SIM_PRIORITY_ADVERSARY_H_

#include "stampede/sim/adversaries/priority_adversary.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_PRIORITY_ADVERSARY_H_
