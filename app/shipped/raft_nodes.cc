// What hunts of Raft spend their time in: its nodes and its invariants.
#include "stampede/core/raft/raft.h"
#include "stampede/invariants/raft/invariants.h"
#include "stampede/replay/driver/define_checks.h"
#include "stampede/replay/driver/define_nodes.h"

template class stampede::ProtocolNodes<stampede::Raft>;
STAMPEDE_DEFINE_NODES(stampede::Raft);
STAMPEDE_DEFINE_CHECKS(stampede::Raft);
