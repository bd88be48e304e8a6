// The bridge: an election while the leader's lease holds. Clocks must not jump then, so other
// phases wait for an election timer with the leader outside the circle, and its lease runs out
// meanwhile.
//
//   1. Only the link between the leader and one follower is cut. The others renew the lease.
//   2. All other messages arrive, and timers fire in their true order.
//   3. As soon as a replica has a later term, the leader leaves the circle. A probe follows.
#include <algorithm>
#include <utility>

#include "stampede/sim/adversaries/walks/walk.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// Step 1. Returns false if this phase is another one.
bool Walk::BeginBridge(const AnyWorld& world) {
  constexpr int kMaxTimers = 32;
  if (!leader_.has_value() || !roles_[leader_->index()].leading || !Flip(kMillion / 2))
    return false;
  ReplicaSet followers;
  for (const NodeId id : world.nodes().layout().GroupOf(*leader_).members() & world.up()) {
    if (id != leader_ && roles_[id.index()].member) followers.Add(id);
  }
  if (followers.size() < 2) return false;
  bridge_ = {*leader_, SomeReplicaOf(followers, Next()), kMaxTimers};
  BeginPhaseOfAll(Move::kRevive);
  if (last_step_ != Adversary::kNever) last_step_ += static_cast<std::uint64_t>(left_);
  left_ *= 4;
  return true;
}

// Steps 2 and 3. Returns whether time passes until the next timer.
bool Walk::AdvanceBridge(const AnyWorld& world) {
  const ReplicaSummary& old = roles_[bridge_->leader.index()];
  const ReplicaSet group = world.nodes().layout().GroupOf(bridge_->leader).members();
  if (std::ranges::any_of(group, [&](NodeId id) {
        return roles_[id.index()].epoch == old.epoch && roles_[id.index()].term > old.term;
      })) {
    circle_.Remove(bridge_->leader);
    std::erase_if(ready_, [this](const Ready& ready) { return !IsInside(ready.name); });
    left_ = 16 * static_cast<std::int64_t>(roles_.size());
    bridge_.reset();
    return false;
  }
  if (left_ <= 0 || !ready_.empty() || AwaitsDisks(world) || bridge_->timers-- <= 0) return false;
  Time next = AnyWorld::kForever;
  for (const NodeId id : world.up()) {
    world.timers().ForEachSet(id.index(), [&](std::uint32_t place) {
      next = std::min(next, world.timers().at(place).deadline);
    });
  }
  if (next == AnyWorld::kForever) return false;
  until_ = std::max(until_, next + kMoment);
  return true;
}

}  // namespace stampede
