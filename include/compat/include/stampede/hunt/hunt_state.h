#ifndef STAMPEDE_HUNT_HUNT_STATE_H_
#define STAMPEDE_HUNT_HUNT_STATE_H_

#include "stampede/hunt/folder/hunt_state.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_HUNT_STATE_H_
