#ifndef STAMPEDE_SIM_FAULT_CHOICE_H_
#define STAMPEDE_SIM_FAULT_CHOICE_H_

#include "stampede/sim/faults/fault_choice.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_FAULT_CHOICE_H_
