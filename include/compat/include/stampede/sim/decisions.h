#ifndef STAMPEDE_SIM_DECISIONS_H_
#define STAMPEDE_SIM_DECISIONS_H_

#include "stampede/sim/faults/decisions.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_DECISIONS_H_
