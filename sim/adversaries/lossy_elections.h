// A style of the strategy `exceptions`: each new leader is silenced soon after its election, while
// the network loses or holds about one in n of the messages between the n replicas. So elections
// follow each other, and every replica knows a different part of them.
#ifndef STAMPEDE_SIM_ADVERSARIES_LOSSY_ELECTIONS_H_
#define STAMPEDE_SIM_ADVERSARIES_LOSSY_ELECTIONS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "stampede/sim/adversaries/wrapping_adversary.h"

namespace stampede {

class LossyElections final : public WrappingAdversary {
 public:
  // `usual` decides in the runs that do not have this style.
  explicit LossyElections(std::unique_ptr<SeededAdversary> usual) { SetInner(std::move(usual)); }
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<LossyElections>(*this);
  }

  void Start(std::uint64_t seed, const SwarmShape& shape) override;
  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void OnReplicaChange(NodeId node, const ReplicaSummary& before,
                       const ReplicaSummary& after) override;
  bool Releases(const MessageName& message, const ReleasePoint& point) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  std::uint64_t Entropy(std::uint64_t input, std::uint64_t drawn) override;

 private:
  // A term includes its epoch. Times are in windows, except for `silent_from_step`.
  struct State {
    bool is_on = false;
    bool holds = false;  // instead of dropping
    bool by_receiver =
        false;  // a held message waits for a later term of its receiver, not of anyone
    std::uint64_t seed = 0;
    std::uint64_t key = 0;
    std::uint64_t timeout = 0;
    std::uint64_t step = 0;
    std::uint64_t window = 0;

    ReplicaSet members;
    std::vector<std::uint64_t> terms;
    std::uint64_t newest_term = 0;
    // An era ends when no term has begun for `era_length`. Without terms, eras take their place.
    std::uint64_t era = 0;
    std::uint64_t era_length = 0;
    std::uint64_t changed_at = 0;

    NodeId leader;
    bool is_deaf = false;
    std::uint64_t silent_from_step = 0;
    std::uint64_t silent_until = 0;

    std::map<std::uint64_t, std::uint64_t> held;  // by message: the term that it must outlast
    std::map<std::uint64_t, int> held_alike;      // by link, type, term and era
  };

  void PlanSilence();
  std::uint64_t TermForHolding(NodeId node) const;

  State run_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_LOSSY_ELECTIONS_H_
