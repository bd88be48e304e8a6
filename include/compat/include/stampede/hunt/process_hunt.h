#ifndef STAMPEDE_HUNT_PROCESS_HUNT_H_
#define STAMPEDE_HUNT_PROCESS_HUNT_H_

#include "stampede/hunt/runs/process_hunt.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_PROCESS_HUNT_H_
