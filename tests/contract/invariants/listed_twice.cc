// expect: list all invariants in one of the two
#include "stampede/invariants/invariants_of.h"
#include "tests/contract/parts.h"

namespace stampede {

struct Broken : Least<Broken> {
  static bool Holds(const Observation<Broken>&);
  using Invariants = InvariantSet<Broken, Always<"holds", Holds>>;
};
template <>
struct InvariantsOf<Broken> {
  using Type = InvariantSet<Broken>;
};

using Checks = internal::ChecksOf<Broken>::Type;

}  // namespace stampede
