#include "stampede/sim/adversaries/walk.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

constexpr Duration kMoment = Microseconds(1);

template <class T>
T OneOf(std::uint64_t draw, std::initializer_list<T> choices) {
  return choices.begin()[Below(draw, choices.size())];
}

// REQUIRES: `from` is not empty.
NodeId SomeReplicaOf(ReplicaSet from, std::uint64_t draw) {
  auto at = from.begin();
  for (auto i = Below(draw, static_cast<std::uint64_t>(from.size())); i > 0; --i) ++at;
  return *at;
}

}  // namespace

WalkStyle DrawWalkStyle(std::uint64_t key, const SwarmShape& shape) {
  using Order = WalkStyle::Order;
  const internal::NamedDraws draw(key);
  // One of some fractions of 16.
  const auto chance = [&draw](std::string_view name, std::initializer_list<std::uint32_t> parts) {
    return OneOf(draw.Bits(name), parts) * (kMillion / 16);
  };
  const auto allowed = [&shape](FaultKind kind) { return shape.faults.Allows(kind); };
  const std::int64_t size = std::max<std::int64_t>(3, shape.replicas);
  WalkStyle style;
  style.order = OneOf(draw.Bits("order"), {Order::kOldest, Order::kOldest, Order::kNewest,
                                           Order::kAny, Order::kByMessage, Order::kByLink});
  style.steps = static_cast<std::uint64_t>(draw.Logarithmic("steps", 16 * size, 64 * size - 1));
  style.longest_phase = draw.Logarithmic("phase", size, 16 * size - 1);
  style.split = chance("split", {0, 8, 12, 16});
  style.late = style.split == 0 ? chance("late", {2, 4, 6}) : chance("late", {0, 0, 2, 4});
  style.lose = allowed(FaultKind::kDrop) ? chance("lose", {0, 0, 8, 14}) : 0;
  style.revive = chance("revive", {1, 4, 8, 16});
  if (allowed(FaultKind::kDuplicate) && !shape.ordered)
    style.duplicate = chance("duplicate", {0, 0, 1, 6});
  style.cut_short = chance("cut short", {0, 2, 6});
  if (allowed(FaultKind::kFullDisk)) style.stall = chance("stall", {0, 0, 0, 0, 1, 4});
  style.hasty = draw.Flip("hasty", kMillion / 8);
  style.timers = OneOf(draw.Bits("timers"), {2u, 4u, 8u});
  style.requests = shape.clients == 0 ? 0 : OneOf(draw.Bits("requests"), {1u, 2u, 4u});
  if (allowed(FaultKind::kRestart) && allowed(FaultKind::kTargetedCrash))
    style.restarts = OneOf(draw.Bits("restarts"), {0u, 0u, 1u, 3u});
  style.nothing = OneOf(draw.Bits("nothing"), {1u, 2u, 4u});
  style.most_restarts = static_cast<int>(draw.Logarithmic("most restarts", 1, 7));
  return style;
}

void Walk::Begin(std::uint64_t key, const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  key_ = key;
  draws_ = sent_ = 0;
  style_ = DrawWalkStyle(key, shape);
  // Clocks with the usual bound may jump any way: the swarm lets them jump in every window.
  longest_jump_ = Narrower(shape.faults.clocks, shape.budget.clocks).jump;
  if (longest_jump_ >= ClockBounds().jump) longest_jump_ = Seconds(3600);
  if (!shape.faults.Allows(FaultKind::kClockJump)) longest_jump_ = Duration();
  last_step_ = shape.exact_events ? Adversary::kNever : world.steps() + style_.steps;
  seen_steps_ = world.steps();
  until_ = world.steps() == 0 ? world.now() + kMoment : world.now();
  idle_ = stimuli_ = 0;
  deliveries_ = 0;
  stalled_.Clear();
  circle_ = ReplicaSet::First(shape.replicas);
  ready_.clear();
  if (!world.faults().IsNone()) ChangeStalls({}, run);
}

void Walk::Act(const SwarmShape& shape, bool role_changed, CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  if (world.steps() != seen_steps_) NoticeStep(role_changed, run);
  if (world.now() < until_ && run.AdvanceBefore(until_)) return;
  // Each choice has a moment of its own, so a scenario names it by its time.
  until_ = world.now() + kMoment;
  constexpr int kMostIdle = 24;
  if (world.steps() >= last_step_ || idle_ > kMostIdle) {
    run.Do(HealAll{});
  } else if (stimuli_ > 0) {
    --stimuli_;
    Stimulate(shape, run);
  } else if (deliveries_ <= 0 || !(Deliver(run) || AwaitsDisks(world))) {
    BeginPhase(shape, run);
  }
}

void Walk::NoticeStep(bool role_changed, CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  seen_steps_ = world.steps();
  idle_ = 0;
  const NodeId node = world.latest_node();
  if (role_changed && Flip(style_.cut_short)) deliveries_ = 0;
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
  const bool may_tear = deliveries_ <= 0 && style_.restarts > 0 && Flip(kMillion / 2);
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
    --deliveries_;
    return true;
  }
  return false;
}

// --- Phases --------------------------------------------------------------------------------------

void Walk::BeginPhase(const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  ++idle_;
  phase_key_ = Next();
  DrawCircle(shape, world);
  if (!stalled_.empty() && Flip(kMillion / 3)) ChangeStalls({}, run);
  ready_.clear();
  // Old messages arrive before those of the stimulus, or among them.
  const bool first = Flip(kMillion / 2);
  const bool all = idle_ > 4;
  world.network().ForEachInFlight([&](const MessageName& message, bool, std::uint64_t step) {
    if (!IsInside(message)) return;
    const std::uint64_t draw = Draw(phase_key_, message.Packed());
    if (!all && !Chance(draw, style_.revive)) return;
    MakeReady(message, (first ? step : seen_steps_ + 1 + (draw & 7)) << 8);
  });
  deliveries_ = LogBetween(Next(), 1, style_.longest_phase);
  if (Flip(kMillion / 2)) deliveries_ = 2 * style_.longest_phase;
  stimuli_ = Flip(kMillion / 4) ? 2 : 1;
}

// Each group of a layout gives its part of the circle. Machines that are no members are in it or
// not by chance.
void Walk::DrawCircle(const SwarmShape& shape, const AnyWorld& world) {
  if (style_.split == 0 || Flip(kMillion / 3)) return;
  circle_ = ReplicaSet::First(shape.replicas);
  if (!Flip(style_.split)) return;
  Count(FaultKind::kHold);
  for (const ReplicaGroup group : world.nodes().layout()) {
    ReplicaSet members;
    for (const NodeId id : group.members()) {
      if (world.roles()[id.index()].member) {
        members.Add(id);
      } else if (Flip(kMillion / 2)) {
        circle_.Remove(id);
      }
    }
    int size = members.size() / 2 + 1;
    if (Flip(kMillion / 6))
      size = static_cast<int>(Between(Next(), 1, std::max(1, members.size())));
    while (members.size() > size) {
      const NodeId outside = SomeReplicaOf(members, Next());
      members.Remove(outside);
      circle_.Remove(outside);
    }
  }
}

void Walk::Stimulate(const SwarmShape& shape, CheckedRun& run) {
  const std::uint32_t restarts = style_.most_restarts > 0 ? style_.restarts : 0;
  const std::uint32_t nothing = ready_.empty() ? 0 : style_.nothing;
  std::uint64_t pick = Below(Next(), restarts + style_.requests + style_.timers + nothing);
  if (pick < restarts && Restart(shape, run)) return;
  pick -= std::min<std::uint64_t>(pick, restarts);
  if (pick < style_.requests && Ask(run)) return;
  if (pick >= style_.requests + style_.timers) return;
  if (!Fire(ChooseTimer(run.any_world(), std::nullopt), run) && style_.requests > 0) Ask(run);
}

// A client asks for its next operation, or asks again.
bool Walk::Ask(CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  const auto client =
      NodeId::Client(static_cast<std::uint16_t>(Below(Next(), world.slots().clients)));
  return run.Do(InvokeDrawn{client}) || Fire(ChooseTimer(world, client), run);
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
    crash.loss = OneOf(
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

// A timer of `of`, or else of a replica in the circle. Each kind has a weight for the whole walk.
std::optional<Walk::SetTimer> Walk::ChooseTimer(const AnyWorld& world, std::optional<NodeId> of) {
  std::optional<SetTimer> chosen;
  std::uint64_t total = 0;
  const auto consider = [&](NodeId node) {
    world.timers().ForEachSet(world.slots().SlotOf(node), [&](std::uint32_t place) {
      const auto weight = std::uint64_t{1} << Below(Draw(~key_, world.timers().at(place).kind), 4);
      total += weight;
      if (Below(Next(), total) < weight) chosen = {node, place};
    });
  };
  if (of.has_value()) {
    consider(*of);
  } else {
    for (const NodeId id : circle_) consider(id);
  }
  return chosen;
}

// The other replicas of the circle often wait nearly as long, so that they too have stopped to
// believe in what they heard last.
bool Walk::Fire(std::optional<SetTimer> timer, CheckedRun& run) {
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
  faults.node(state.slot).clock_jump = left;
  const std::uint64_t others = timer->node.is_client() ? 0 : Below(Next(), 4);
  for (const NodeId id : others == 0 ? ReplicaSet() : circle_ & world.up()) {
    if (id == timer->node) continue;
    Duration jump = left;
    world.timers().ForEachSet(id.index(), [&](std::uint32_t place) {
      const TimerState& own = world.timers().at(place);
      if (own.kind == state.kind) jump = own.deadline - world.now();
    });
    // They stop short of their own timers of that kind, by more than a walk takes.
    if (others != 1)
      jump = jump - Duration(std::min<std::int64_t>(jump.microseconds() / 16, 2'000));
    faults.node(id.index()).clock_jump = std::clamp(jump, Duration(), longest_jump_);
  }
  Count(FaultKind::kClockJump);
  return run.Do(ChangeFaults{std::move(faults)});
}

}  // namespace stampede
