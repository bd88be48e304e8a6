#ifndef STAMPEDE_SIM_EVENT_QUEUE_H_
#define STAMPEDE_SIM_EVENT_QUEUE_H_

#include "stampede/sim/engine/event_queue.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_EVENT_QUEUE_H_
