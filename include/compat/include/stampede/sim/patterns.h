#ifndef STAMPEDE_SIM_PATTERNS_H_
#define STAMPEDE_SIM_PATTERNS_H_

#include "stampede/sim/faults/patterns.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_PATTERNS_H_
