#ifndef STAMPEDE_HUNT_DEMANDS_H_
#define STAMPEDE_HUNT_DEMANDS_H_

#include "stampede/hunt/runs/demands.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_DEMANDS_H_
