// A walk makes a run without regard to time: it holds every message, and chooses what happens next.
//
// It goes in *phases*. Each has a circle of replicas, often a bare majority, and begins with a
// *stimulus*: a timer fires early, a client asks, or a node restarts. Then messages within the
// circle arrive for some steps. The others wait, and may arrive in a later phase. Rounds with a
// partition each are those of Dragoi et al. (Testing Consensus Implementations Using Communication
// Closure, OOPSLA 2020). The orders of delivery include those of PCT (Burckhardt et al., ASPLOS
// 2010) and of partial-order sampling (Yuan et al., CAV 2018).
//
// A timer fires early because its node's clock jumps. So a walk does nothing that the fault model
// lacks, and the timers of one node keep their order. If the protocol's clocks may not jump so far,
// the walk lets the time pass instead.
#ifndef STAMPEDE_SIM_ADVERSARIES_WALK_H_
#define STAMPEDE_SIM_ADVERSARIES_WALK_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/core/node_id.h"
#include "stampede/core/time.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/adversaries/swarm_plan.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {

class AnyWorld;

// The choices that hold for a whole walk. Chances are per million.
struct WalkStyle {
  enum class Order : std::uint8_t {
    kOldest,
    kNewest,
    kAny,
    kByMessage,  // each has a priority, drawn anew when its receiver takes a step
    kByLink,     // each link has a priority in each phase
  };
  Order order = Order::kOldest;
  std::uint64_t steps = 0;
  std::int64_t longest_phase = 1;  // in deliveries
  std::uint32_t split = 0;         // that a phase has a new circle without some replicas
  std::uint32_t late = 0;          // that a message within the circle waits all the same
  std::uint32_t lose = 0;          // that a message which has to wait is lost
  std::uint32_t revive = 0;        // that a waiting message within the circle arrives in a phase
  std::uint32_t duplicate = 0;
  std::uint32_t cut_short = 0;  // that a change of role ends the phase
  std::uint32_t stall = 0;      // that a disk stalls when a sync begins
  bool hasty = false;           // messages arrive while syncs are under way
  std::uint32_t timers = 0;     // weights of the stimuli
  std::uint32_t requests = 0;
  std::uint32_t restarts = 0;
  std::uint32_t nothing = 0;
  int most_restarts = 0;
};
WalkStyle DrawWalkStyle(std::uint64_t key, const SwarmShape& shape);

class Walk {
 public:
  void Clear() { counts_.fill(0); }
  void Begin(std::uint64_t key, const SwarmShape& shape, CheckedRun& run);
  // Gives one command, or lets one node take a step. Heals the run when the walk is over.
  void Act(const SwarmShape& shape, bool role_changed, CheckedRun& run);

  MessageFault OnSend(const MessageName& message);
  void AddStalls(FaultState& faults) const;
  const std::array<std::uint64_t, kFaultKindCount>& counts() const { return counts_; }

 private:
  // A message that may arrive in this phase.
  struct Ready {
    MessageName name;
    std::uint64_t priority = 0;
  };
  struct SetTimer {
    NodeId node;
    std::uint32_t place = 0;
  };

  std::uint64_t Next() { return Draw(key_, ++draws_); }
  bool Flip(std::uint32_t chance) { return chance > 0 && Chance(Next(), chance); }
  void Count(FaultKind kind) { ++counts_[static_cast<std::size_t>(kind)]; }

  void NoticeStep(bool role_changed, CheckedRun& run);
  bool AwaitsDisks(const AnyWorld& world);
  bool IsInside(const MessageName& message) const;
  void MakeReady(const MessageName& message, std::uint64_t age);
  bool Deliver(CheckedRun& run);

  void BeginPhase(const SwarmShape& shape, CheckedRun& run);
  void DrawCircle(const SwarmShape& shape, const AnyWorld& world);
  void Stimulate(const SwarmShape& shape, CheckedRun& run);
  bool Ask(CheckedRun& run);
  bool Restart(const SwarmShape& shape, CheckedRun& run);
  std::optional<SetTimer> ChooseTimer(const AnyWorld& world, std::optional<NodeId> of);
  bool Fire(std::optional<SetTimer> timer, CheckedRun& run);
  void ChangeStalls(ReplicaSet stalled, CheckedRun& run);

  std::uint64_t key_ = 0;
  std::uint64_t draws_ = 0;
  WalkStyle style_;
  Duration longest_jump_;
  std::uint64_t last_step_ = 0;
  std::array<std::uint64_t, kFaultKindCount> counts_{};

  std::uint64_t seen_steps_ = 0;
  Time until_;    // the World advances up to here before the next choice
  int idle_ = 0;  // phases in a row without a step
  std::uint64_t sent_ = 0;
  ReplicaSet stalled_;

  // The phase.
  std::uint64_t phase_key_ = 0;
  ReplicaSet circle_;
  int stimuli_ = 0;  // yet to come
  std::int64_t deliveries_ = 0;
  std::vector<Ready> ready_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_WALK_H_
