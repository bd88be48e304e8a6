#include "stampede/protocols/raft_driver.h"

#include "stampede/core/raft/raft.h"
#include "stampede/replay/driver/define_driver.h"

STAMPEDE_DECLARE_CHECKS(stampede::Raft);
STAMPEDE_DEFINE_DRIVER(stampede::Raft);
