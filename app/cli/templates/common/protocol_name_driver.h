// Declares ProtocolName for main.cc and the tests. They include no other header of the
// protocol, so changing the protocol does not recompile them.
#ifndef PROTOCOL_NAME_DRIVER_H_
#define PROTOCOL_NAME_DRIVER_H_

#include "stampede/replay/driver/new_protocol_driver.h"

struct ProtocolName;
STAMPEDE_DECLARE_DRIVER(ProtocolName);

#endif  // PROTOCOL_NAME_DRIVER_H_
