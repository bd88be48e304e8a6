#include "stampede/sim/adversaries/twisted_adversary.h"

#include <algorithm>
#include <cstddef>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

void TwistedAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  StartInner(seed, shape);
  key_ = SubKey(seed, "twist");
  const internal::NamedDraws draw(key_);
  twist_ = draw.Flip("twisted", kMillion / 2) ? static_cast<Twist>(draw.Uniform("twist", 1, 5))
                                              : Twist::kNone;
  if (!IsPossible(twist_)) twist_ = Twist::kNone;
  held_.clear();
  begun_ = false;
  window_ = stalled_until_ = 0;
  if (twist_ == Twist::kNone) return;
  const auto half =
      static_cast<std::int64_t>(std::min<std::uint64_t>(shape.fault_events, 4'000) / 2);
  from_step_ =
      static_cast<std::uint64_t>(draw.Logarithmic("from", 1, std::max<std::int64_t>(1, half)));
  replica_ =
      NodeId::Replica(static_cast<std::uint16_t>(Below(draw.Bits("replica"), shape.replicas)));
  client_ = NodeId::Client(static_cast<std::uint16_t>(
      Below(draw.Bits("client"), std::max<std::uint16_t>(1, shape.clients))));
  type_ = static_cast<std::uint8_t>(Below(draw.Bits("type"), shape.message_types));
  // Healing does not end a delay, and liveness bounds allow for half a second.
  const auto timeout = std::clamp<std::int64_t>(shape.timeout.microseconds(), 4, 125'000);
  span_ = Microseconds(draw.Logarithmic("span", timeout / 2, 4 * timeout));
  chance_ = draw.Rate("chance", kMillion / 32, kMillion / 2);
  at_once_ = draw.Flip("at once", kMillion / 2);
  if (twist_ == Twist::kSameRole) {
    if (draw.Flip("all types", kMillion / 2)) type_.reset();
    if (type_.has_value()) chance_ *= 2;
    roles_.assign(shape.replicas, {});
    watches_replicas_ = true;
  }
  if (twist_ == Twist::kStall) directs_from_ = from_step_;
}

bool TwistedAdversary::IsPossible(Twist twist) const {
  switch (twist) {
    case Twist::kNone: return true;
    case Twist::kSlowType: return Allows(FaultKind::kDelay) && Allows(FaultKind::kReorder);
    case Twist::kClientCut: return Allows(FaultKind::kCutLink) && shape().clients > 0;
    case Twist::kAway: return Allows(FaultKind::kPartition) && shape().replicas > 2;
    case Twist::kSameRole: return Allows(FaultKind::kHold) && !shape().ordered;
    case Twist::kStall: return Allows(FaultKind::kFullDisk);
  }
  return false;
}

MessageFault TwistedAdversary::OnSend(const MessageName& message) {
  MessageFault fault = WrappingAdversary::OnSend(message);
  if (!begun_ || fault.drop || fault.hold) return fault;
  if (twist_ == Twist::kSlowType && message.type == type_) {
    fault.delay = std::max(fault.delay, span_);
    Count(FaultKind::kDelay);
  } else if (twist_ == Twist::kSameRole && HoldsForRole(message)) {
    fault = {};
    fault.hold = true;
    Count(FaultKind::kHold);
  }
  return fault;
}

bool TwistedAdversary::HoldsForRole(const MessageName& message) {
  constexpr std::size_t kMostHeld = 12;
  if (message.to.is_client() || held_.size() >= kMostHeld) return false;
  if (type_.has_value() && message.type != *type_) return false;
  if (!Chance(Draw(key_, message.Packed()), chance_)) return false;
  held_.push_back({message, roles_[message.to.index()]});
  return true;
}

void TwistedAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  WrappingAdversary::OnWindow(start, faults);
  window_ = start.window;
  begun_ = twist_ != Twist::kNone && start.step >= from_step_;
  if (!begun_) return;
  const auto part = [&](std::size_t slot) {
    faults.Cut(slot, replica_.index());
    faults.Cut(replica_.index(), slot);
  };
  if (twist_ == Twist::kClientCut) {
    part(faults.slots().SlotOf(client_));
    Count(FaultKind::kCutLink);
  } else if (twist_ == Twist::kAway) {
    for (std::size_t slot = 0; slot < faults.nodes(); ++slot) {
      if (slot != replica_.index()) part(slot);
    }
    Count(FaultKind::kPartition);
  } else if (window_ < stalled_until_) {
    faults.node(replica_.index()).disk_full = true;
  }
}

void TwistedAdversary::OnReplicaChange(NodeId node, const ReplicaSummary& before,
                                       const ReplicaSummary& after) {
  WrappingAdversary::OnReplicaChange(node, before, after);
  if (twist_ == Twist::kSameRole) roles_[node.index()] = after;
}

bool TwistedAdversary::Releases(const MessageName& message, const ReleasePoint& point) {
  const auto held = std::ranges::find(held_, message, &Held::message);
  if (held == held_.end()) return WrappingAdversary::Releases(message, point);
  if (point.role_change && point.node == message.to) {
    const ReplicaSummary& then = held->role;
    held->due = point.serving == then.serving && point.leading == then.leading &&
                (point.term != then.term || point.epoch != then.epoch);
  }
  const bool now = point.role_change
                       ? at_once_
                       : Chance(Draw(Mix(key_, point.window), message.Packed()), kMillion / 2);
  if (!held->due || !now) return false;
  held_.erase(held);
  return true;
}

void TwistedAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  if (twist_ == Twist::kAway && SwitchOffReplaced(healing, faults)) {
    Count(FaultKind::kLastingPause);
    return Dismiss();
  }
  WrappingAdversary::OnHeal(healing, faults);
}

// Returns false, and leaves `faults` empty, if no machine was replaced or the group needs one.
bool TwistedAdversary::SwitchOffReplaced(const Healing& healing, FaultState& faults) const {
  if (shape().brief || !Allows(FaultKind::kLastingPause)) return false;
  for (const NodeId id : healing.up) {
    const ReplicaSummary& summary = healing.summaries[id.index()];
    faults.node(id.index()).paused = id != replica_ && !summary.member && summary.epoch > 0;
  }
  if (!faults.IsNone() && healing.promises_progress(faults)) return true;
  faults.Reset(healing.slots);
  return false;
}

// Watches each step for a sync that begins.
void TwistedAdversary::Direct(CheckedRun& run) {
  run.Wait(AnyWorld::kForever);
  const AnyWorld& world = run.any_world();
  if (run.ended() || world.healed() || window_ < stalled_until_) return;
  const NodeId node = world.latest_node();
  if (node.is_client() || !world.disk(node).syncing ||
      world.disk(node).sync_in_step != world.steps() ||
      !Chance(Draw(key_, world.cause().packed_name), chance_)) {
    return;
  }
  replica_ = node;
  begun_ = true;
  stalled_until_ = window_ + 1 +
                   static_cast<std::uint64_t>(span_.microseconds() / shape().window.microseconds());
  FaultState faults = world.faults();
  faults.ClearJumps();
  faults.node(node.index()).disk_full = true;
  Count(FaultKind::kFullDisk);
  run.Do(ChangeFaults{std::move(faults)});
}

}  // namespace stampede
