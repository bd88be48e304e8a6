#ifndef STAMPEDE_HUNT_RUN_RANGES_H_
#define STAMPEDE_HUNT_RUN_RANGES_H_

#include "stampede/hunt/runs/run_ranges.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_RUN_RANGES_H_
