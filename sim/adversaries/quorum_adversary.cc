#include "stampede/sim/adversaries/quorum_adversary.h"

#include <algorithm>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/lasting_faults.h"

namespace stampede {
namespace {

// REQUIRES: `from` is not empty.
NodeId AnyOf(ReplicaSet from, std::uint64_t draw) {
  auto at = from.begin();
  for (auto i = Below(draw, static_cast<std::uint64_t>(from.size())); i > 0; --i) ++at;
  return *at;
}

}  // namespace

// Adds random replicas of `from` to `group` until it has `size` replicas or `from` is used up. A
// replica and its twin have one vote, so they end up on different sides.
ReplicaSet QuorumAdversary::FilledUp(ReplicaSet group, int size, ReplicaSet from,
                                     std::uint64_t key) const {
  while (group.size() < size) {
    from = from - shape_.WithTwinsOf(group);
    if (from.empty()) break;
    group.Add(AnyOf(from, Draw(key, group.bits())));
  }
  return group;
}

void QuorumAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  *this = QuorumAdversary();
  watches_replicas_ = true;
  seed_ = seed;
  key_ = SubKey(seed, "quorums");
  shape_ = shape;
  members_ = ReplicaSet::First(shape.replicas);
  const internal::NamedDraws draw(key_);
  if (draw.Flip("holds", kMillion / 2)) style_.hold = draw.Rate("hold", kMillion / 8, kMillion);
  if (shape.budget.restarts && draw.Flip("restarts", kMillion / 3)) style_.restart = kMillion / 2;
  style_.echoes = !shape.ordered && draw.Flip("echoes", kMillion / 3);
  if (draw.Flip("seeps", kMillion / 3)) style_.seep = kMillion / 4;
  style_.hurries = draw.Flip("hurries", kMillion / 2);
  style_.scraps = shape.budget.crashes > 0 && draw.Flip("scraps", kMillion / 4);
  phase_ = {members_, Until::kStep, draw.Logarithmic("quiet", 16, 127), ~std::uint64_t{0}};
}

// --- Phases --------------------------------------------------------------------------------------

internal::NamedDraws QuorumAdversary::NextPhase() {
  const internal::NamedDraws draw = internal::NamedDraws(key_).At(++phases_);
  PlanCrashes(draw);
  constexpr std::int64_t kTimeouts = 3;
  phase_.last_window = window_ + 1 +
                       static_cast<std::uint64_t>(kTimeouts * shape_.timeout.microseconds() /
                                                  shape_.window.microseconds());
  held_ = 0;
  Count(FaultKind::kPartition);
  return draw;
}

void QuorumAdversary::PlanCrashes(const internal::NamedDraws& draw) {
  if (draw.Flip("restart", style_.restart)) {
    CrashPoint& crash = crashes_.emplace_back();
    crash.node = AnyOf(phase_.group, draw.Bits("victim"));
    crash.down = Microseconds(draw.Logarithmic("down", 100, 10'000));
    if (draw.Flip("torn", kMillion / 4)) crash.loss = DiskLoss::kTorn;
    if (shape_.budget.wipes && draw.Flip("wiped", kMillion / 4)) crash.loss = DiskLoss::kEverything;
  }
  // Budget() counts losses among the initial members only. The fault model may allow all to crash.
  if (style_.scraps) {
    for (const NodeId id : std::exchange(replaced_, {}) - members_)
      crashes_.emplace_back().node = id;
  }
  has_urgent_crash_ = !crashes_.empty();
}

// Begins a phase whose group is a bare majority without the leader.
void QuorumAdversary::BeginElection() {
  const internal::NamedDraws draw = NextPhase();
  ReplicaSet voters = members_;
  if (leader_.has_value()) voters.Remove(*leader_);
  phase_.group = FilledUp({}, Quorum(), voters, draw.Bits("voters"));
  if (phase_.group.empty()) phase_.group = ReplicaSet::First(shape_.replicas);
  // If no leader has appeared so far, the protocol may have none: end the phase by steps.
  phase_.until = leader_.has_value() ? Until::kLeader : Until::kStep;
  phase_.count = draw.Logarithmic("steps", 4, 63);
  if (style_.hurries) hurried_.Add(AnyOf(phase_.group, draw.Bits("hurried")));
  // Sometimes all members become candidates at once and split the vote.
  if (leader_.has_value() && !members_.empty() && draw.Flip("contest", kMillion / 8))
    hurried_ = phase_.group = members_;
}

// Begins a phase in which the leader reaches some replicas, for some appends, commits or steps.
void QuorumAdversary::BeginTerm() {
  const internal::NamedDraws draw = NextPhase();
  ReplicaSet leader;
  leader.Add(*leader_);
  const std::uint64_t followers = draw.Bits("followers");
  switch (draw.Uniform("reach", 0, 4)) {
    case 0: phase_.group = leader; break;
    case 1: phase_.group = FilledUp(leader, Quorum() - 1, members_, followers); break;
    case 2: phase_.group = FilledUp(leader, Quorum(), members_, followers); break;
    case 3: phase_.group = phase_.group | leader; break;
    default: phase_.group = ReplicaSet::First(shape_.replicas); break;
  }
  phase_.until = phase_.group.size() < Quorum() || draw.Flip("append", kMillion / 3)
                     ? Until::kAppend
                     : Until::kCommit;
  phase_.count = draw.Logarithmic("times", 1, phase_.until == Until::kCommit ? 7 : 3);
  if (draw.Flip("by steps", kMillion / 4)) {
    phase_.until = Until::kStep;
    phase_.count = draw.Logarithmic("steps", 1, 63);
  }
}

void QuorumAdversary::Reach(Until milestone) {
  if (phase_.until != milestone || --phase_.count > 0) return;
  const bool stays =
      leader_.has_value() && internal::NamedDraws(key_).At(phases_).Flip("stays", kMillion / 3);
  stays ? BeginTerm() : BeginElection();
}

// --- Events of the run ---------------------------------------------------------------------------

std::uint64_t QuorumAdversary::Entropy(std::uint64_t, std::uint64_t drawn) {
  role_changed_ = false;
  if (!healed_) Reach(Until::kStep);
  return drawn;
}

void QuorumAdversary::OnReplicaChange(NodeId node, const ReplicaSummary& before,
                                      const ReplicaSummary& after) {
  after.member ? members_.Add(node) : members_.Remove(node);
  if (before.member && !after.member && after.epoch > 0) replaced_.Add(node);
  role_changed_ = before.term != after.term || before.serving != after.serving;
  if (after.leading && !before.leading) {
    leader_ = node;
    if (phases_ > 0) BeginTerm();
  } else if (node == leader_) {
    if (after.committed > before.committed) Reach(Until::kCommit);
    if (after.last > before.last) Reach(Until::kAppend);
  }
}

void QuorumAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  window_ = start.window;
  if (window_ > phase_.last_window) BeginElection();
  const ReplicaSet hurried = std::exchange(hurried_, {});
  const Duration jump =
      std::min(shape_.timeout, Narrower(shape_.faults.clocks, shape_.budget.clocks).jump);
  if (hurried.empty() || jump == Duration()) return;
  for (const NodeId id : phase_.group) {
    faults.node(id.index()).clock_jump =
        hurried.Contains(id) ? jump : Duration(jump.microseconds() / 2);
  }
  Count(FaultKind::kClockJump);
}

bool QuorumAdversary::NextCrash(const WindowStart& start, CrashPoint& crash) {
  has_urgent_crash_ = false;
  if (crashes_.empty()) return false;
  crash = crashes_.back();
  crashes_.pop_back();
  crash.step = start.node_steps[crash.node.index()] + 1;
  crash.within_fault_model = true;
  Count(crash.down == Duration() ? FaultKind::kCrash : FaultKind::kTargetedCrash);
  return true;
}

void QuorumAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  healed_ = true;
  if (const auto kind = DrawLastingFaults(seed_, shape_, healing, faults)) Count(*kind);
}

// --- Messages ------------------------------------------------------------------------------------

// Whether the message crosses the split. Clients and non-members reach every replica, even an
// isolated leader. If no leader has appeared, clients may be the ones that gather quorums, so each
// client reaches only a bare majority, or one replica fewer.
bool QuorumAdversary::Crosses(const MessageName& message) const {
  const auto [replica, client] = std::minmax(message.from, message.to);
  if (client.is_client()) {
    if (leader_.has_value() || phases_ == 0 || replica.is_client()) return false;
    const std::uint64_t draw = Draw(Mix(key_, phases_), client.code());
    const int size = Quorum() - (Chance(draw, kMillion / 3) ? 1 : 0);
    return !FilledUp({}, size, members_, draw).Contains(replica);
  }
  return members_.Contains(message.from) && members_.Contains(message.to) &&
         phase_.group.Contains(message.from) != phase_.group.Contains(message.to);
}

MessageFault QuorumAdversary::OnSend(const MessageName& message) {
  MessageFault fault;
  if (Crosses(message)) {
    constexpr int kMostHeld = 8;  // later messages mostly repeat these
    fault.hold = held_ < kMostHeld && Chance(Draw(key_, message.Packed()), style_.hold);
    fault.drop = !fault.hold;
    held_ += fault.hold ? 1 : 0;
    Count(fault.hold ? FaultKind::kHold : FaultKind::kDrop);
  } else if (style_.echoes && role_changed_) {
    fault.hold = fault.duplicate = true;
    Count(FaultKind::kDuplicate);
  }
  return fault;
}

// A late message does most harm when its receiver has just changed its role.
bool QuorumAdversary::Releases(const MessageName& message, const ReleasePoint& point) {
  if (message.copy == 0 && !Crosses(message)) return true;
  if (!point.role_change)
    return Chance(Draw(Mix(key_, point.window), message.Packed()), style_.seep);
  return point.node == message.to &&
         Chance(Draw(Mix(key_, point.input), message.Packed()), kMillion / 3);
}

}  // namespace stampede
