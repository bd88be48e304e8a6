#ifndef STAMPEDE_HUNT_FINDING_TEXT_H_
#define STAMPEDE_HUNT_FINDING_TEXT_H_

#include "stampede/hunt/findings/finding_report.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_FINDING_TEXT_H_
