#ifndef STAMPEDE_HUNT_CHILD_PROCESS_H_
#define STAMPEDE_HUNT_CHILD_PROCESS_H_

#include "stampede/hunt/process/child_process.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_CHILD_PROCESS_H_
