// The strategy `failovers`: a group is left in peace for some timeouts, and then loses its leader
// for good. The invariants about time (invariants/timeliness.h) need such runs. In half of them
// faults come before the peace, so that what they leave behind shows: a wait that stays doubled.
#ifndef STAMPEDE_SIM_ADVERSARIES_FAILOVER_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_FAILOVER_ADVERSARY_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include "stampede/core/groups/layout.h"
#include "stampede/sim/adversaries/wrapping_adversary.h"

namespace stampede {

class FailoverAdversary final : public WrappingAdversary {
 public:
  explicit FailoverAdversary(std::span<const LayoutRole> roles) : roles_(roles) {}
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<FailoverAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;

  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void OnReplicaChange(NodeId node, const ReplicaSummary& before,
                       const ReplicaSummary& after) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  void Direct(CheckedRun& run) override;

 private:
  std::size_t ChooseVictim(std::span<const ReplicaSummary> summaries) const;

  std::span<const LayoutRole> roles_;
  std::uint64_t key_ = 0;
  std::uint64_t faults_until_ = 0;  // a step
  std::uint64_t peace_ = 0;         // windows without a fault or a change of term
  std::uint64_t window_ = 0;
  std::uint64_t stirred_ = 0;  // the latest window with either
  bool is_due_ = false;        // to heal
  bool has_crashed_ = false;   // the leader
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_FAILOVER_ADVERSARY_H_
