#ifndef STAMPEDE_HUNT_MACHINE_H_
#define STAMPEDE_HUNT_MACHINE_H_

#include "stampede/hunt/process/machine.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_MACHINE_H_
