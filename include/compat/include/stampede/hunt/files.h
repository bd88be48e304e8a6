#ifndef STAMPEDE_HUNT_FILES_H_
#define STAMPEDE_HUNT_FILES_H_

#include "stampede/hunt/files/files.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_FILES_H_
