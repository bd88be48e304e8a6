#include "stampede/sim/adversaries/twisted_adversary.h"

#include <algorithm>
#include <string_view>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/lasting_faults.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

void TwistedAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  if (!alone_) StartInner(seed, shape);
  seed_ = seed;
  key_ = SubKey(seed, "twists");
  const internal::NamedDraws draw(key_);
  for (std::size_t twist = 0; twist < kTwists; ++twist) {
    on_[twist] = IsPossible(static_cast<Twist>(twist)) &&
                 Chance(Draw(Mix(key_, 1), twist), alone_ ? kMillion / 2 : kMillion / 8);
  }
  if ((crashes_ || shape.files) &&
      draw.Flip("crash points", crashes_ ? kMillion / 4 * 3 : kMillion / 3))
    on_[kCrashPoints] = IsPossible(kCrashPoints);
  held_.clear();
  deaf_.Clear();
  unanswered_.reset();
  begun_ = false;
  window_ = stalled_until_ = deaf_until_ = 0;
  if (on_.none()) return;
  const auto latest = std::clamp<std::uint64_t>(shape.fault_events / 4, 1, 1'000);
  from_step_ =
      static_cast<std::uint64_t>(draw.Logarithmic("from", 1, static_cast<std::int64_t>(latest))) -
      1;
  slow_type_ = static_cast<std::uint8_t>(Below(draw.Bits("slow type"), shape.message_types));
  slow_by_ = Span(draw.Bits("slow by"));
  held_type_ = static_cast<std::uint8_t>(Below(draw.Bits("held type"), shape.message_types));
  hold_chance_ = draw.Rate("hold", kMillion / 8, kMillion - 1);
  if (draw.Flip("all types", kMillion / 4)) {
    held_type_.reset();
    hold_chance_ /= 8;
  }
  seen_types_.reset();
  new_types_ = slow_new_type_ = held_new_type_ = 0;
  const auto new_type = [&](std::string_view name) {
    return static_cast<int>(1 + (draw.Logarithmic(name, 1, 7) - 1) / 2);
  };
  if (draw.Flip("new types", kMillion / 3 * 2)) {
    from_step_ = std::max<std::uint64_t>(from_step_, 12 * std::uint64_t{shape.replicas});
    slow_new_type_ = new_type("slow");
    held_new_type_ = held_type_.has_value() ? new_type("held") : 0;
    slow_type_ = shape.message_types;
    if (held_new_type_ > 0) held_type_ = shape.message_types;
  }
  deaf_at_append_ = draw.Flip("deaf at append", kMillion / 2)
                        ? draw.Rate("deaf", kMillion / 32, kMillion / 4)
                        : 0;
  at_once_ = draw.Flip("at once", kMillion / 2);
  stall_chance_ = draw.Rate("stall", kMillion / 64, kMillion / 2);
  roles_.assign(shape.replicas, {});
  watches_replicas_ = true;
  if (on_[kStall]) directs_from_ = from_step_;
  watches_steps_ = on_[kCrashPoints];
  crash_points_.Start(draw.Bits("points"), static_cast<int>(draw.Logarithmic("crashes", 1, 15)));
}

bool TwistedAdversary::IsPossible(Twist twist) const {
  switch (twist) {
    case kSlowType: return Allows(FaultKind::kDelay) && Allows(FaultKind::kReorder);
    case kClientCut: return Allows(FaultKind::kCutLink) && shape().clients > 0;
    case kSameRole: return Allows(FaultKind::kHold) && !shape().ordered;
    case kStall: return Allows(FaultKind::kFullDisk);
    case kDeafLeader: return Allows(FaultKind::kDrop) && Allows(FaultKind::kOneWayPartition);
    case kCrashPoints: return internal::CrashPoints::ArePossible(shape());
    case kLostAnswer: return Allows(FaultKind::kDrop) && shape().clients > 0;
    case kSetBack:
      return shape().wall_clocks && Allows(FaultKind::kClockSetBack) &&
             Narrower(shape().faults.clocks, shape().budget.clocks).jump > Duration();
    case kTwists: break;
  }
  return false;
}

// Healing does not end a delay, and liveness bounds allow for half a second.
Duration TwistedAdversary::Span(std::uint64_t draw) const {
  const auto timeout = std::clamp<std::int64_t>(shape().timeout.microseconds(), 4, 125'000);
  return Microseconds(LogBetween(draw, timeout / 2, 4 * timeout - 1));
}

std::uint64_t TwistedAdversary::WindowAfterSpan(std::uint64_t draw) const {
  return window_ + 1 +
         static_cast<std::uint64_t>(Span(draw).microseconds() / shape().window.microseconds());
}

MessageFault TwistedAdversary::OnSend(const MessageName& message) {
  MessageFault fault = WrappingAdversary::OnSend(message);
  if (on_.any() && !seen_types_[message.type]) NoteType(message.type);
  if (!begun_ || fault.drop || fault.hold) return fault;
  if ((!message.from.is_client() && !message.to.is_client() && deaf_.Contains(message.to)) ||
      (on_[kLostAnswer] && SilencesClient(message))) {
    fault = {};
    fault.drop = true;
    Count(FaultKind::kDrop);
  } else if (on_[kSameRole] && HoldsForRole(message)) {
    fault = {};
    fault.hold = true;
    Count(FaultKind::kHold);
  } else if (on_[kSlowType] && message.type == slow_type_) {
    fault.delay = std::max(fault.delay, slow_by_);
    Count(FaultKind::kDelay);
  }
  return fault;
}

// Meanwhile other clients write, and a snapshot may cover the operation.
bool TwistedAdversary::SilencesClient(const MessageName& message) {
  if (unanswered_.has_value() && window_ >= unanswered_until_) unanswered_.reset();
  if (unanswered_.has_value()) return message.from == *unanswered_ || message.to == *unanswered_;
  const std::uint64_t draw = Draw(Mix(key_, 6), message.Packed());
  if (!message.to.is_client() || !Chance(draw, kMillion / 4)) return false;
  unanswered_ = message.to;
  unanswered_until_ = WindowAfterSpan(Mix(draw, 1));
  return true;
}

bool TwistedAdversary::CrashInStep(const AnyWorld& world, CrashPoint& crash) {
  const std::optional<CrashPoint> point =
      world.steps() >= from_step_ ? crash_points_.In(world, shape()) : std::nullopt;
  watches_steps_ = crash_points_.has_more();
  if (!point.has_value()) return false;
  crash = *point;
  Count(FaultKind::kTargetedCrash);
  return true;
}

void TwistedAdversary::NoteType(std::uint8_t type) {
  seen_types_.set(type);
  if (!begun_) return;
  ++new_types_;
  if (new_types_ == slow_new_type_) slow_type_ = type;
  if (new_types_ == held_new_type_) held_type_ = type;
}

bool TwistedAdversary::HoldsForRole(const MessageName& message) {
  constexpr std::size_t kMostHeld = 12;
  if (message.to.is_client() || held_.size() >= kMostHeld) return false;
  if (held_type_.has_value() && message.type != *held_type_) return false;
  if (!Chance(Draw(key_, message.Packed()), hold_chance_)) return false;
  held_.push_back({message, roles_[message.to.index()]});
  return true;
}

void TwistedAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  WrappingAdversary::OnWindow(start, faults);
  window_ = start.window;
  begun_ = on_.any() && start.step >= from_step_;
  if (window_ >= deaf_until_) deaf_.Clear();
  if (window_ < stalled_until_) faults.node(stalled_.index()).disk_full = true;
  if (begun_ && on_[kSetBack]) SetClocksBack(faults);
  if (!begun_ || !on_[kClientCut]) return;
  const std::size_t replica = Below(Mix(key_, 2), shape().replicas);
  const std::size_t client = shape().replicas + Below(Mix(key_, 3), shape().clients);
  faults.Cut(client, replica);
  faults.Cut(replica, client);
  Count(FaultKind::kCutLink);
}

void TwistedAdversary::SetClocksBack(FaultState& faults) {
  constexpr std::uint64_t kWindows = 8;
  const std::uint64_t draw = Draw(Mix(key_, 7), window_ / kWindows);
  const Duration most = Narrower(shape().faults.clocks, shape().budget.clocks).jump;
  for (std::size_t replica = 0; replica < shape().replicas; ++replica) {
    if (!Chance(Draw(draw, replica), kMillion / 2)) continue;
    faults.node(replica).clock_set_back = internal::UpTo(most.microseconds(), draw);
    Count(FaultKind::kClockSetBack);
  }
}

void TwistedAdversary::OnReplicaChange(NodeId node, const ReplicaSummary& before,
                                       const ReplicaSummary& after) {
  WrappingAdversary::OnReplicaChange(node, before, after);
  if (on_.none()) return;
  roles_[node.index()] = after;
  if (!after.leading) deaf_.Remove(node);
  if (after.leading && !before.leading) unanswered_.reset();
  if (!on_[kDeafLeader] || !deaf_.empty()) return;
  const std::uint64_t draw = Draw(Mix(key_, 4), after.term << 32 | after.last);
  if (after.leading && after.last > before.last && Chance(draw, deaf_at_append_)) {
    deaf_.Add(node);
    deaf_until_ = WindowAfterSpan(Mix(draw, 1));
  }
  if (after.term <= before.term) return;
  if (Chance(draw, kMillion / 3)) return;
  for (const NodeId id : ReplicaSet::First(roles_.size())) {
    const ReplicaSummary& role = roles_[id.index()];
    const bool same_group =
        !shape().layout.is_declared() ||
        shape().layout.GroupOf(id).number == shape().layout.GroupOf(node).number;
    if (role.leading && role.term < after.term && same_group) deaf_.Add(id);
  }
  deaf_until_ = WindowAfterSpan(Mix(draw, 1));
}

bool TwistedAdversary::Releases(const MessageName& message, const ReleasePoint& point) {
  const auto held = std::ranges::find(held_, message, &Held::message);
  if (held == held_.end()) return WrappingAdversary::Releases(message, point);
  const ReplicaSummary& then = held->role;
  const ReplicaSummary& now = roles_[message.to.index()];
  const bool again =
      now.serving == then.serving && now.leading == then.leading && now.term != then.term;
  const bool moment = point.role_change
                          ? at_once_ && point.node == message.to
                          : Chance(Draw(Mix(key_, point.window), message.Packed()), kMillion / 3);
  if (!again || !moment) return false;
  held_.erase(held);
  return true;
}

void TwistedAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  if (!alone_) return WrappingAdversary::OnHeal(healing, faults);
  if (const auto kind = DrawLastingFaults(seed_, shape(), healing, faults)) Count(*kind);
}

// Watches each step for a sync that begins.
void TwistedAdversary::Direct(CheckedRun& run) {
  run.Wait(AnyWorld::kForever);
  const AnyWorld& world = run.world();
  if (run.ended() || world.healed() || window_ < stalled_until_) return;
  const NodeId node = world.latest_node();
  if (node.is_client() || !world.disk(node).syncing ||
      world.disk(node).sync_in_step != world.steps())
    return;
  const std::uint64_t draw = Draw(Mix(key_, 5), world.cause().packed_name);
  if (!Chance(draw, stall_chance_)) return;
  stalled_ = node;
  stalled_until_ = WindowAfterSpan(Mix(draw, 1));
  FaultState faults = world.faults();
  faults.ClearJumps();
  faults.node(node.index()).disk_full = true;
  Count(FaultKind::kFullDisk);
  run.Do(ChangeFaults{std::move(faults)});
}

}  // namespace stampede
