#ifndef STAMPEDE_HUNT_HUNT_SUMMARY_H_
#define STAMPEDE_HUNT_HUNT_SUMMARY_H_

#include "stampede/hunt/runs/hunt_summary.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_HUNT_SUMMARY_H_
