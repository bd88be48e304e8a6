#ifndef STAMPEDE_HUNT_SECOND_PROCESS_H_
#define STAMPEDE_HUNT_SECOND_PROCESS_H_

#include "stampede/hunt/runs/second_process.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_SECOND_PROCESS_H_
