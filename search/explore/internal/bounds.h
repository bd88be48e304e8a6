// What a search covers and what it leaves out, for its verdict.
#ifndef STAMPEDE_EXPLORE_INTERNAL_BOUNDS_H_
#define STAMPEDE_EXPLORE_INTERNAL_BOUNDS_H_

#include "stampede/explore/explore.h"
#include "stampede/explore/internal/nodes.h"

namespace stampede::internal {

// REQUIRES: the search of `nodes` has ended.
ExploreBounds BoundsOf(const ExploreOptions& options, const ProtocolDriver& protocol,
                       const RunSpec& spec, const Nodes& nodes);

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_BOUNDS_H_
