// The strategy `losses`: a replica is cut off from some of its peers, acknowledges a write, and is
// lost for good at once. Peers that it has last written to may restart, also before their slow
// disks have synced, or be lost too. What it has acknowledged must then be with the others. If the
// protocol survives no loss, the replica restarts instead.
#ifndef STAMPEDE_SIM_ADVERSARIES_TURNS_LOSS_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_TURNS_LOSS_ADVERSARY_H_

#include <cstdint>
#include <memory>
#include <optional>

#include "stampede/sim/adversaries/wrapping_adversary.h"

namespace stampede {

class LossAdversary final : public WrappingAdversary {
 public:
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<LossAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;

  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void Direct(CheckedRun& run) override;

 private:
  enum class Stage : std::uint8_t { kNew, kWarm, kCut, kLost };

  void CutOff(CheckedRun& run);
  void Lose(CheckedRun& run);
  bool Crash(CheckedRun& run, NodeId node, Duration down);

  std::uint64_t key_ = 0;
  Stage stage_ = Stage::kNew;
  Time stage_ends_;
  std::int64_t answers_left_ = 0;  // in this stage
  NodeId victim_;
  ReplicaSet cut_;            // the peers that it does not reach
  ReplicaSet written_to_;     // since the cut
  bool slows_disks_ = false;  // of its peers, since the cut
  int lost_ = 0;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_TURNS_LOSS_ADVERSARY_H_
