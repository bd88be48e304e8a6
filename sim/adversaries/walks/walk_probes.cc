// Probes: a client reads from a deposed leader at once, before a timer or a message can tell that
// leader the truth. A stale read needs all of this, which the other phases seldom bring together:
//   1. The new leader acknowledges a write.
//   2. A client that still trusts the old leader reads the key of that write.
//   3. The old leader hears only from replicas that know of no later term.
//
// The client chooses its receiver. A redirected request could break a correct protocol, such as a
// chain whose clients read only from the tail.
#include <tuple>
#include <utility>

#include "stampede/sim/adversaries/walks/walk.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

bool IsNewer(const ReplicaSummary& one, const ReplicaSummary& other) {
  return std::tie(one.epoch, one.term) > std::tie(other.epoch, other.term);
}

}  // namespace

// Begins the phase of step 1, or that of the other two. Returns false if neither is due.
bool Walk::BeginProbe(const AnyWorld& world) {
  constexpr int kMaxProbeWrites = 2;  // for each leader
  if (!leader_.has_value() || !roles_[leader_->index()].leading) return false;
  const ReplicaSet group = world.nodes().layout().GroupOf(*leader_).members();
  const ReplicaSet deposed = (Deposed() & group & world.up()) - probed_;
  if (deposed.empty()) return false;
  target_ = SomeReplicaOf(deposed, Next());
  const ReplicaSummary& old = roles_[target_.index()];
  // An invariant may know of a commit of which no client has heard.
  const bool is_stale = world.workload().acknowledged_writes() > writes_before_leader_ ||
                        (roles_[leader_->index()].committed > old.committed && Flip(kMillion / 2));
  if (is_stale) {
    probed_.Add(target_);
    circle_ = ReplicaSet::First(roles_.size());
    for (const NodeId id : group) {
      if (id == leader_ || IsNewer(roles_[id.index()], old)) circle_.Remove(id);
    }
  } else if (probe_writes_++ < kMaxProbeWrites) {
    if (!circle_.Contains(*leader_) || circle_.Contains(target_))
      circle_ = ReplicaSet::First(roles_.size()) - deposed;
  } else {
    return false;
  }
  kind_ = is_stale ? InvokeDrawn::Kind::kRead : InvokeDrawn::Kind::kWrite;
  move_ = Move::kAsk;
  probes_ = true;
  end_ = End::kDelivery;
  left_ = 16 * static_cast<std::int64_t>(roles_.size());
  timers_ = static_cast<int>(group.size());
  return true;
}

// Most clients first ask the replica that answered them last. So the read goes to a client of the
// deposed leader, and the write spares those.
bool Walk::InvokeProbe(CheckedRun& run) {
  const bool reads = kind_ == InvokeDrawn::Kind::kRead;
  for (const int wanted : {0, 1, 2}) {
    for (std::uint16_t client = 0; client < shape_.clients; ++client) {
      const std::optional<NodeId> server = answered_by_[client];
      const int rank = !server.has_value() ? 1 : (server == target_) == reads ? 0 : 2;
      mover_ = NodeId::Client(client);
      if (rank == wanted && Invoke(run)) return true;
    }
  }
  return false;
}

}  // namespace stampede
