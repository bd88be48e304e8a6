#ifndef STAMPEDE_INVARIANTS_STATE_AGREEMENT_H_
#define STAMPEDE_INVARIANTS_STATE_AGREEMENT_H_

#include <optional>
#include <string>

#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// A replica's service state equals the result of executing each decided operation once. This
// catches what LogAgreement cannot: an operation executed twice, or a nondeterministic service.
template <class P>
class StateAgreement {
 public:
  static constexpr InvariantInfo kInfo = {
      "state-agreement", "a replica's state is that of the decided operations, each executed once"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "states after an operation";

  void Start(const Cluster<P>&) {}

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    return seen.summary().committed > seen.before.committed;
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost) {
    const std::uint64_t committed = seen.summary().committed;
    if (committed > ghost.decided.size()) return std::nullopt;  // MonotoneNumbers reports this
    if (!ghost.decided.Knows(committed)) return std::nullopt;   // an old position, checked earlier
    const std::uint64_t digest = P::StateDigest(seen.replica());
    if (digest == ghost.decided.StateAt(committed)) return std::nullopt;
    const std::string position = std::to_string(committed);
    return Violated(kInfo, seen,
                    "the state of " + seen.node.ToString() + " after operation " + position +
                        " is not the one that operations 1.." + position + " lead to",
                    {seen.node.ToString() + " has state digest " + std::to_string(digest),
                     "the specification has " + std::to_string(ghost.decided.StateAt(committed))},
                    {"wrong-state", {seen.node}});
  }
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_STATE_AGREEMENT_H_
