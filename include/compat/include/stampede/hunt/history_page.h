#ifndef STAMPEDE_HUNT_HISTORY_PAGE_H_
#define STAMPEDE_HUNT_HISTORY_PAGE_H_

#include "stampede/hunt/findings/history_page.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_HISTORY_PAGE_H_
