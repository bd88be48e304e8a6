#ifndef STAMPEDE_SIM_WORKLOAD_H_
#define STAMPEDE_SIM_WORKLOAD_H_

#include "stampede/sim/typed/workload.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_WORKLOAD_H_
