#ifndef STAMPEDE_HUNT_HUNT_RECORDER_H_
#define STAMPEDE_HUNT_HUNT_RECORDER_H_

#include "stampede/hunt/folder/hunt_recorder.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_HUNT_RECORDER_H_
