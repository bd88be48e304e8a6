#include "stampede/sim/adversaries/exile_adversary.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

void ExileAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  watches_replicas_ = true;
  key_ = SubKey(seed, "exiles");
  const internal::NamedDraws draw(key_);
  leaves_at_ = static_cast<std::uint64_t>(draw.Logarithmic("leaves", 1, 255));
  returns_at_ = leaves_at_ + static_cast<std::uint64_t>(draw.Logarithmic("away", 128, 511));
  directs_from_ = leaves_at_;
  is_away_ = changes_ = is_due_ = false;
  known_.Clear();
  moved_for_ = 0;
  members_ = ReplicaSet::First(shape.replicas);
}

void ExileAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  if (is_away_ && !is_repairing()) CutOff(faults);
  is_due_ = start.step >= leaves_at_;
}

void ExileAdversary::OnReplicaChange(NodeId, const ReplicaSummary& before,
                                     const ReplicaSummary& after) {
  changes_ |= after.epoch > before.epoch;
}

void ExileAdversary::CutOff(FaultState& faults) const {
  const std::size_t slot = faults.slots().SlotOf(exile_);
  for (std::size_t other = 0; other < faults.nodes(); ++other) {
    if (other == slot) continue;
    faults.Cut(slot, other);
    faults.Cut(other, slot);
  }
}

// Looks at the group once in each window.
void ExileAdversary::Direct(CheckedRun& run) {
  if (DirectsRepair(run)) return;
  if (!std::exchange(is_due_, false)) return run.Wait(AnyWorld::kForever);
  const AnyWorld& world = run.world();
  members_ = world.nodes().NewestMembers(world.up());
  if (!is_away_) return Leave(run);
  moved_for_ = HasMovedOn(members_) ? moved_for_ + 1 : 0;
  // The new members need a moment before they can do without the old ones.
  const bool is_time =
      changes_ ? moved_for_ > static_cast<int>(Draw(key_, 6) & 1) : world.steps() >= returns_at_;
  if (!is_time || shape().exact_events) return;
  // A crash now and not earlier: the node has the same old disk either way.
  CrashPoint crash;
  crash.node = exile_;
  crash.down = Microseconds(1);
  const bool may_restart = !exile_.is_client() && shape().budget.restarts &&
                           !shape().layout.is_declared() && Allows(FaultKind::kRestart);
  if (may_restart && Chance(Draw(key_, 4), kMillion / 3) && world.IsWithinFaultModel(crash)) {
    Count(FaultKind::kRestart);
    if (world.nodes().IsOnlyWiped(exile_)) crash.loss = DiskLoss::kEverything;
    run.Do(CrashNode{exile_, crash.loss, crash.down});
  }
  // If the members have changed, the old ones must be off before the exile can reach them.
  EndScript(key_, changes_ ? 0 : kMillion / 2, run);
}

void ExileAdversary::Leave(CheckedRun& run) {
  is_away_ = true;
  known_ = members_;
  if (shape().clients > 1 && Chance(Draw(key_, 1), kMillion / 5)) {
    exile_ = NodeId::Client(static_cast<std::uint16_t>(Below(Draw(key_, 2), shape().clients)));
  } else {
    const ReplicaSet among = known_.empty() ? ReplicaSet::First(shape().replicas) : known_;
    auto member = among.begin();
    for (auto i = Below(Draw(key_, 2), static_cast<std::uint64_t>(among.size())); i > 0; --i)
      ++member;
    exile_ = *member;
    known_.Remove(exile_);
  }
  FaultState faults = run.world().faults();
  CutOff(faults);
  Count(FaultKind::kPartition);
  run.Do(ChangeFaults{std::move(faults)});
}

// In half of the runs none of the members that the exile knows may be left, else one.
bool ExileAdversary::HasMovedOn(ReplicaSet members) const {
  const int left = (members & known_).size();
  return left < known_.size() && left <= static_cast<int>(Draw(key_, 3) & 1);
}

void ExileAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  if (!Allows(FaultKind::kLastingPause)) return;
  const auto switch_off = [&](ReplicaSet machines) {
    if (is_away_ && !exile_.is_client()) machines.Remove(exile_);
    for (const NodeId id : machines) faults.node(id.index()).paused = true;
    if (machines.empty()) return;
    if (healing.promises_progress(faults)) return Count(FaultKind::kLastingPause);
    for (const NodeId id : machines) faults.node(id.index()).paused = false;
  };
  if (changes_) switch_off(healing.up - members_);
  if (shape().budget.crashes < 1 || Chance(Draw(key_, 5), kMillion / 2)) return;
  // A member that the exile knows, if one is left; else a leader.
  ReplicaSet lost = members_ & known_ & healing.up;
  if (lost.size() != 1) {
    lost.Clear();
    for (const NodeId id : members_& healing.up) {
      if (healing.summaries[id.index()].leading && lost.empty()) lost.Add(id);
    }
  }
  switch_off(lost);
}

}  // namespace stampede
