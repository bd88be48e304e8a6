#include "stampede/sim/post_recovery/lone_requests.h"

#include <utility>

#include "stampede/sim/caveat_kind.h"
#include "stampede/sim/engine/any_world.h"

namespace stampede::internal {

std::optional<LoneRequests::Silence> LoneRequests::Advance(AnyWorld& world, bool is_quiet) {
  if (!is_quiet && world.latest_node() == NodeId::Client(client_)) FollowClient(world);
  if (silent_.has_value() && replied_.Contains(*silent_))
    return Silence{*silent_, Guarantee::kLoneRequests};
  if (!asked_.has_value() || (!is_quiet && world.now() <= deadline_)) return std::nullopt;
  if (owed_.has_value()) return Silence{*asked_, *owed_};
  if (std::exchange(is_probing_, false)) {
    silent_ = asked_;
    world.ReleaseTimers();
  }
  return std::nullopt;
}

void LoneRequests::Excuse(AnyWorld& world) {
  silent_.reset();
  StopWaiting(world);
}

void LoneRequests::StopWaiting(AnyWorld& world) {
  asked_.reset();
  owed_.reset();
  is_probing_ = false;
  world.ReleaseTimers();
}

void LoneRequests::FollowClient(AnyWorld& world) {
  if (world.input() == InputKind::kReceive) {
    const NodeId from = MessageName::Unpack(world.cause().packed_name).from;
    if (!from.is_client()) replied_.Add(from);
  }
  // A client ignores a late reply to an earlier request, and has no effects then.
  const auto effects = world.nodes().turn().effects();
  if (effects.empty()) return;
  if (asked_.has_value())
    (world.input() == InputKind::kExpire ? timed_out_ : replied_).Add(*asked_);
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
  if (guarantees_.Has(kEveryNodeResponds)) checked_.Add(owed_.emplace(kEveryNodeResponds));
  if (guarantees_.Has(kLoneRequests)) {
    checked_.Add(kLoneRequests);
    if (replied_.Contains(*asked_)) owed_ = kLoneRequests;
    is_probing_ = !owed_.has_value() && !std::exchange(has_probed_, true);
  }
  if (!owed_.has_value() && !is_probing_) return;
  deadline_ = world.now() + patience_;
  world.HoldTimersOf(client_);
}

void LoneRequests::AddGuaranteeUse(GuaranteeUse& use) const {
  for (const Guarantee one : {Guarantee::kLoneRequests, Guarantee::kEveryNodeResponds}) {
    if (checked_.Has(one)) use.checked.Add(one);
  }
}

void LoneRequests::AddNotes(const AnyWorld& world, RunNotes& notes) const {
  for (const NodeId node : timed_out_) {
    notes.Note(replied_.Contains(node) ? CaveatKind::kLoneRequest : CaveatKind::kSilentNode,
               world.nodes().layout().NameOf(node));
  }
}

}  // namespace stampede::internal
