#ifndef STAMPEDE_SIM_STRATEGY_H_
#define STAMPEDE_SIM_STRATEGY_H_

#include "stampede/sim/adversaries/strategy.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_STRATEGY_H_
