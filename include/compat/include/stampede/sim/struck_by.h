#ifndef STAMPEDE_SIM_STRUCK_BY_H_
#define STAMPEDE_SIM_STRUCK_BY_H_

#include "stampede/sim/faults/struck_by.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_STRUCK_BY_H_
