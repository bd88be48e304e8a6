// The strategy `exiles`: one node is away while its group moves on. When it comes back, the
// machines that the group has replaced are switched off, and in some runs the leader is lost, too.
// So the node must find a group that it no longer knows, and the group may need it at once.
#ifndef STAMPEDE_SIM_ADVERSARIES_EXILE_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_EXILE_ADVERSARY_H_

#include <cstdint>
#include <memory>

#include "stampede/sim/adversaries/wrapping_adversary.h"

namespace stampede {

class ExileAdversary final : public WrappingAdversary {
 public:
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<ExileAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;

  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void OnReplicaChange(NodeId node, const ReplicaSummary& before,
                       const ReplicaSummary& after) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  void Direct(CheckedRun& run) override;

 private:
  void Leave(CheckedRun& run);
  bool HasMovedOn(ReplicaSet members) const;
  void CutOff(FaultState& faults) const;

  std::uint64_t key_ = 0;
  std::uint64_t leaves_at_ = 0;   // steps
  std::uint64_t returns_at_ = 0;  // unless the members change
  bool is_due_ = false;           // a window has begun since the last look
  bool is_away_ = false;
  bool changes_ = false;  // the members have changed
  NodeId exile_;
  ReplicaSet known_;    // the members when it left
  ReplicaSet members_;  // the newest
  int moved_for_ = 0;   // windows since the group has moved far enough
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_EXILE_ADVERSARY_H_
