#ifndef STAMPEDE_HUNT_SCOREBOARD_FILE_H_
#define STAMPEDE_HUNT_SCOREBOARD_FILE_H_

#include "stampede/hunt/scoreboard/scoreboard_file.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_SCOREBOARD_FILE_H_
