// The phases of a walk: their circles, moves and ends.
#include <algorithm>
#include <numeric>
#include <utility>

#include "stampede/sim/adversaries/walk.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

// REQUIRES: `from` is not empty.
NodeId SomeReplicaOf(ReplicaSet from, std::uint64_t draw) {
  auto at = from.begin();
  for (auto i = Below(draw, static_cast<std::uint64_t>(from.size())); i > 0; --i) ++at;
  return *at;
}

}  // namespace

void Walk::BeginPhase(CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  ++idle_;
  phase_key_ = Next();
  move_ = DrawMove();
  is_made_ = taken_up_ = false;
  DrawCircle(world, move_);
  DrawEnd(move_);
  if (!stalled_.empty() && Flip(kMillion / 3)) ChangeStalls({}, run);
  Revive(world);
}

Move Walk::DrawMove() {
  const auto& weights = style_.weights;
  std::uint64_t pick = Below(Next(), std::accumulate(weights.begin(), weights.end(), 0u));
  std::size_t number = 0;
  while (pick >= weights[number]) pick -= weights[number++];
  const auto move = static_cast<Move>(number);
  if (move == Move::kRestart && style_.most_restarts == 0) return Move::kRevive;
  if (move == Move::kLead && !leader_.has_value()) return Move::kTimer;
  return idle_ > 8 ? Move::kTimer : move;
}

// Each group of a layout gives its part of the circle. Machines that are no members are in it or
// not by chance.
void Walk::DrawCircle(const AnyWorld& world, Move move) {
  const ReplicaSet all = ReplicaSet::First(roles_.size());
  ReplicaSet inside;
  ReplicaSet outside;
  const bool of_leader = move == Move::kLead || move == Move::kAsk;
  if (leader_.has_value() && move == Move::kElect && Flip(kMillion / 8 * 7)) outside.Add(*leader_);
  if (leader_.has_value() && of_leader) {
    // Most often the latest leader, but one that was deposed may not know it.
    ReplicaSet leaders;
    for (const NodeId id : all) {
      if (roles_[id.index()].leading) leaders.Add(id);
    }
    inside.Add(leaders.empty() || Flip(kMillion / 3 * 2) ? *leader_
                                                         : SomeReplicaOf(leaders, Next()));
    mover_ = *inside.begin();
  }
  const bool fits = (inside - circle_).empty() && (outside & circle_).empty();
  if (fits && Flip(kMillion / 3)) return;
  circle_ = all - outside;
  if (!Flip(style_.split)) return;
  for (const ReplicaGroup group : world.nodes().layout()) {
    ReplicaSet members;
    for (const NodeId id : group.members()) {
      if (roles_[id.index()].member) {
        members.Add(id);
      } else if (!inside.Contains(id) && Flip(kMillion / 2)) {
        circle_.Remove(id);
      }
    }
    int size = members.size() / 2 + 1;
    if (Flip(move == Move::kElect ? kMillion / 16 : kMillion / 3))
      size = static_cast<int>(Between(Next(), 1, size));
    while ((members & circle_).size() > size && !((members & circle_) - inside).empty())
      circle_.Remove(SomeReplicaOf((members & circle_) - inside, Next()));
  }
}

void Walk::DrawEnd(Move move) {
  timers_ = 0;
  end_ = End::kDelivery;
  left_ = 16 * static_cast<std::int64_t>(roles_.size()) + style_.longest_phase;
  if (move == Move::kAsk) timers_ = 2;
  if (move == Move::kElect)
    timers_ =
        leader_.has_value() ? 4 * circle_.size() + 4 : static_cast<int>(Between(Next(), 1, 4));
  if (!Flip(style_.cut_short)) return;
  end_ =
      move == Move::kElect
          ? internal::OneOf(Next(), {End::kLeader, End::kLeader, End::kRoleChange, End::kDelivery})
          : internal::OneOf(Next(), {End::kDelivery, End::kDelivery, End::kRoleChange, End::kAppend,
                                     End::kCommit});
  if (!leader_.has_value() && end_ != End::kRoleChange) end_ = End::kDelivery;
  left_ = end_ == End::kLeader
              ? 1
              : LogBetween(Next(), 1, end_ == End::kDelivery ? style_.longest_phase : 3);
}

void Walk::Reach(const ReplicaSummary& before, const ReplicaSummary& after, NodeId replica) {
  const bool ascends = after.leading && !before.leading;
  if (ascends) {
    leader_ = replica;
    if (move_ == Move::kElect) timers_ = 0;
  }
  bool reached = false;
  switch (end_) {
    case End::kDelivery: break;
    case End::kRoleChange:
      reached = before.term != after.term || before.serving != after.serving ||
                before.epoch != after.epoch;
      break;
    case End::kLeader: reached = ascends; break;
    case End::kAppend: reached = after.last > before.last; break;
    case End::kCommit: reached = after.committed > before.committed; break;
  }
  if (reached) --left_;
}

// --- Moves ---------------------------------------------------------------------------------------

void Walk::Make(Move move, const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  switch (move) {
    case Move::kElect:
    case Move::kRevive: break;
    case Move::kLead: FireNext(mover_, run); break;
    case Move::kAsk:
      mover_ = NodeId::Client(static_cast<std::uint16_t>(Below(Next(), shape.clients)));
      // A client that has its answer is preferred to one that would ask again.
      if (world.IsWaiting(mover_.index()))
        mover_ = NodeId::Client(static_cast<std::uint16_t>(Below(Next(), shape.clients)));
      if (!run.Do(InvokeDrawn{mover_})) FireNext(mover_, run);
      break;
    case Move::kTimer:
      Fire(ChooseTimer(world), Flip(kMillion / 2) ? circle_ : ReplicaSet(), run);
      break;
    case Move::kRestart: Restart(shape, run); break;
  }
}

// No message is ready. Returns whether a timer keeps the phase going.
bool Walk::GoOn(CheckedRun& run) {
  if (timers_-- <= 0) return false;
  if (move_ == Move::kElect) return FireNext(std::nullopt, run);
  return !taken_up_ && run.any_world().IsWaiting(mover_.index()) && FireNext(mover_, run);
}

// Most often the node that has just taken a step: what it has sent and written is at stake.
bool Walk::Restart(const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  CrashPoint crash;
  crash.node =
      Flip(kMillion / 3) && !circle_.empty() ? SomeReplicaOf(circle_, Next()) : world.latest_node();
  crash.down = kMoment;
  FaultBudget budget = shape.budget;
  if (crash.node.is_client()) {
    if (!budget.client_crashes || !shape.faults.Allows(FaultKind::kClientCrash)) return false;
  } else {
    if (shape.layout.is_declared())
      budget = shape.group_budgets[shape.layout.GroupOf(crash.node).number];
    if (!budget.restarts) return false;
    crash.loss = internal::OneOf(
        Next(), {DiskLoss::kUnsynced, DiskLoss::kUnsynced, DiskLoss::kNothing, DiskLoss::kTorn});
    if (budget.wipes && Flip(kMillion / 3)) crash.loss = DiskLoss::kEverything;
  }
  if (!world.IsUp(crash.node) || !world.IsWithinFaultModel(crash)) return false;
  run.Do(CrashNode{crash.node, crash.loss, crash.down});
  Count(crash.node.is_client() ? FaultKind::kClientCrash : FaultKind::kTargetedCrash);
  --style_.most_restarts;
  until_ = world.now() + crash.down + kMoment;
  return true;
}

// A timer of a replica in the circle. Each kind has a weight for the whole walk.
std::optional<Walk::SetTimer> Walk::ChooseTimer(const AnyWorld& world) {
  std::optional<SetTimer> chosen;
  std::uint64_t total = 0;
  for (const NodeId node : circle_) {
    world.timers().ForEachSet(node.index(), [&](std::uint32_t place) {
      const auto weight = std::uint64_t{1} << Below(Draw(~key_, world.timers().at(place).kind), 4);
      total += weight;
      if (Below(Next(), total) < weight) chosen = {node, place};
    });
  }
  return chosen;
}

// Time passes for the node `of`, or else for the whole circle, until a timer fires.
bool Walk::FireNext(std::optional<NodeId> of, CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  const Timers& timers = world.timers();
  std::optional<SetTimer> next;
  const auto consider = [&](NodeId node) {
    timers.ForEachSet(world.slots().SlotOf(node), [&](std::uint32_t place) {
      if (!next.has_value() || timers.at(place).deadline < timers.at(next->place).deadline)
        next = {node, place};
    });
  };
  if (of.has_value()) consider(*of);
  for (const NodeId node : of.has_value() ? ReplicaSet() : circle_) consider(node);
  return Fire(next, of.has_value() ? ReplicaSet() : circle_, run);
}

// The replicas `along` wait as long, but stop short of their own timers of that kind. So they too
// have stopped to believe in what they heard last.
bool Walk::Fire(std::optional<SetTimer> timer, ReplicaSet along, CheckedRun& run) {
  if (!timer.has_value()) return false;
  const AnyWorld& world = run.any_world();
  const TimerState& state = world.timers().at(timer->place);
  const Duration left = state.deadline - world.now();
  if (left <= Duration()) return true;
  if (left > longest_jump_) {
    until_ = state.deadline + kMoment;
    return true;
  }
  FaultState faults;
  faults.Reset(world.slots());
  AddStalls(faults);
  for (const NodeId id : along& world.up()) {
    Duration jump = left;
    world.timers().ForEachSet(id.index(), [&](std::uint32_t place) {
      constexpr Duration kAhead = Microseconds(200);  // a phase takes less
      const TimerState& own = world.timers().at(place);
      if (own.kind == state.kind) jump = std::min(jump, own.deadline - world.now() - kAhead);
    });
    faults.node(id.index()).clock_jump = std::max(jump, Duration());
  }
  faults.node(state.slot).clock_jump = left;
  Count(FaultKind::kClockJump);
  return run.Do(ChangeFaults{std::move(faults)});
}

}  // namespace stampede
