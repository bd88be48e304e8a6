#ifndef STAMPEDE_SIM_FAULTS_H_
#define STAMPEDE_SIM_FAULTS_H_

#include "stampede/sim/faults/faults.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_FAULTS_H_
