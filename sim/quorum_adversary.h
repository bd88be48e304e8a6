// The strategy `quorums`: only one group of replicas is connected at a time, and the group changes
// at the very step in which the protocol gets somewhere.
//
// Proofs of consensus rest on quorums that overlap in a single replica. So a bare majority elects
// each leader, and the leader then reaches other replicas than its voters, or too few. Figure 8 of
// the Raft paper is three such terms:
//   1. {r0 r1} elect r0, which reaches nobody until it has appended a.
//   2. {r1 r2} elect r2, which reaches nobody until it has appended b.
//   3. {r0 r1} elect r0, which reaches r1 until it has committed a. r2 can still be elected.
// Twins (Bano et al., OPODIS 2021) also gives each round a partition of its own.
#ifndef STAMPEDE_SIM_QUORUM_ADVERSARY_H_
#define STAMPEDE_SIM_QUORUM_ADVERSARY_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "stampede/core/node_id.h"
#include "stampede/sim/internal/named_draws.h"
#include "stampede/sim/seeded_adversary.h"

namespace stampede {

class QuorumAdversary final : public SeededAdversary {
 public:
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<QuorumAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;

  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void OnReplicaChange(NodeId node, const ReplicaSummary& before,
                       const ReplicaSummary& after) override;
  bool NextCrash(const WindowStart& start, CrashPoint& crash) override;
  bool Releases(const MessageName& message, const ReleasePoint& point) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  std::uint64_t Entropy(std::uint64_t input, std::uint64_t drawn) override;

 private:
  // What holds for a whole run. Chances are per million.
  struct Style {
    std::uint32_t hold = 0;     // a message between the groups is held, and not lost
    std::uint32_t restart = 0;  // a replica restarts as a phase begins
    std::uint32_t seep = 0;     // a held message arrives as a window begins
    bool echoes = false;        // messages of a role change come again at a later one
    bool hurries = false;       // a clock leaps, so that an election begins at once
    bool scraps = false;        // replicas that have left the group crash for good
  };
  // A new leader ends every phase.
  enum class Until : std::uint8_t { kLeader, kAppend, kCommit, kStep };
  struct Phase {
    ReplicaSet group;
    Until until = Until::kLeader;
    std::int64_t count = 1;         // how often that must still happen
    std::uint64_t last_window = 0;  // it ends there at the latest
  };

  internal::NamedDraws NextPhase();
  void PlanCrashes(const internal::NamedDraws& draw);
  void BeginElection();
  void BeginTerm();
  void Reach(Until milestone);
  int Majority() const { return members_.size() / 2 + 1; }
  bool Crosses(const MessageName& message) const;

  std::uint64_t seed_ = 0;
  std::uint64_t key_ = 0;
  SwarmShape shape_;
  Style style_;
  Phase phase_;
  std::uint64_t phases_ = 0;  // so far; names the draws of the one at hand
  std::uint64_t window_ = 0;
  ReplicaSet members_;
  ReplicaSet replaced_;              // they were members
  std::optional<NodeId> leader_;     // the latest
  ReplicaSet hurried_;               // their clocks leap in the next window
  std::vector<CrashPoint> crashes_;  // each in the next step of its node
  int held_ = 0;                     // in this phase
  bool role_changed_ = false;        // in the step at hand
  bool healed_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_QUORUM_ADVERSARY_H_
