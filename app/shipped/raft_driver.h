// NewProtocolDriver<Raft>() and NewExplorer<Raft>(), compiled once.
#ifndef STAMPEDE_PROTOCOLS_RAFT_DRIVER_H_
#define STAMPEDE_PROTOCOLS_RAFT_DRIVER_H_

#include "stampede/explore/explorer.h"
#include "stampede/replay/driver/new_protocol_driver.h"

namespace stampede {
struct Raft;
}  // namespace stampede

STAMPEDE_DECLARE_DRIVER(stampede::Raft);
STAMPEDE_DECLARE_EXPLORER(stampede::Raft);

#endif  // STAMPEDE_PROTOCOLS_RAFT_DRIVER_H_
