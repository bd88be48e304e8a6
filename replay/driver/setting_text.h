// The values of --set, together with the driver whose settings they are.
#ifndef STAMPEDE_REPLAY_DRIVER_SETTING_TEXT_H_
#define STAMPEDE_REPLAY_DRIVER_SETTING_TEXT_H_

#include "stampede/core/settings/setting_text.h"     // IWYU pragma: export
#include "stampede/replay/driver/protocol_driver.h"  // IWYU pragma: export

#endif  // STAMPEDE_REPLAY_DRIVER_SETTING_TEXT_H_
