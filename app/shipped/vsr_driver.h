// NewProtocolDriver<Vsr>() and NewExplorer<Vsr>(), compiled once.
#ifndef STAMPEDE_PROTOCOLS_VSR_DRIVER_H_
#define STAMPEDE_PROTOCOLS_VSR_DRIVER_H_

#include "stampede/explore/explorer.h"
#include "stampede/replay/driver/new_protocol_driver.h"

namespace stampede {
struct Vsr;
}  // namespace stampede

STAMPEDE_DECLARE_DRIVER(stampede::Vsr);
STAMPEDE_DECLARE_EXPLORER(stampede::Vsr);

#endif  // STAMPEDE_PROTOCOLS_VSR_DRIVER_H_
