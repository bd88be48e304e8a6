#ifndef STAMPEDE_REPLAY_NEW_PROTOCOL_DRIVER_H_
#define STAMPEDE_REPLAY_NEW_PROTOCOL_DRIVER_H_

#include "stampede/replay/driver/new_protocol_driver.h"  // IWYU pragma: export

#endif  // STAMPEDE_REPLAY_NEW_PROTOCOL_DRIVER_H_
