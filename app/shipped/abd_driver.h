// NewProtocolDriver<Abd>() and NewExplorer<Abd>(), compiled once.
#ifndef STAMPEDE_PROTOCOLS_ABD_DRIVER_H_
#define STAMPEDE_PROTOCOLS_ABD_DRIVER_H_

#include "stampede/explore/explorer.h"
#include "stampede/replay/driver/new_protocol_driver.h"

namespace stampede {
struct Abd;
}  // namespace stampede

STAMPEDE_DECLARE_DRIVER(stampede::Abd);
STAMPEDE_DECLARE_EXPLORER(stampede::Abd);

#endif  // STAMPEDE_PROTOCOLS_ABD_DRIVER_H_
