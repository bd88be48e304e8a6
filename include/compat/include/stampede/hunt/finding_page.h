#ifndef STAMPEDE_HUNT_FINDING_PAGE_H_
#define STAMPEDE_HUNT_FINDING_PAGE_H_

#include "stampede/hunt/findings/finding_page.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_FINDING_PAGE_H_
