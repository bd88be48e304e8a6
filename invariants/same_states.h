#ifndef STAMPEDE_INVARIANTS_SAME_STATES_H_
#define STAMPEDE_INVARIANTS_SAME_STATES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "stampede/core/fingerprint.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// The replicas of a group have the same StateDigest whenever they report the same `committed`, even
// if one has moved on or crashed since. Unlike StateAgreement it needs no log and no specification.
// It catches a snapshot that lacks entries, although all logs agree.
template <class P>
class SameStates {
 public:
  static constexpr InvariantInfo kInfo = {
      "same-states", "nodes that have executed the same number of entries have the same state"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;

  void Start(const Cluster<P>&) {
    first_.clear();
    compared_ = 0;
  }
  // A node that has executed nothing may not have loaded its state yet.
  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    return seen.summary().committed > 0;
  }
  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    const std::optional<std::uint64_t> digest = DigestOf(seen.replica());
    if (!digest.has_value()) return std::nullopt;
    const std::uint64_t index = seen.summary().committed;
    const auto& [node, first] =
        first_.try_emplace({NumberOfGroup(seen, seen.node), index}, seen.node, *digest)
            .first->second;
    if (node != seen.node && seen.before.committed != index) ++compared_;
    if (first == *digest) return std::nullopt;
    return Violated(kInfo, seen,
                    "the state of " + seen.node.ToString() + " after " + std::to_string(index) +
                        (index == 1 ? " entry" : " entries") + " differs from the one that " +
                        (node == seen.node ? "it" : node.ToString()) + " had there",
                    {}, {"different-states", {seen.node, node}});
  }
  std::uint64_t compared() const { return compared_; }

 private:
  // An adapter has the first, so that this check alone does not turn `convergence` on.
  static std::optional<std::uint64_t> DigestOf(const typename P::Replica& replica) {
    if constexpr (static_cast<bool>(internal::kAdapterOf<P>.reported_digest)) {
      return internal::kAdapterOf<P>.reported_digest(replica);
    } else {
      return P::StateDigest(replica);
    }
  }

  // By group and index: the first node that was seen there, and its digest.
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::pair<NodeId, std::uint64_t>> first_;
  std::uint64_t compared_ = 0;

 public:
  STAMPEDE_FIELDS(SameStates, first_)
  STAMPEDE_LEFT_OUT(compared_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_SAME_STATES_H_
