#ifndef STAMPEDE_SIM_FAULT_KINDS_H_
#define STAMPEDE_SIM_FAULT_KINDS_H_

#include "stampede/sim/faults/fault_kinds.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_FAULT_KINDS_H_
