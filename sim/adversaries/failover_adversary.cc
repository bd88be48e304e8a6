#include "stampede/sim/adversaries/failover_adversary.h"

#include <algorithm>
#include <cstddef>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

void FailoverAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  watches_replicas_ = true;
  key_ = SubKey(seed, "failovers");
  const internal::NamedDraws draw(key_);
  peace_ =
      1 + static_cast<std::uint64_t>(draw.Logarithmic("peace", 4, 31) *
                                     shape.timeout.microseconds() / shape.window.microseconds());
  window_ = stirred_ = faults_until_ = directs_from_ = 0;
  is_due_ = has_crashed_ = false;
  if (!draw.Flip("faults first", kMillion / 2)) return;
  const bool quorums = draw.Flip("quorums", kMillion / 2) &&
                       !MissingFor(Strategy::kQuorums, shape.faults).has_value();
  SwarmShape first = shape;
  first.fault_events = faults_until_ =
      static_cast<std::uint64_t>(draw.Logarithmic("steps", 64, 511));
  // The bounds hold for a group that has all its members.
  first.budget.crashes = 0;
  SetInner(NewAdversary(quorums ? Strategy::kQuorums : Strategy::kSprints, roles_));
  StartInner(seed, first);
}

void FailoverAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  window_ = start.window;
  if (start.step >= faults_until_) Dismiss();
  if (has_inner()) stirred_ = window_;
  WrappingAdversary::OnWindow(start, faults);
  // A group that is never at peace heals after half of its steps.
  const bool over = window_ >= stirred_ + peace_ || start.step >= shape().fault_events / 2;
  is_due_ |= over && !shape().exact_events;
}

void FailoverAdversary::OnReplicaChange(NodeId node, const ReplicaSummary& before,
                                        const ReplicaSummary& after) {
  WrappingAdversary::OnReplicaChange(node, before, after);
  if (after.leading && !before.leading) stirred_ = window_;
}

void FailoverAdversary::Direct(CheckedRun& run) {
  if (!is_due_) return run.Wait(AnyWorld::kForever);
  // A protocol may promise nothing beside a replica that is paused or cut off, and survive a crash.
  const AnyWorld& world = run.world();
  if (world.nodes().facts().bounds_leaders && Allows(FaultKind::kCrash) &&
      Chance(Draw(key_, 3), kMillion / 3)) {
    CrashPoint crash;
    crash.node = world.slots().IdOf(ChooseVictim(world.roles()));
    has_crashed_ = world.IsUp(crash.node) && world.IsWithinFaultModel(crash) &&
                   run.Do(CrashNode{crash.node, crash.loss, crash.down});
    if (has_crashed_) Count(FaultKind::kCrash);
  }
  run.EndFaults();
}

// A protocol without leaders loses any replica.
std::size_t FailoverAdversary::ChooseVictim(std::span<const ReplicaSummary> summaries) const {
  std::size_t victim = Below(Draw(key_, 1), shape().replicas);
  for (std::size_t i = 0, first = victim; i < shape().replicas; ++i) {
    const std::size_t slot = (first + i) % shape().replicas;
    if (summaries[slot].leading) victim = slot;
  }
  return victim;
}

void FailoverAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  Dismiss();
  if (has_crashed_) return;
  const std::size_t victim = ChooseVictim(healing.summaries);
  const FaultKind kind =
      (Draw(key_, 2) & 1) != 0 ? FaultKind::kLastingPause : FaultKind::kLastingIsolation;
  if (!Allows(kind) || shape().budget.crashes < 1) return;
  faults.node(victim).paused = kind == FaultKind::kLastingPause;
  for (std::size_t other = 0; kind == FaultKind::kLastingIsolation && other < faults.nodes();
       ++other) {
    if (other == victim) continue;
    faults.Cut(victim, other);
    faults.Cut(other, victim);
  }
  healing.promises_progress(faults) ? Count(kind) : faults.Reset(healing.slots);
}

}  // namespace stampede
