#ifndef STAMPEDE_HUNT_HUNT_H_
#define STAMPEDE_HUNT_HUNT_H_

#include "stampede/hunt/runs/hunt.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_HUNT_H_
