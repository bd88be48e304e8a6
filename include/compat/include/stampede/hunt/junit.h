#ifndef STAMPEDE_HUNT_JUNIT_H_
#define STAMPEDE_HUNT_JUNIT_H_

#include "stampede/hunt/files/junit.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_JUNIT_H_
