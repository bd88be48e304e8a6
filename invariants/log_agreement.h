#ifndef STAMPEDE_INVARIANTS_LOG_AGREEMENT_H_
#define STAMPEDE_INVARIANTS_LOG_AGREEMENT_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// At each log position, every replica executes the operation that was first executed there. One
// chain hash is compared per step: hashes that are equal at n imply equal logs up to n.
template <class P>
class LogAgreement {
 public:
  static constexpr InvariantInfo kInfo = {
      "log-agreement", "all replicas execute the same operations in the same order"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = internal::kUnitOfComparisons;

  void Start(const Cluster<P>&) {}

  // The replica has executed up to a position that another one executed first.
  static bool Counts(const Observation<P>& seen, const GhostState<P>& ghost) {
    const std::uint64_t place = PlaceToCompare(seen, ghost);
    return place > seen.before.committed && ghost.decided.Knows(place) &&
           ghost.decided.at(place).by != seen.node;
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost) {
    if (seen.summary().committed > seen.summary().last) return std::nullopt;  // see MonotoneNumbers
    const std::uint64_t committed = PlaceToCompare(seen, ghost);
    if (!ghost.decided.Knows(committed)) return std::nullopt;  // an old position, checked earlier
    if (P::ChainAt(seen.replica(), committed) == ghost.decided.ChainAt(committed)) {
      return std::nullopt;
    }
    const auto agrees = [&](std::uint64_t place) {
      return P::ChainAt(seen.replica(), place) == ghost.decided.ChainAt(place);
    };
    std::uint64_t first = P::FirstHeld(seen.replica());  // will be the first position that differs
    while (first <= committed && !ghost.decided.Knows(first)) ++first;
    if (first > committed || (ghost.decided.Knows(first - 1) && !agrees(first - 1))) {
      // The replica has dropped the first differing position from its log.
      const std::string dropped = std::to_string(std::min(first - 1, committed));
      return Violated(kInfo, seen,
                      seen.node.ToString() + " executed other operations up to " + dropped +
                          " than were decided, and has dropped them from its log",
                      {"decided is " + ghost.decided.Describe(committed)}, {"different-prefix"});
    }
    while (agrees(first)) ++first;
    const NodeId other = ghost.decided.at(first).by;
    const std::string where = " at log index " + std::to_string(first);
    return Violated(
        kInfo, seen,
        seen.node.ToString() + (other == seen.node ? " executed two different operations" + where
                                                   : " executed a different operation" + where +
                                                         " than " + other.ToString()),
        {seen.node.ToString() + " holds " + Show(P::OperationAt(seen.replica(), first)),
         "decided is " + ghost.decided.Describe(first)},
        {other == seen.node ? "replaced-operation" : "different-operation", {seen.node, other}});
  }

 private:
  // The last executed position that this step has not decided. Later rows are copies of this
  // replica's log, and would hide a replaced entry: r0 has executed x at 2, and r2 executes y at 2
  // and z at 3 in one step.
  static std::uint64_t PlaceToCompare(const Observation<P>& seen, const GhostState<P>& ghost) {
    std::uint64_t place = seen.summary().committed;
    while (place > seen.before.committed && ghost.decided.Knows(place) &&
           ghost.decided.at(place).step == seen.step && ghost.decided.at(place).by == seen.node &&
           place >= P::FirstHeld(seen.replica()))
      --place;
    return place;
  }
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_LOG_AGREEMENT_H_
