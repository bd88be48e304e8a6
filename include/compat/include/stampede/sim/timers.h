#ifndef STAMPEDE_SIM_TIMERS_H_
#define STAMPEDE_SIM_TIMERS_H_

#include "stampede/sim/engine/timers.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_TIMERS_H_
