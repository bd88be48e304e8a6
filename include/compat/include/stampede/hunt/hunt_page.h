#ifndef STAMPEDE_HUNT_HUNT_PAGE_H_
#define STAMPEDE_HUNT_HUNT_PAGE_H_

#include "stampede/hunt/folder/hunt_page.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_HUNT_PAGE_H_
