// The strategy `quorums` splits the replicas into one group and the rest. The group changes at the
// exact step in which the protocol elects a leader, appends or commits.
//
// Proofs of consensus rely on quorums that overlap in a single replica. So a bare majority elects
// each leader, and the leader then reaches a different set of replicas, or too few. Figure 8 of the
// Raft paper has three such terms:
//   1. {r0 r1} elect r0, which reaches nobody until it has appended a.
//   2. {r1 r2} elect r2, which reaches nobody until it has appended b.
//   3. {r0 r1} elect r0, which reaches r1 until it has committed a. r2 can still be elected.
// Twins (Bano et al., OPODIS 2021) also gives each round a partition of its own.
#ifndef STAMPEDE_SIM_ADVERSARIES_QUORUM_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_QUORUM_ADVERSARY_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "stampede/core/values/node_id.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/adversaries/seeded_adversary.h"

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
  // Choices that hold for a whole run. Chances are per million.
  struct Style {
    std::uint32_t hold = 0;     // chance that a message across the split is held, not dropped
    std::uint32_t restart = 0;  // chance that a replica restarts when a phase begins
    std::uint32_t seep = 0;     // chance that a held message is released when a window begins
    bool echoes = false;        // messages sent at a role change are repeated at a later one
    bool hurries = false;       // a clock jumps, so that an election begins at once
    bool scraps = false;        // replicas that are no longer members crash for good
  };
  // The event that ends a phase. A new leader ends any phase but the first.
  enum class Until : std::uint8_t { kLeader, kAppend, kCommit, kStep };
  struct Phase {
    ReplicaSet group;
    Until until = Until::kLeader;
    std::int64_t count = 1;         // how many more `until` events end the phase
    std::uint64_t last_window = 0;  // the phase ends after this window at the latest
  };

  internal::NamedDraws NextPhase();
  void PlanCrashes(const internal::NamedDraws& draw);
  void BeginElection();
  void BeginTerm();
  void Reach(Until milestone);
  int Quorum() const { return shape_.Quorum(members_.size()); }
  ReplicaSet FilledUp(ReplicaSet group, int size, ReplicaSet from, std::uint64_t key) const;
  bool Crosses(const MessageName& message) const;

  std::uint64_t seed_ = 0;
  std::uint64_t key_ = 0;
  SwarmShape shape_;
  Style style_;
  Phase phase_;
  std::uint64_t phases_ = 0;  // phases so far; keys the draws of the current phase
  std::uint64_t window_ = 0;
  ReplicaSet members_;
  ReplicaSet replaced_;              // former members
  std::optional<NodeId> leader_;     // the latest leader
  ReplicaSet hurried_;               // replicas whose clocks jump in the next window
  std::vector<CrashPoint> crashes_;  // each is due in the next step of its node
  int held_ = 0;                     // messages held in this phase
  bool role_changed_ = false;        // in the current step
  bool healed_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_QUORUM_ADVERSARY_H_
