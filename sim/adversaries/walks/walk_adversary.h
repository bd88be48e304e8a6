// The strategies `walks` and `branches`. A walk (walk.h) begins with the run, or at a *branch*:
// just after a run of another strategy has done something rare, or has changed a role.
#ifndef STAMPEDE_SIM_ADVERSARIES_WALKS_WALK_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_WALKS_WALK_ADVERSARY_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "stampede/core/groups/layout.h"
#include "stampede/sim/adversaries/walks/walk.h"
#include "stampede/sim/adversaries/wrapping_adversary.h"
#include "stampede/sim/engine/coverage.h"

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
  bool CrashInStep(const AnyWorld& world, CrashPoint& crash) override;
  std::optional<Horizon> HorizonOf(const AnyWorld& world) const override;

 private:
  enum class Stage : std::uint8_t { kBefore, kWatching, kAtBranch, kWalking };

  void Watch(CheckedRun& run);
  std::uint64_t CountRarest(const Coverage& coverage);

  bool branches_;
  std::span<const LayoutRole> roles_;
  std::uint64_t seed_ = 0;
  Stage stage_ = Stage::kBefore;
  Walk walk_;

  // While it watches for the branch.
  bool at_role_change_ = false;  // or else at something rare
  bool role_changed_ = false;
  std::vector<std::uint64_t>
      covered_;                  // how often each mark, type of message and change of status was
  std::uint64_t last_step_ = 0;  // at which it branches anyway
  mutable std::array<std::uint64_t, kFaultKindCount> with_walk_{};
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_WALKS_WALK_ADVERSARY_H_
