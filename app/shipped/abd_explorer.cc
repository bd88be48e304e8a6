// Instantiates the exhaustive search for ABD.
#include "stampede/core/abd/abd.h"
#include "stampede/explore/typed_explorer.h"
#include "stampede/invariants/abd/invariants.h"

STAMPEDE_DEFINE_EXPLORER(stampede::Abd);
