// The strategy `rounds` decides the faults of each message type in each term separately, as Twins
// (Bano et al., OPODIS 2021) does for each round. A bug in a lock needs particular losses in
// several phases, which independent drops seldom produce.
#ifndef STAMPEDE_SIM_BYZANTINE_ROUNDS_ADVERSARY_H_
#define STAMPEDE_SIM_BYZANTINE_ROUNDS_ADVERSARY_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "stampede/sim/adversaries/seeded_adversary.h"

namespace stampede::internal {

class RoundsAdversary final : public SeededAdversary {
 public:
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<RoundsAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;

  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void OnReplicaChange(NodeId node, const ReplicaSummary& before,
                       const ReplicaSummary& after) override;
  bool NextCrash(const WindowStart&, CrashPoint&) override { return false; }
  bool Releases(const MessageName&, const ReleasePoint&) override { return true; }
  void OnHeal(const Healing& healing, FaultState& faults) override;

 private:
  bool IsLostInRound(const MessageName& message) const;
  bool IsWithheld(const MessageName& message) const;

  std::uint64_t seed_ = 0;
  std::uint64_t key_ = 0;
  SwarmShape shape_;
  // In such a run, the only faults are the messages that liars withhold.
  bool withholds_ = false;
  NodeId confidant_;  // it gets all their messages
  std::vector<std::uint64_t> terms_;
  std::uint64_t committed_ = 0;      // the most of any replica
  ReplicaSet silenced_;              // until the attempt ends
  std::uint64_t quiet_windows_ = 0;  // since a term has changed
  std::uint64_t attempt_ = 0;        // grows while no term changes, so that retries get through
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_BYZANTINE_ROUNDS_ADVERSARY_H_
