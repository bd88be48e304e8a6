#ifndef STAMPEDE_HUNT_SCOREBOARD_COMPARISON_H_
#define STAMPEDE_HUNT_SCOREBOARD_COMPARISON_H_

#include "stampede/hunt/scoreboard/scoreboard_comparison.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_SCOREBOARD_COMPARISON_H_
