// expect: BoundsOfLeaders must be
// expect: Broken
#include "tests/contract/parts.h"

namespace stampede {

struct Broken : Least<Broken> {
  static int BoundsOfLeaders(const Cluster<Broken>&) { return 4; }
};

const int kResult = Run<Broken>();

}  // namespace stampede
