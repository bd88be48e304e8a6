// What hunts of VSR spend their time in: its nodes and its invariants.
#include "stampede/core/vsr/vsr.h"
#include "stampede/invariants/vsr/invariants.h"
#include "stampede/replay/driver/define_checks.h"
#include "stampede/replay/driver/define_nodes.h"

template class stampede::ProtocolNodes<stampede::Vsr>;
STAMPEDE_DEFINE_NODES(stampede::Vsr);
STAMPEDE_DEFINE_CHECKS(stampede::Vsr);
