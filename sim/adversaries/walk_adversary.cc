#include "stampede/sim/adversaries/walk_adversary.h"

#include <algorithm>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/lasting_faults.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

// How many marks, types of messages and changes of status the run has had.
std::size_t CountCovered(const Coverage& coverage) {
  std::size_t covered = 0;
  for (const auto* counts : {&coverage.marks, &coverage.received, &coverage.transitions}) {
    for (const std::uint64_t count : *counts) covered += count > 0 ? 1 : 0;
  }
  return covered;
}

}  // namespace

void WalkAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  watches_replicas_ = true;
  seed_ = seed;
  walk_.Clear();
  role_changed_ = false;
  stage_ = branches_ ? Stage::kBefore : Stage::kAtBranch;
  directs_from_ = 0;
  if (!branches_) return;
  const std::uint64_t family = FamilyOf(Strategy::kBranches, seed);
  const internal::NamedDraws draw(SubKey(family, "branch"));
  const auto most =
      static_cast<std::int64_t>(std::clamp<std::uint64_t>(shape.fault_events / 4, 2, 1024));
  directs_from_ = static_cast<std::uint64_t>(
      draw.Logarithmic("watch from", std::max<std::int64_t>(1, most / 32), most));
  last_step_ = directs_from_ + static_cast<std::uint64_t>(most);
  at_role_change_ = draw.Flip("at role change", kMillion / 3);
  if (draw.Flip("quiet", kMillion / 8)) {
    last_step_ = 2 * directs_from_;
    return;
  }
  const bool quorums = draw.Flip("quorums", kMillion / 3 * 2) &&
                       !MissingFor(Strategy::kQuorums, shape.faults).has_value();
  SwarmShape before = shape;
  before.fault_events = last_step_;
  SetInner(NewAdversary(quorums ? Strategy::kQuorums : Strategy::kSprints, roles_));
  StartInner(family, before);
}

const std::array<std::uint64_t, kFaultKindCount>& WalkAdversary::counts() const {
  with_walk_ = WrappingAdversary::counts();
  for (std::size_t i = 0; i < kFaultKindCount; ++i) with_walk_[i] += walk_.counts()[i];
  return with_walk_;
}

MessageFault WalkAdversary::OnSend(const MessageName& message) {
  return stage_ == Stage::kWalking ? walk_.OnSend(message) : WrappingAdversary::OnSend(message);
}

void WalkAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  stage_ == Stage::kWalking ? walk_.AddStalls(faults) : WrappingAdversary::OnWindow(start, faults);
}

void WalkAdversary::OnReplicaChange(NodeId node, const ReplicaSummary& before,
                                    const ReplicaSummary& after) {
  WrappingAdversary::OnReplicaChange(node, before, after);
  role_changed_ |= before.term != after.term || before.epoch != after.epoch ||
                   before.serving != after.serving || before.leading != after.leading;
}

bool WalkAdversary::Releases(const MessageName& message, const ReleasePoint& point) {
  return stage_ != Stage::kWalking && WrappingAdversary::Releases(message, point);
}

void WalkAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  Dismiss();
  stage_ = Stage::kBefore;
  if (const auto kind = DrawLastingFaults(seed_, shape(), healing, faults)) Count(*kind);
}

void WalkAdversary::Direct(CheckedRun& run) {
  if (stage_ == Stage::kBefore || stage_ == Stage::kWatching) return Watch(run);
  if (stage_ == Stage::kAtBranch) {
    stage_ = Stage::kWalking;
    walk_.Begin(SubKey(seed_, "walk"), shape(), run);
  }
  walk_.Act(shape(), run);
}

void WalkAdversary::Watch(CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  if (stage_ == Stage::kBefore) covered_ = CountCovered(world.coverage());
  stage_ = Stage::kWatching;
  role_changed_ = false;
  run.Wait(AnyWorld::kForever);
  if (world.healed()) return;
  const bool notable = at_role_change_ ? role_changed_ : CountCovered(world.coverage()) > covered_;
  if (!notable && world.steps() < last_step_) return;
  Dismiss();
  stage_ = Stage::kAtBranch;
}

}  // namespace stampede
