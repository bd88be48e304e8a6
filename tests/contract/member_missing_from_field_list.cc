// expect: a member that STAMPEDE_FIELDS lacks
// expect: Stored
#include "tests/contract/parts.h"

namespace stampede {

struct Stored {
  int sum = 0;
  int latest = 0;
  STAMPEDE_FIELDS(Stored, latest)
};
struct Broken : Least<Broken> {
  using Durable = Stored;
};

const int kResult = Run<Broken>();

}  // namespace stampede
