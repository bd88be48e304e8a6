// CoverageCounter<P>, for programs that use it by itself.
#ifndef STAMPEDE_SIM_COVERAGE_H_
#define STAMPEDE_SIM_COVERAGE_H_

#include <cstddef>
#include <span>

#include "stampede/sim/engine/coverage.h"

namespace stampede {

template <class P>
class CoverageCounter : public AnyCoverageCounter {
 public:
  struct Replicas {
    std::span<const typename P::Replica> states;
    std::span<const ReplicaSummary> summaries;
    ReplicaSet up;

    std::size_t operator()([[maybe_unused]] std::size_t slot) const {
      if constexpr (kHasStatus<P>) return static_cast<std::size_t>(P::StatusOf(states[slot]));
      return 0;
    }
  };

  void Start(const NodeSlots& slots) { Base::Start(slots, kFactsOf<P>); }
  void OnMessageFault(NodeId from, NodeId to, const MessageFault& fault, const Replicas& replicas) {
    Base::OnMessageFault(from, to, fault, Erased(replicas));
  }
  void OnCrash(std::size_t slot, DiskLoss loss, Duration down, const Replicas& replicas) {
    Base::OnCrash(slot, loss, down, Erased(replicas));
  }
  void OnFaults(const FaultState& faults, const FaultState& before, const Replicas& replicas) {
    Base::OnFaults(faults, before, Erased(replicas));
  }
  void OnHeal(const FaultState& lasting, const Replicas& replicas) {
    Base::OnHeal(lasting, Erased(replicas));
  }

 private:
  using Base = AnyCoverageCounter;
  static Base::Replicas Erased(const Replicas& replicas) {
    return {replicas, replicas.summaries, replicas.up};
  }
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_COVERAGE_H_
