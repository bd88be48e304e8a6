#ifndef STAMPEDE_HUNT_PROFILES_H_
#define STAMPEDE_HUNT_PROFILES_H_

#include "stampede/hunt/runs/profiles.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_PROFILES_H_
