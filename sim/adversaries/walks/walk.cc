#include "stampede/sim/adversaries/walks/walk.h"

#include <algorithm>
#include <utility>

#include "stampede/sim/engine/checked_run.h"

namespace stampede {

void Walk::Begin(std::uint64_t key, const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.world();
  // A worker reuses this object, and a replay does not. Any field that the last walk left behind
  // would make the two differ.
  const auto counts = counts_;
  *this = Walk();
  counts_ = counts;
  shape_ = shape;
  key_ = phase_key_ = key;
  heard_ = NodeId::Client(0);
  longest_jump_ = Narrower(shape.faults.clocks, shape.budget.clocks).jump;
  most_jumps_ = longest_jump_ >= ClockBounds().jump ? 8 : 1;
  if (!shape.faults.Allows(FaultKind::kClockJump)) longest_jump_ = Duration();
  style_ = DrawWalkStyle(key, shape, /*jumps=*/longest_jump_ > Duration());
  crash_points_.Start(SubKey(key, "crash points"), style_.crash_points);
  last_step_ = shape.exact_events ? Adversary::kNever : world.steps() + style_.steps;
  free_steps_ = shape.exact_events ? 0 : style_.steps;
  seen_steps_ = world.steps();
  until_ = world.steps() == 0 ? world.now() + kMoment : world.now();
  is_warming_up_ = style_.sweeps && world.steps() == 0;
  if (is_warming_up_) until_ = world.now() + Duration(shape.timeout.microseconds() / 2);
  // A cluster that has just booted comes to rest first, in most walks.
  move_ = Move::kRevive;
  end_ = End::kDelivery;
  left_ = world.steps() == 0 && Flip(kMillion / 4 * 3) ? 8 * shape.replicas : 0;
  roles_.assign(world.roles().begin(), world.roles().end());
  for (const NodeId id : world.up()) {
    const ReplicaSummary& role = roles_[id.index()];
    if (role.leading && (!leader_.has_value() || role.term > roles_[leader_->index()].term))
      leader_ = id;
  }
  answered_by_.assign(shape.clients, leader_);
  writes_before_leader_ = world.workload().acknowledged_writes();
  circle_ = ReplicaSet::First(shape.replicas);
  world.network().ForEachInFlight(
      [this](const MessageName& message, bool held, std::uint64_t step) {
        if (!held) MakeReady(message, step << 8);
      });
  if (!world.faults().IsNone()) ChangeStalls({}, run);
}

void Walk::Act(const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.world();
  if (world.steps() != seen_steps_) NoticeStep(shape, run);
  if (world.now() < until_ && run.AdvanceBefore(until_)) return;
  if (std::exchange(is_warming_up_, false) && last_step_ != Adversary::kNever)
    last_step_ = world.steps() + style_.steps;
  // Each choice has a moment of its own, so a scenario names it by its time.
  until_ = world.now() + kMoment;
  constexpr int kMostIdle = 24;
  // Steps scan the messages that wait, and most of those never arrive. So a walk that goes on for
  // --events steps would take quadratic time if it did not end when they have piled up.
  constexpr std::uint64_t kUsualSteps = 2'000;
  constexpr std::size_t kMaxWaitingPerReplica = 64;
  const bool has_backlog =
      shape.exact_events && world.steps() > kUsualSteps &&
      world.network().held() + ready_.size() > kMaxWaitingPerReplica * roles_.size();
  if (world.steps() >= last_step_ || idle_ > kMostIdle || has_backlog) {
    run.EndFaults();
  } else if (const std::optional<Leap> leap = std::exchange(leap_, std::nullopt)) {
    const TimerState& timer = world.timers().at(leap->timer.place);
    if (timer.set && timer.count == leap->count) Fire(leap->timer, leap->along, run);
  } else if (RestartAfterWords(shape, run) || (bridge_.has_value() && AdvanceBridge(world))) {
    return;
  } else if (!std::exchange(is_made_, true)) {
    Make(move_, shape, run);
  } else if (style_.is_loose && !(style_.has_phases && leader_.has_value())) {
    ActWithoutPhases(shape, run);
  } else if (left_ <= 0 || !(Deliver(run) || AwaitsDisks(world) || GoOn(run))) {
    BeginPhase(run);
  }
}

void Walk::NoticeStep(const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.world();
  seen_steps_ = world.steps();
  idle_ = 0;
  // A probe takes no steps from the walk's other phases.
  if (kind_ != InvokeDrawn::Kind::kAny && free_steps_ > 0) {
    --free_steps_;
    ++last_step_;
  }
  const NodeId node = world.latest_node();
  if (!node.is_client()) {
    NoticeProgress(world);
    const ReplicaSummary& role = world.roles()[node.index()];
    if (role.leading && !roles_[node.index()].leading) {
      writes_before_leader_ = world.workload().acknowledged_writes();
      probe_writes_ = 0;
      probed_.Clear();
    }
    if (style_.last_words > 0) NoticeLastWords(world, roles_[node.index()], role);
    Reach(std::exchange(roles_[node.index()], role), role, node);
  }
  words_.sent.clear();
  if (style_.order == WalkStyle::Order::kByMessage) {
    for (Ready& ready : ready_) {
      if (ready.name.to == node) ready.priority = Next();
    }
  }
  if (!node.is_client() && !world.IsUp(node)) until_ = world.now() + kMoment * 2;  // it restarts
  if (style_.old_answers > 0 && !node.is_client()) GiveOldAnswers(world);
  if (style_.flicker > 0 && !node.is_client() && Flickers(shape, run)) return;
  const DiskQueue& disk = world.disk(node);
  if (!disk.syncing || disk.put_off || !world.IsUp(node)) return;
  if (!node.is_client() && disk.sync_in_step == world.steps() && Flip(style_.stall)) {
    ReplicaSet stalled = stalled_;
    stalled.Add(node);
    Count(FaultKind::kFullDisk);
    // The sender tries again while the first attempt is still being written.
    if (style_.duplicate > 0 && IsNameOfMessage(world.cause().packed_name) &&
        Flip(kMillion / 3 * 2)) {
      MessageName copy = MessageName::Unpack(world.cause().packed_name);
      copy.copy = 1;
      MakeReady(copy, seen_steps_ << 8);
    }
    return ChangeStalls(stalled, run);
  }
  // A restart at the start of the next phase may find the write under way.
  const bool may_tear = left_ <= 0 &&
                        style_.weights[static_cast<std::size_t>(Move::kRestart)] > 0 &&
                        Flip(kMillion / 2);
  if (!style_.hasty && !may_tear) until_ = std::max(until_, disk.sync_done + kMoment);
}

// A replica makes progress if it writes, answers a client, or changes its summary. Heartbeats do
// none of that, so a long series of them does not use up the steps of a walk that has not answered
// a client yet, or whose elections depend on them.
void Walk::NoticeProgress(const AnyWorld& world) {
  constexpr std::uint8_t kMaxFutile = 6;
  const NodeId node = world.latest_node();
  if (world.input() == InputKind::kExpire) {
    last_timer_ = world.cause().packed_name;
    timer_node_ = node;
    std::uint8_t& futile = futile_[TimerOfName(last_timer_) % 64];
    if (futile < kMaxFutile) ++futile;
  }
  const auto is_progress = [](const Effect& effect) {
    return effect.kind == EffectKind::kWrite ||
           (effect.kind == EffectKind::kSend && effect.to.is_client());
  };
  if (roles_[node.index()] != world.roles()[node.index()] ||
      std::ranges::any_of(world.nodes().turn().effects(), is_progress)) {
    idle_steps_ = 0;
    if (last_timer_ != 0 && move_ != Move::kAsk) futile_[TimerOfName(last_timer_) % 64] = 0;
  } else if (++idle_steps_ > roles_.size() && free_steps_ > 0 &&
             (elector_.has_value() || world.workload().answers() == 0)) {
    --free_steps_;
    ++last_step_;
  }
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
  ResetChange(run.world());
  run.Do(change_);
}

// Makes `change_` the command that leaves only the stalls, and returns its faults.
FaultState& Walk::ResetChange(const AnyWorld& world) {
  FaultState& faults = std::get<ChangeFaults>(change_).faults;
  faults.Reset(world.slots());
  AddStalls(faults);
  return faults;
}

// --- Messages ------------------------------------------------------------------------------------

bool Walk::IsInside(const MessageName& message) const {
  if (bridge_.has_value() && bridge_->Cuts(message)) return false;
  if (style_.race && message.from != message.to && IsRacing(message.from) && IsRacing(message.to))
    return false;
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
  if (is_warming_up_) return fault;
  if (style_.lost_answers > 0 && LosesAnswer(message)) {
    fault.drop = true;
    Count(FaultKind::kDrop);
    return fault;
  }
  taken_up_ |= !message.from.is_client() && !message.to.is_client();
  if (asking_ && !message.to.is_client()) asked_.Add(message.to);
  // A round gets to a random quorum if its questions are late. Late answers would only stop it.
  const bool answers = message.to == heard_ || message.to.is_client() || message.from.is_client();
  const bool arrives = IsInside(message) && !Flip(answers ? style_.late / 4 : style_.late);
  fault.drop = !arrives && !asking_ && Flip(style_.lose);
  fault.hold = !fault.drop;
  Count(fault.drop ? FaultKind::kDrop : FaultKind::kHold);
  if (style_.last_words > 0 && fault.hold) words_.sent.push_back(message);
  if (!arrives) return fault;
  // A broadcast reaches its receivers in any order.
  MakeReady(message, (seen_steps_ + 1) << 8 | Next() >> 56);
  ready_.back().is_new = !message.to.is_client();
  fault.duplicate = Flip(style_.duplicate);
  if (!fault.duplicate) return fault;
  Count(FaultKind::kDuplicate);
  MessageName copy = message;
  copy.copy = 1;
  if (Flip(kMillion / 8)) MakeReady(copy, (seen_steps_ + 2) << 8);  // else it waits
  return fault;
}

bool Walk::Deliver(CheckedRun& run) {
  const AnyNetwork& network = run.world().network();
  if (style_.scatter > 0) Scatter(run.world());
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
    heard_ = message.from;
    if (!run.Do(DeliverMessage{message})) continue;
    if (message.to.is_client()) answered_by_[message.to.index()] = message.from;
    if (Flip(style_.overtaken)) ReviveOne(run.world(), &message);
    if (end_ == End::kDelivery) --left_;
    return true;
  }
  return false;
}

// Chooses the waiting messages that may arrive in a new phase: often those that the last phase has
// cut off, and a few older ones. Each old message that arrives undoes some of what replicas do not
// know, which the walk has built up.
void Walk::Revive(const AnyWorld& world) {
  const bool spares =
      (probes_ || favourite_.has_value() || move_ == Move::kRestart) && Flip(kMillion / 4 * 3);
  const bool goes_on = style_.flows || (!spares && Flip(kMillion / 2));
  std::erase_if(ready_, [&](const Ready& ready) { return !goes_on || !IsInside(ready.name); });
  std::uint32_t chance = spares ? 0 : style_.revive;
  if (move_ == Move::kRevive)
    chance = internal::OneOf(Next(), {kMillion / 8, kMillion / 2, kMillion});
  if (idle_ > 4 || (style_.sweeps && move_ == Move::kRevive)) chance = kMillion;
  // A phase delivers about this many. More would only lengthen each search for the next message.
  const std::size_t enough = 16 * roles_.size();
  if (chance == 0 || ready_.size() >= enough) return;
  chance = static_cast<std::uint32_t>(
      std::min<std::size_t>(chance, 2 * enough * kMillion / (world.network().in_flight() + 1)));
  // They arrive before the messages of the move, or among them.
  const bool first = Flip(kMillion / 2);
  world.network().ForEachInFlight([&](const MessageName& message, bool, std::uint64_t step) {
    const std::uint64_t draw = Draw(phase_key_, message.Packed());
    if (Chance(draw, chance) && IsInside(message))
      MakeReady(message, (first ? step : seen_steps_ + 1 + (draw & 7)) << 8);
  });
}

}  // namespace stampede
