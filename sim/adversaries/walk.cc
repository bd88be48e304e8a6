#include "stampede/sim/adversaries/walk.h"

#include <algorithm>
#include <utility>

#include "stampede/sim/engine/checked_run.h"

namespace stampede {

void Walk::Begin(std::uint64_t key, const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  key_ = key;
  draws_ = 0;
  style_ = DrawWalkStyle(key, shape);
  // Clocks with the usual bound may jump any way: the swarm lets them jump in every window.
  longest_jump_ = Narrower(shape.faults.clocks, shape.budget.clocks).jump;
  if (longest_jump_ >= ClockBounds().jump) longest_jump_ = Seconds(3600);
  if (!shape.faults.Allows(FaultKind::kClockJump)) longest_jump_ = Duration();
  last_step_ = shape.exact_events ? Adversary::kNever : world.steps() + style_.steps;
  seen_steps_ = world.steps();
  until_ = world.steps() == 0 ? world.now() + kMoment : world.now();
  idle_ = 0;
  left_ = 0;
  is_made_ = true;
  phase_began_ = world.steps() - std::min<std::uint64_t>(world.steps(), 8);
  roles_.assign(world.roles().begin(), world.roles().end());
  leader_.reset();
  for (const NodeId id : world.up()) {
    const ReplicaSummary& role = roles_[id.index()];
    if (role.leading && (!leader_.has_value() || role.term > roles_[leader_->index()].term))
      leader_ = id;
  }
  stalled_.Clear();
  circle_ = ReplicaSet::First(shape.replicas);
  ready_.clear();
  if (!world.faults().IsNone()) ChangeStalls({}, run);
}

void Walk::Act(const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  if (world.steps() != seen_steps_) NoticeStep(run);
  if (world.now() < until_ && run.AdvanceBefore(until_)) return;
  // Each choice has a moment of its own, so a scenario names it by its time.
  until_ = world.now() + kMoment;
  constexpr int kMostIdle = 24;
  if (world.steps() >= last_step_ || idle_ > kMostIdle) {
    run.Do(HealAll{});
  } else if (!std::exchange(is_made_, true)) {
    Make(move_, shape, run);
  } else if (left_ <= 0 || !(Deliver(run) || AwaitsDisks(world) || GoOn(run))) {
    BeginPhase(run);
  }
}

void Walk::NoticeStep(CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  seen_steps_ = world.steps();
  idle_ = 0;
  const NodeId node = world.latest_node();
  if (!node.is_client()) {
    const ReplicaSummary& role = world.roles()[node.index()];
    Reach(std::exchange(roles_[node.index()], role), role, node);
  }
  if (style_.order == WalkStyle::Order::kByMessage) {
    for (Ready& ready : ready_) {
      if (ready.name.to == node) ready.priority = Next();
    }
  }
  const DiskQueue& disk = world.disk(node);
  if (!disk.syncing || disk.put_off || !world.IsUp(node)) return;
  if (!node.is_client() && disk.sync_in_step == world.steps() && Flip(style_.stall)) {
    ReplicaSet stalled = stalled_;
    stalled.Add(node);
    Count(FaultKind::kFullDisk);
    return ChangeStalls(stalled, run);
  }
  // A restart at the start of the next phase may find the write under way.
  const bool may_tear = left_ <= 0 &&
                        style_.weights[static_cast<std::size_t>(Move::kRestart)] > 0 &&
                        Flip(kMillion / 2);
  if (!style_.hasty && !may_tear) until_ = std::max(until_, disk.sync_done + kMoment);
}

// Whether a sync is under way. The World then advances to its end.
bool Walk::AwaitsDisks(const AnyWorld& world) {
  for (const NodeId id : world.up() - stalled_) {
    const DiskQueue& disk = world.disk(id);
    if (!disk.syncing || disk.sync_done > world.now() + world.settings().disk_latency) continue;
    until_ = std::max(until_, disk.sync_done + kMoment);
    return true;
  }
  return false;
}

void Walk::AddStalls(FaultState& faults) const {
  for (const NodeId id : stalled_) faults.node(id.index()).disk_full = true;
}

void Walk::ChangeStalls(ReplicaSet stalled, CheckedRun& run) {
  stalled_ = stalled;
  FaultState faults;
  faults.Reset(run.any_world().slots());
  AddStalls(faults);
  run.Do(ChangeFaults{std::move(faults)});
}

// --- Messages ------------------------------------------------------------------------------------

bool Walk::IsInside(const MessageName& message) const {
  return (message.from.is_client() || circle_.Contains(message.from)) &&
         (message.to.is_client() || circle_.Contains(message.to));
}

// `age` orders messages by when they were sent.
void Walk::MakeReady(const MessageName& message, std::uint64_t age) {
  std::uint64_t priority = ~age;
  switch (style_.order) {
    case WalkStyle::Order::kOldest: break;
    case WalkStyle::Order::kNewest: priority = age; break;
    case WalkStyle::Order::kAny:
    case WalkStyle::Order::kByMessage: priority = Next(); break;
    case WalkStyle::Order::kByLink:
      priority = Draw(phase_key_, std::uint64_t{message.from.code()} << 16 | message.to.code())
                     << 48 |
                 priority << 16 >> 16;
      break;
  }
  ready_.push_back({message, priority});
}

MessageFault Walk::OnSend(const MessageName& message) {
  MessageFault fault;
  taken_up_ |= !message.from.is_client() && !message.to.is_client();
  const bool arrives = IsInside(message) && !Flip(style_.late);
  fault.drop = !arrives && Flip(style_.lose);
  fault.hold = !fault.drop;
  Count(fault.drop ? FaultKind::kDrop : FaultKind::kHold);
  if (!arrives) return fault;
  // A broadcast reaches its receivers in any order.
  MakeReady(message, (seen_steps_ + 1) << 8 | Next() >> 56);
  fault.duplicate = Flip(style_.duplicate);  // the copy waits
  if (fault.duplicate) Count(FaultKind::kDuplicate);
  return fault;
}

bool Walk::Deliver(CheckedRun& run) {
  const AnyNetwork& network = run.any_world().network();
  while (!ready_.empty()) {
    const auto next =
        style_.order == WalkStyle::Order::kAny
            ? ready_.begin() + static_cast<std::ptrdiff_t>(Below(Next(), ready_.size()))
            : std::ranges::max_element(ready_, {}, &Ready::priority);
    // On an ordered network the turn goes to the link.
    const MessageName message =
        network.ordered() ? network.OldestBeside(next->name).value_or(next->name) : next->name;
    *next = ready_.back();
    ready_.pop_back();
    if (!run.Do(DeliverMessage{message})) continue;
    if (end_ == End::kDelivery) --left_;
    return true;
  }
  return false;
}

// Chooses the waiting messages that may arrive in a new phase: most of those that the last phase
// has cut off, and some older ones.
void Walk::Revive(const AnyWorld& world) {
  ready_.clear();
  // They arrive before the messages of the move, or among them.
  const bool first = Flip(kMillion / 2);
  const std::uint32_t old =
      move_ == Move::kRevive ? std::max(style_.revive, kMillion / 2) : style_.revive;
  const std::uint32_t recent = Flip(kMillion / 2) ? kMillion : old;
  world.network().ForEachInFlight([&](const MessageName& message, bool, std::uint64_t step) {
    if (!IsInside(message)) return;
    const std::uint64_t draw = Draw(phase_key_, message.Packed());
    if (idle_ <= 4 && !Chance(draw, step > phase_began_ && message.copy == 0 ? recent : old))
      return;
    MakeReady(message, (first ? step : seen_steps_ + 1 + (draw & 7)) << 8);
  });
  phase_began_ = world.steps();
}

}  // namespace stampede
