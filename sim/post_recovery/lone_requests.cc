#include "stampede/sim/post_recovery/lone_requests.h"

#include <utility>

#include "stampede/sim/engine/any_world.h"

namespace stampede::internal {

std::optional<LoneRequests::Silence> LoneRequests::Advance(AnyWorld& world,
                                                           GuaranteeWatch& guarantees,
                                                           bool is_quiet) {
  using enum Guarantee;
  if (!is_quiet && world.latest_node() == NodeId::Client(client_)) FollowClient(world, guarantees);
  if (silent_.has_value() && replied_.Contains(*silent_) && guarantees.Fails(kLoneRequests))
    return Silence{*silent_, kLoneRequests};
  if (!asked_.has_value() || !deadline_.has_value() || (!is_quiet && world.now() <= *deadline_))
    return std::nullopt;
  const NodeId node = *asked_;
  if (replied_.Contains(node) && guarantees.Fails(kLoneRequests)) return {{node, kLoneRequests}};
  if (guarantees.Fails(kEveryNodeResponds)) return {{node, kEveryNodeResponds}};
  has_probed_ = true;
  silent_ = node;
  deadline_.reset();
  world.ReleaseTimers();
  return {{node, std::nullopt}};
}

void LoneRequests::Excuse(AnyWorld& world) {
  silent_.reset();
  StopWaiting(world);
}

void LoneRequests::StopWaiting(AnyWorld& world) {
  asked_.reset();
  deadline_.reset();
  world.ReleaseTimers();
}

void LoneRequests::FollowClient(AnyWorld& world, GuaranteeWatch& guarantees) {
  if (world.input() == InputKind::kReceive) {
    const NodeId from = MessageName::Unpack(world.cause().packed_name).from;
    if (!from.is_client()) replied_.Add(from);
  }
  // A client ignores a late reply to an earlier request, and has no effects then.
  const auto effects = world.nodes().turn().effects();
  if (effects.empty()) return;
  if (asked_.has_value() && world.input() != InputKind::kExpire) replied_.Add(*asked_);
  StopWaiting(world);
  // An idle client makes final reads, which have their own check.
  if (!world.IsWaiting(client_)) return;
  for (const Effect& effect : effects) {
    if (effect.kind != EffectKind::kSend || effect.to.is_client() || !world.IsUp(effect.to))
      continue;
    if (world.nodes().NewestMembers(world.up()).Contains(effect.to)) asked_ = effect.to;
  }
  if (!asked_.has_value()) return;
  using enum Guarantee;
  guarantees.NoteChecked(kLoneRequests);
  guarantees.NoteChecked(kEveryNodeResponds);
  const bool waits = guarantees.IsOn(kEveryNodeResponds) ||
                     (guarantees.IsOn(kLoneRequests) &&
                      (replied_.Contains(*asked_) || !std::exchange(has_probed_, true)));
  if (!waits) return;
  deadline_ = world.now() + patience_;
  world.HoldTimersOf(client_);
}

}  // namespace stampede::internal
