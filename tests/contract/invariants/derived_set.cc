// expect: must be an alias of an InvariantSet
#include "stampede/invariants/invariants_of.h"
#include "tests/contract/parts.h"

namespace stampede {

struct Broken : Least<Broken> {
  static ReplicaSummary Summarize(const Context<Broken>&, const Replica&);
  struct Invariants;
};
struct Broken::Invariants : InvariantSet<Broken> {};

using Checks = internal::ChecksOf<Broken>::Type;

}  // namespace stampede
