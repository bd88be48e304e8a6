#ifndef STAMPEDE_SIM_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARY_H_

#include "stampede/sim/adversaries/adversary.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_ADVERSARY_H_
