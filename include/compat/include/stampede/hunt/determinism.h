#ifndef STAMPEDE_HUNT_DETERMINISM_H_
#define STAMPEDE_HUNT_DETERMINISM_H_

#include "stampede/hunt/runs/determinism.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_DETERMINISM_H_
