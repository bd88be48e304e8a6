// Instantiates the exhaustive search for Raft.
#include "stampede/core/raft/raft.h"
#include "stampede/explore/typed_explorer.h"
#include "stampede/invariants/raft/invariants.h"

STAMPEDE_DEFINE_EXPLORER(stampede::Raft);
