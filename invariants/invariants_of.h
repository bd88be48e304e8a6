// Which invariants hold for a protocol.
#ifndef STAMPEDE_INVARIANTS_INVARIANTS_OF_H_
#define STAMPEDE_INVARIANTS_INVARIANTS_OF_H_

#include "stampede/invariants/invariant_set.h"

namespace stampede {

// A protocol names its invariants with `using Invariants = InvariantSet<P, ...>`. If its header
// does not include invariants/, as with the shipped protocols, specialize this template beside the
// invariants with `using Type = InvariantSet<P, ...>`. Without either, only the protocol's
// assertions and liveness are checked.
template <class P>
struct InvariantsOf {
  using Type = InvariantSet<P>;
  static constexpr bool kIsDefault = true;
};
template <class P>
concept NamesInvariants = requires {
  typename P::Invariants;
};
template <NamesInvariants P>
struct InvariantsOf<P> {
  using Type = typename P::Invariants;
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_INVARIANTS_OF_H_
