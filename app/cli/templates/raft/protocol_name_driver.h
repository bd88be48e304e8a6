// Declares Raft with this state machine for main.cc and the tests. They do not include the state
// machine's header, so changing the state machine does not recompile them.
#ifndef PROTOCOL_NAME_DRIVER_H_
#define PROTOCOL_NAME_DRIVER_H_

#include "stampede/replay/driver/new_protocol_driver.h"

namespace stampede {
template <class Machine>
struct RaftOf;
}  // namespace stampede

struct ProtocolName;
using ReplicatedProtocolName = stampede::RaftOf<ProtocolName>;
STAMPEDE_DECLARE_DRIVER(ReplicatedProtocolName);

#endif  // PROTOCOL_NAME_DRIVER_H_
