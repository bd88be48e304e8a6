#ifndef STAMPEDE_SIM_CLOCKS_H_
#define STAMPEDE_SIM_CLOCKS_H_

#include "stampede/sim/engine/clocks.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_CLOCKS_H_
