#ifndef STAMPEDE_HUNT_SCOREBOARD_HUNTS_H_
#define STAMPEDE_HUNT_SCOREBOARD_HUNTS_H_

#include "stampede/hunt/scoreboard/scoreboard_hunts.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_SCOREBOARD_HUNTS_H_
