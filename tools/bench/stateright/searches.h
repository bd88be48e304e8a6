// The searches of the protocols in protocols.h, compiled once for the program and the test.
#ifndef STAMPEDE_BENCH_STATERIGHT_SEARCHES_H_
#define STAMPEDE_BENCH_STATERIGHT_SEARCHES_H_

#include "stampede/explore/explore.h"

namespace stampede::bench {

// REQUIRES: the options fit the protocol.
ExploreReport ExploreCommit(const ExploreOptions& options);
ExploreReport ExplorePaxos(const ExploreOptions& options);

using Search = ExploreReport (*)(const ExploreOptions&);

}  // namespace stampede::bench

#endif  // STAMPEDE_BENCH_STATERIGHT_SEARCHES_H_
