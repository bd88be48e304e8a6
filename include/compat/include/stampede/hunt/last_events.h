#ifndef STAMPEDE_HUNT_LAST_EVENTS_H_
#define STAMPEDE_HUNT_LAST_EVENTS_H_

#include "stampede/hunt/findings/last_events.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_LAST_EVENTS_H_
