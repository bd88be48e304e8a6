// A walk makes a run without regard to time: it holds every message, and chooses what happens next.
//
// It goes in *phases*. Each has a circle of replicas, often a bare majority, and begins with a
// *move*: a timer fires early, a client asks, or a node restarts. Then messages within the circle
// arrive, until none is left or a role or log has changed. The others wait, and may arrive in a
// later phase. Rounds with a partition each are those of Dragoi et al. (Testing Consensus
// Implementations Using Communication Closure, OOPSLA 2020). The orders of delivery include those
// of PCT (Burckhardt et al., ASPLOS 2010) and of partial-order sampling (Yuan et al., CAV 2018).
//
// Some walks have no circles, or no phases at all: see walk_loose.cc.
//
// A timer fires early because its node's clock jumps. So a walk does nothing that the fault model
// lacks, and the timers of one node keep their order. No jump is longer than the bound on clocks.
// With the usual bound a clock may jump in several windows in a row, as in the swarm. If that is
// not enough, or the protocol's bound is lower, the walk lets the time pass instead.
#ifndef STAMPEDE_SIM_ADVERSARIES_WALKS_WALK_H_
#define STAMPEDE_SIM_ADVERSARIES_WALKS_WALK_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/adversaries/crash_points.h"
#include "stampede/sim/adversaries/swarm_plan.h"
#include "stampede/sim/adversaries/walks/walk_style.h"
#include "stampede/sim/command.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {

class AnyWorld;

class Walk {
 public:
  void Clear() { counts_.fill(0); }
  void Begin(std::uint64_t key, const SwarmShape& shape, CheckedRun& run);
  // Gives one command, or lets one node take a step. Heals the run when the walk is over.
  void Act(const SwarmShape& shape, CheckedRun& run);

  MessageFault OnSend(const MessageName& message);
  void AddStalls(FaultState& faults) const;
  bool has_crash_points() const { return crash_points_.has_more(); }
  std::optional<CrashPoint> CrashInStep(const AnyWorld& world, const SwarmShape& shape);
  const std::array<std::uint64_t, kFaultKindCount>& counts() const { return counts_; }

 private:
  // A message that may arrive in this phase.
  struct Ready {
    MessageName name;
    std::uint64_t priority = 0;
    bool is_new = false;  // it was sent since the last delivery
  };
  // The events that end a phase.
  enum class End : std::uint8_t { kDelivery, kRoleChange, kLeader, kAppend, kCommit };
  struct SetTimer {
    NodeId node;
    std::uint32_t place = 0;
  };

  // A phase that is planned, because it would show what an earlier one has done.
  struct Sequel {
    Move move{};
    ReplicaSet circle = {};                // empty: drawn
    std::optional<NodeId> favourite = {};  // whose timers fire first
    bool keeps_circle = false;
    bool may_end_early = false;
    bool only_moves = false;  // the messages of its move arrive in the next phase
    InvokeDrawn::Kind kind = InvokeDrawn::Kind::kAny;  // a read is meant for `favourite`
  };

  // A timer that needs further jumps.
  struct Leap {
    SetTimer timer;
    std::uint32_t count = 0;  // of its TimerState
    ReplicaSet along;
  };

  struct LastWords {
    std::vector<MessageName> sent;      // in the latest step
    std::vector<MessageName> withheld;  // from or to a node before it restarted
    int phases_to_wait = 0;             // until some of those arrive
    ReplicaSet has_new_role;            // since it last sent
    ReplicaSet has_heard;               // withheld messages, since it last sent
    std::optional<NodeId> victim;       // restarts next
    std::optional<NodeId> restarted;    // last
    int restarts = 0;
    std::vector<MessageName> echoes;      // copies of what nodes got after their restarts
    std::vector<MessageName> echoes_due;  // arrive at the next boot
  };
  struct Bridge {
    bool Cuts(const MessageName& message) const {
      return (message.from == leader && message.to == follower) ||
             (message.from == follower && message.to == leader);
    }

    NodeId leader;
    NodeId follower;
    int timers = 0;  // that may still fire
  };

  // REQUIRES: `from` is not empty.
  static NodeId SomeReplicaOf(ReplicaSet from, std::uint64_t draw);

  static constexpr Duration kMoment = Microseconds(1);

  std::uint64_t Next() { return Draw(key_, ++draws_); }
  bool Flip(std::uint32_t chance) { return chance > 0 && Chance(Next(), chance); }
  void Count(FaultKind kind) { ++counts_[static_cast<std::size_t>(kind)]; }

  // Steps and messages: walk.cc.
  void NoticeStep(const SwarmShape& shape, CheckedRun& run);
  void NoticeProgress(const AnyWorld& world);
  bool AwaitsDisks(const AnyWorld& world);
  void ChangeStalls(ReplicaSet stalled, CheckedRun& run);
  FaultState& ResetChange(const AnyWorld& world);
  bool IsInside(const MessageName& message) const;
  void MakeReady(const MessageName& message, std::uint64_t age);
  bool Deliver(CheckedRun& run);
  void Revive(const AnyWorld& world);

  // Loose schedules: walk_loose.cc.
  void Scatter(const AnyWorld& world);
  ReplicaSet DrawReceivers(ReplicaSet all, std::uint8_t type, bool sender_votes);
  bool ReviveOne(const AnyWorld& world, const MessageName* like);
  void ActWithoutPhases(const SwarmShape& shape, CheckedRun& run);

  // Habits: walk_habits.cc.
  void GiveOldAnswers(const AnyWorld& world);
  bool Flickers(const SwarmShape& shape, CheckedRun& run);
  bool LosesAnswer(const MessageName& message);
  void PlanWitness(NodeId restarted, const AnyWorld& world);
  void PlanTurnOfDuel(const AnyWorld& world);
  void PlanRace();
  void PlanSweep(const AnyWorld& world);
  bool IsRacing(NodeId node) const { return !node.is_client() && racing_.Contains(node); }

  // Last words: walk_last_words.cc.
  void NoticeLastWords(const AnyWorld& world, const ReplicaSummary& before,
                       const ReplicaSummary& after);
  bool RestartAfterWords(const SwarmShape& shape, CheckedRun& run);
  bool BeginLateWords();

  // The bridge: walk_bridge.cc.
  bool BeginBridge(const AnyWorld& world);
  bool AdvanceBridge(const AnyWorld& world);

  // Probes: walk_probes.cc.
  bool BeginProbe(const AnyWorld& world);
  bool InvokeProbe(CheckedRun& run);

  // Phases: walk_phases.cc.
  void BeginPhase(CheckedRun& run);
  void BeginPhaseOfAll(Move move);
  void BeginSequel(const AnyWorld& world);
  ReplicaSet Deposed() const;
  NodeId ChooseVictim(const AnyWorld& world);
  Move DrawMove();
  void DrawCircle(const AnyWorld& world, Move move);
  void DrawEnd(Move move);
  void Reach(const ReplicaSummary& before, const ReplicaSummary& after, NodeId replica);
  void Make(Move move, const SwarmShape& shape, CheckedRun& run);
  bool Invoke(CheckedRun& run);
  bool GoOn(CheckedRun& run);
  void Ask(const SwarmShape& shape, CheckedRun& run);
  bool Restart(NodeId node, const SwarmShape& shape, CheckedRun& run);
  std::optional<SetTimer> ChooseTimer(const AnyWorld& world);
  bool FireNext(std::optional<NodeId> of, CheckedRun& run);
  bool Fire(std::optional<SetTimer> timer, ReplicaSet along, CheckedRun& run);

  std::uint64_t key_ = 0;
  std::uint64_t draws_ = 0;
  WalkStyle style_;
  Duration longest_jump_;
  int most_jumps_ = 1;  // for one timer
  std::optional<Leap> leap_;
  std::uint64_t last_step_ = 0;
  std::array<std::uint64_t, kFaultKindCount> counts_{};
  SwarmShape shape_;

  std::uint64_t seen_steps_ = 0;
  Time until_;    // the World advances up to here before the next choice
  int idle_ = 0;  // phases in a row without a step
  ReplicaSet stalled_;
  Command change_ = ChangeFaults();  // a member, so that firing a timer allocates nothing
  std::vector<ReplicaSummary> roles_;
  std::optional<NodeId> leader_;   // the latest
  std::optional<NodeId> changed_;  // the replica with the latest change of role

  // What the walk has learned about progress.
  std::uint64_t free_steps_ = 0;  // how many more idle steps do not count
  std::uint64_t idle_steps_ = 0;  // in a row
  std::uint64_t last_timer_ = 0;  // the name of the replica's timer that fired last, or 0
  std::array<std::uint8_t, 64>
      futile_{};                   // by kind of timer: firings in a row that changed nothing
  NodeId timer_node_;              // of `last_timer_`
  std::optional<NodeId> elector_;  // its timer has made another replica the leader
  ReplicaSet led_;                 // the replicas that have led
  unsigned short_broadcasts_ = 0;  // that reached no majority
  ReplicaSet left_out_;            // by the latest scattered broadcast

  internal::CrashPoints crash_points_;
  std::array<std::uint64_t, 64> answers_{};  // by type of message: a bit for each that answers it
  ReplicaSet answered_;                      // replicas whose latest message was an answer
  std::optional<NodeId> unanswered_;         // the client whose answer was lost
  std::optional<NodeId> rival_;              // in a duel: the replica that led before
  ReplicaSet racing_;                        // in a race: the replicas that were asked
  std::vector<Sequel> sequels_;              // the next one first
  LastWords words_;
  std::optional<Bridge> bridge_;
  bool is_warming_up_ = false;  // messages arrive by themselves

  // For probes. The last three are about `leader_`.
  std::vector<std::optional<NodeId>> answered_by_;  // by client: the sender of its latest message
  std::uint64_t writes_before_leader_ = 0;          // that were acknowledged
  int probe_writes_ = 0;
  ReplicaSet probed_;

  // The phase.
  std::uint64_t phase_key_ = 0;
  ReplicaSet circle_;
  Move move_{};
  bool is_made_ = true;
  End end_{};
  std::int64_t left_ = 0;     // events of the kind `end_`
  int timers_ = 0;            // that may still fire when no message is ready
  NodeId mover_;              // the leader of kLead, the client of kAsk, the victim of kRestart
  bool probes_ = false;       // the move is for a deposed leader
  InvokeDrawn::Kind kind_{};  // of a probe's operation
  NodeId target_;             // of a probe
  std::optional<NodeId> favourite_;   // of a Sequel
  bool asking_ = false;               // `mover_` is taking the step in which it invokes
  ReplicaSet asked_;                  // by that step
  NodeId heard_;                      // the sender of the message that was delivered last
  bool taken_up_ = false;             // a replica has sent to a replica
  std::vector<std::uint32_t> fired_;  // the places of the timers that kElect has fired
  std::vector<Ready> ready_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_WALKS_WALK_H_
