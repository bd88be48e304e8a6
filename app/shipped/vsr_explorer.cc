// Instantiates the exhaustive search for VSR.
#include "stampede/core/vsr/vsr.h"
#include "stampede/explore/typed_explorer.h"
#include "stampede/invariants/vsr/invariants.h"

STAMPEDE_DEFINE_EXPLORER(stampede::Vsr);
