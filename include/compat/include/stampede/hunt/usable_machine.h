#ifndef STAMPEDE_HUNT_USABLE_MACHINE_H_
#define STAMPEDE_HUNT_USABLE_MACHINE_H_

#include "stampede/hunt/process/usable_machine.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_USABLE_MACHINE_H_
