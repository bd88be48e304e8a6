#ifndef STAMPEDE_HUNT_SCENARIO_FILES_H_
#define STAMPEDE_HUNT_SCENARIO_FILES_H_

#include "stampede/hunt/findings/scenario_files.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_SCENARIO_FILES_H_
