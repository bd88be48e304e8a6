#ifndef STAMPEDE_HUNT_HUNT_DESCRIPTION_H_
#define STAMPEDE_HUNT_HUNT_DESCRIPTION_H_

#include "stampede/hunt/folder/hunt_description.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_HUNT_DESCRIPTION_H_
