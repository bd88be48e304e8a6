// expect: needs a HistoryOf<P>
// expect: key_value_invariants.h
#include "stampede/invariants/linearizability/linearizability.h"
#include "tests/contract/parts.h"

namespace stampede {

struct Broken : Least<Broken> {
  using Operation = int;
  using Result = int;
};

template class Linearizability<Broken>;

}  // namespace stampede
