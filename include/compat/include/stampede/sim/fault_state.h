#ifndef STAMPEDE_SIM_FAULT_STATE_H_
#define STAMPEDE_SIM_FAULT_STATE_H_

#include "stampede/sim/faults/fault_state.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_FAULT_STATE_H_
