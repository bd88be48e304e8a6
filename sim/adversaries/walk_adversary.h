// The strategies `walks` and `branches`. A walk (walk.h) begins with the run, or at a *branch*:
// just after a run of another strategy has done something for the first time, or has changed a
// role.
#ifndef STAMPEDE_SIM_ADVERSARIES_WALK_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_WALK_ADVERSARY_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "stampede/core/groups/layout.h"
#include "stampede/sim/adversaries/walk.h"
#include "stampede/sim/adversaries/wrapping_adversary.h"

namespace stampede {

class WalkAdversary final : public WrappingAdversary {
 public:
  WalkAdversary(bool branches, std::span<const LayoutRole> roles)
      : branches_(branches), roles_(roles) {}
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<WalkAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;
  bool at_branch() const override { return stage_ == Stage::kAtBranch; }
  void BranchAs(std::uint64_t seed) override { seed_ = seed; }
  const std::array<std::uint64_t, kFaultKindCount>& counts() const override;

  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void OnReplicaChange(NodeId node, const ReplicaSummary& before,
                       const ReplicaSummary& after) override;
  bool Releases(const MessageName& message, const ReleasePoint& point) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  void Direct(CheckedRun& run) override;

 private:
  enum class Stage : std::uint8_t { kBefore, kWatching, kAtBranch, kWalking };

  void Watch(CheckedRun& run);

  bool branches_;
  std::span<const LayoutRole> roles_;
  std::uint64_t seed_ = 0;
  Stage stage_ = Stage::kBefore;
  Walk walk_;

  // While it watches for the branch.
  bool at_role_change_ = false;  // or else at something new
  bool role_changed_ = false;
  std::size_t covered_ = 0;
  std::uint64_t last_step_ = 0;  // at which it branches anyway
  mutable std::array<std::uint64_t, kFaultKindCount> with_walk_{};
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_WALK_ADVERSARY_H_
