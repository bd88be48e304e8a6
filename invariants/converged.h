// Tests whether replicas have converged to the same state.
#ifndef STAMPEDE_INVARIANTS_CONVERGED_H_
#define STAMPEDE_INVARIANTS_CONVERGED_H_

#include <cstdint>
#include <optional>

#include "stampede/core/observation.h"
#include "stampede/core/protocol.h"
#include "stampede/core/replica_summary.h"

namespace stampede {

// Whether all `replicas` serve in the same epoch and term, have executed their whole logs, have
// logs of equal length, and are in the same state.
template <class P>
bool LogsConverged(const Observation<P>& seen, ReplicaSet replicas) {
  const ReplicaSummary* first = nullptr;
  std::uint64_t state = 0;
  for (const NodeId id : replicas) {
    const ReplicaSummary& summary = seen.summary(id);
    if (!summary.serving || summary.committed != summary.last) return false;
    const std::uint64_t digest = P::StateDigest(seen.replica(id));
    if (first == nullptr) {
      first = &summary;
      state = digest;
    } else if (summary.epoch != first->epoch || summary.term != first->term ||
               summary.last != first->last || digest != state) {
      return false;
    }
  }
  return true;
}

// Whether these replicas are in the same state.
template <class P>
bool StatesConverged(const Observation<P>& seen, ReplicaSet replicas) {
  std::optional<std::uint64_t> state;
  for (const NodeId id : replicas) {
    const std::uint64_t digest = P::StateDigest(seen.replica(id));
    if (state.value_or(digest) != digest) return false;
    state = digest;
  }
  return true;
}

// Whether the replicas have converged. Always true if P has neither a log nor a StateDigest.
template <class P>
bool ConvergedAsOne(const Observation<P>& seen, ReplicaSet replicas) {
  if constexpr (kHasLog<P>) {
    return LogsConverged(seen, replicas);
  } else if constexpr (internal::has::StateDigest<P>) {
    return StatesConverged(seen, replicas);
  } else {
    return true;
  }
}

// The same, within each group.
template <class P>
bool Converged(const Observation<P>& seen, ReplicaSet replicas) {
  if constexpr (kHasLayout<P> || kHasParts<P>) {
    for (const ReplicaGroup group : seen.cluster.layout()) {
      if (!ConvergedAsOne(seen, replicas & group.members())) return false;
      if constexpr (kHasParts<P>) {
        if (!internal::kAdapterOf<P>.parts_converged(seen.cluster, group, seen.replicas, replicas))
          return false;
      }
    }
    return true;
  } else {
    return ConvergedAsOne(seen, replicas);
  }
}

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_CONVERGED_H_
