#ifndef STAMPEDE_SIM_PROFILE_H_
#define STAMPEDE_SIM_PROFILE_H_

#include "stampede/sim/faults/profile.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_PROFILE_H_
