// What hunts of ABD spend their time in: its nodes and its invariants.
#include "stampede/core/abd/abd.h"
#include "stampede/invariants/abd/invariants.h"
#include "stampede/replay/driver/define_checks.h"
#include "stampede/replay/driver/define_nodes.h"

template class stampede::ProtocolNodes<stampede::Abd>;
STAMPEDE_DEFINE_NODES(stampede::Abd);
STAMPEDE_DEFINE_CHECKS(stampede::Abd);
