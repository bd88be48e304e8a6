#ifndef STAMPEDE_INVARIANTS_MONOTONE_NUMBERS_H_
#define STAMPEDE_INVARIANTS_MONOTONE_NUMBERS_H_

#include <optional>
#include <string>
#include <utility>

#include "stampede/invariants/invariant.h"

namespace stampede {

// A replica's epoch, its term within an epoch, and its commit number never decrease. The replica
// never executes more operations than its log holds.
template <class P>
class MonotoneNumbers {
 public:
  static constexpr InvariantInfo kInfo = {
      "monotone-numbers",
      "a replica's term and commit number never go back, and it executes only what it holds"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "changes of a term or an index";
  static constexpr bool kAsks = kHasSummary<P>;

  void Start(const Cluster<P>&) {}

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    const ReplicaSummary& now = seen.summary();
    return now.term != seen.before.term || now.epoch != seen.before.epoch ||
           now.committed != seen.before.committed || now.last != seen.before.last;
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    const ReplicaSummary& now = seen.summary();
    const auto broken = [&seen](const std::string& what, const char* kind) {
      return Violated(kInfo, seen, seen.node.ToString() + " " + what, {}, {kind, {seen.node}});
    };
    if (now.committed < seen.before.committed) {
      return broken("had executed up to operation " + std::to_string(seen.before.committed) +
                        " and now says " + std::to_string(now.committed),
                    "lower-commit");
    }
    if (now.epoch < seen.before.epoch) {
      return broken("went back from epoch " + std::to_string(seen.before.epoch) + " to " +
                        std::to_string(now.epoch),
                    "lower-epoch");
    }
    if (now.epoch == seen.before.epoch && now.term < seen.before.term) {
      return broken("went back from term " + std::to_string(seen.before.term) + " to " +
                        std::to_string(now.term),
                    "lower-term");
    }
    if (now.committed > now.last) {
      return broken("has executed up to operation " + std::to_string(now.committed) +
                        ", but its log ends at " + std::to_string(now.last),
                    "commit-beyond-log");
    }
    return std::nullopt;
  }
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_MONOTONE_NUMBERS_H_
