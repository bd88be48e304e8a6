#ifndef STAMPEDE_HUNT_SCOREBOARD_H_
#define STAMPEDE_HUNT_SCOREBOARD_H_

#include "stampede/hunt/scoreboard/scoreboard.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_SCOREBOARD_H_
