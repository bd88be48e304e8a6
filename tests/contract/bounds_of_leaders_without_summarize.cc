// expect: Summarize must be this public member
// expect: Broken
#include "tests/contract/parts.h"

namespace stampede {

struct Broken : Least<Broken> {
  static LeaderBounds BoundsOfLeaders(const Cluster<Broken>&) { return {.failover = 4}; }
};

const int kResult = Run<Broken>();

}  // namespace stampede
