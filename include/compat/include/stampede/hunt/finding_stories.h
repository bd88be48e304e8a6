#ifndef STAMPEDE_HUNT_FINDING_STORIES_H_
#define STAMPEDE_HUNT_FINDING_STORIES_H_

#include "stampede/hunt/finding_groups.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_FINDING_STORIES_H_
