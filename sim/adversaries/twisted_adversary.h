// Twists are situations that the fault model allows, and that independent faults hardly ever bring
// about. Half of the runs of every timed strategy but the swarm have one on top.
#ifndef STAMPEDE_SIM_ADVERSARIES_TWISTED_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_TWISTED_ADVERSARY_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "stampede/sim/adversaries/wrapping_adversary.h"

namespace stampede {

class TwistedAdversary final : public WrappingAdversary {
 public:
  enum class Twist : std::uint8_t {
    kNone,
    kSlowType,   // one type of message outlasts a timeout, as a large transfer does
    kClientCut,  // a client and one replica do not reach each other
    kAway,       // one replica is cut off until healing, when replaced machines are switched off
    kSameRole,   // messages are held until their receiver has left its role and has it again
    kStall,      // a disk stalls just as a write begins
  };

  explicit TwistedAdversary(std::unique_ptr<SeededAdversary> inner) { SetInner(std::move(inner)); }
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<TwistedAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;

  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void OnReplicaChange(NodeId node, const ReplicaSummary& before,
                       const ReplicaSummary& after) override;
  bool Releases(const MessageName& message, const ReleasePoint& point) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  void Direct(CheckedRun& run) override;

 private:
  struct Held {
    MessageName message;
    ReplicaSummary role;  // of its receiver when it was sent
    bool due = false;     // the receiver has that role again
  };

  bool IsPossible(Twist twist) const;
  bool HoldsForRole(const MessageName& message);
  bool SwitchOffReplaced(const Healing& healing, FaultState& faults) const;

  std::uint64_t key_ = 0;
  Twist twist_ = Twist::kNone;
  std::uint64_t from_step_ = 0;
  bool begun_ = false;
  NodeId replica_;
  NodeId client_;
  std::optional<std::uint8_t> type_;  // none: all
  Duration span_;                     // of the delay, or of the stall
  std::uint32_t chance_ = 0;          // that a message is held, or a write stalls
  bool at_once_ = false;              // held messages arrive right at the role change

  std::vector<ReplicaSummary> roles_;
  std::vector<Held> held_;
  std::uint64_t window_ = 0;
  std::uint64_t stalled_until_ = 0;  // the first window in which the disk of `replica_` works again
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_TWISTED_ADVERSARY_H_
