#ifndef STAMPEDE_HUNT_SHRINK_WITHIN_H_
#define STAMPEDE_HUNT_SHRINK_WITHIN_H_

#include "stampede/hunt/findings/shrink_within.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_SHRINK_WITHIN_H_
