#ifndef STAMPEDE_SIM_SEEDED_ADVERSARY_H_
#define STAMPEDE_SIM_SEEDED_ADVERSARY_H_

#include "stampede/sim/adversaries/seeded_adversary.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_SEEDED_ADVERSARY_H_
