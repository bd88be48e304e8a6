#ifndef STAMPEDE_SIM_LASTING_FAULTS_H_
#define STAMPEDE_SIM_LASTING_FAULTS_H_

#include "stampede/sim/adversaries/lasting_faults.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_LASTING_FAULTS_H_
