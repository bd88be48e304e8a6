#ifndef STAMPEDE_HUNT_SCENARIO_IN_CHILD_H_
#define STAMPEDE_HUNT_SCENARIO_IN_CHILD_H_

#include "stampede/hunt/process/scenario_in_child.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_SCENARIO_IN_CHILD_H_
