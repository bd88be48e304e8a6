#include "stampede/sim/adversaries/wrapping_adversary.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

WrappingAdversary::WrappingAdversary(const WrappingAdversary& other)
    : SeededAdversary(other),
      inner_(other.decides_ ? static_cast<SeededAdversary*>(other.inner_->Clone().release())
                            : nullptr),
      decides_(other.decides_),
      shape_(other.shape_),
      off_(other.off_),
      of_inner_(other.of_inner_),
      repair_ends_(other.repair_ends_),
      repair_key_(other.repair_key_) {}

void WrappingAdversary::Reset(const SwarmShape& shape) {
  ResetCounts();
  of_inner_.fill(0);
  shape_ = shape;
  off_.reset();
  for (const FaultKind kind : shape.faults.off) off_.set(static_cast<std::size_t>(kind));
  decides_ = has_urgent_crash_ = watches_replicas_ = watches_steps_ = false;
  leaves_entropy_ = true;
  directs_from_ = kNever;
  repair_ends_.reset();
}

void WrappingAdversary::StartInner(std::uint64_t seed, const SwarmShape& shape) {
  inner_->Start(seed, shape);
  decides_ = true;
  leaves_entropy_ = inner_->leaves_entropy();
  watches_replicas_ |= inner_->watches_replicas();
  watches_steps_ |= inner_->watches_steps();
  NoteUrgency();
}

void WrappingAdversary::Dismiss() {
  if (!decides_) return;
  of_inner_ = inner_->counts();
  decides_ = has_urgent_crash_ = false;
  leaves_entropy_ = true;
}

const std::array<std::uint64_t, kFaultKindCount>& WrappingAdversary::counts() const {
  all_counts_ = decides_ ? inner_->counts() : of_inner_;
  for (std::size_t i = 0; i < kFaultKindCount; ++i)
    all_counts_[i] = off_[i] ? 0 : all_counts_[i] + SeededAdversary::counts()[i];
  return all_counts_;
}

void WrappingAdversary::EndScript(std::uint64_t key, std::uint32_t chance, CheckedRun& run) {
  const internal::NamedDraws draw(repair_key_ = SubKey(key, "repair"));
  if (!draw.Flip("faults", chance)) return run.EndFaults();
  const AnyWorld& world = run.world();
  repair_ends_ = world.now() + world.nodes().Timeout() * draw.Logarithmic("timeouts", 2, 15);
  FaultState none;
  none.Reset(world.slots());
  run.Do(ChangeFaults{std::move(none)});
}

bool WrappingAdversary::DirectsRepair(CheckedRun& run) {
  if (!repair_ends_.has_value()) return false;
  run.world().now() < *repair_ends_ ? run.Wait(*repair_ends_) : run.EndFaults();
  return true;
}

MessageFault WrappingAdversary::FaultDuringRepair(const MessageName& message) {
  const std::uint64_t draw = Draw(repair_key_, message.Packed());
  MessageFault fault;
  // Each type has its own rate, so that heartbeats may pass while a transfer is hit.
  if (!Chance(draw, kMillion / 2 >> Below(Draw(repair_key_, message.type), 4))) return fault;
  if (Allows(FaultKind::kDrop) && Chance(Mix(draw, 1), kMillion / 2)) {
    fault.drop = true;
    Count(FaultKind::kDrop);
  } else if (Allows(FaultKind::kDelay) && Allows(FaultKind::kReorder)) {
    // Healing does not end a delay, and liveness bounds allow for half a second.
    const auto timeout = std::clamp<std::int64_t>(shape_.timeout.microseconds(), 16, 125'000);
    fault.delay = Microseconds(LogBetween(Mix(draw, 2), timeout / 16, 2 * timeout));
    Count(FaultKind::kDelay);
  }
  return fault;
}

MessageFault WrappingAdversary::OnSend(const MessageName& message) {
  if (!decides_) return is_repairing() ? FaultDuringRepair(message) : MessageFault();
  MessageFault fault = inner_->OnSend(message);
  NoteUrgency();
  if (off_.none()) return fault;
  fault.drop &= Allows(FaultKind::kDrop);
  fault.hold &= Allows(FaultKind::kHold);
  if (!Allows(FaultKind::kDuplicate)) {
    fault.duplicate = false;
    fault.copy_delay = Duration();
  }
  return fault;
}

// Only the swarm has faults of nodes other than clock jumps, and it heeds the user's choice itself.
void WrappingAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  if (!decides_) return;
  inner_->OnWindow(start, faults);
  NoteUrgency();
  if (!Allows(FaultKind::kClockJump)) faults.ClearJumps();
}

// The swarm's restarts and its targeted crashes look alike, and it heeds each kind itself.
bool WrappingAdversary::Allows(const CrashPoint& crash) const {
  if (crash.node.is_client()) return Allows(FaultKind::kClientCrash);
  if (crash.down == Duration()) return Allows(FaultKind::kCrash);
  return Allows(FaultKind::kTargetedCrash) ||
         (Allows(FaultKind::kRestart) &&
          inner_->counts()[static_cast<std::size_t>(FaultKind::kTargetedCrash)] == 0);
}

bool WrappingAdversary::NextCrash(const WindowStart& start, CrashPoint& crash) {
  if (!decides_) return false;
  bool found = false;
  while (!found && inner_->NextCrash(start, crash)) found = Allows(crash);
  NoteUrgency();
  return found;
}

bool WrappingAdversary::CrashAtRoleChange(const ReleasePoint& point, std::uint64_t node_step,
                                          CrashPoint& crash) {
  if (!decides_) return false;
  const bool crashes = inner_->CrashAtRoleChange(point, node_step, crash);
  NoteUrgency();
  return crashes && Allows(crash);
}

bool WrappingAdversary::CrashInStep(const AnyWorld& world, CrashPoint& crash) {
  return decides_ && inner_->watches_steps() && inner_->CrashInStep(world, crash);
}

void WrappingAdversary::OnReplicaChange(NodeId node, const ReplicaSummary& before,
                                        const ReplicaSummary& after) {
  if (!decides_ || !inner_->watches_replicas()) return;
  inner_->OnReplicaChange(node, before, after);
  NoteUrgency();
}

void WrappingAdversary::OnRestart(NodeId node) {
  if (decides_) inner_->OnRestart(node);
}

bool WrappingAdversary::Releases(const MessageName& message, const ReleasePoint& point) {
  return !decides_ || inner_->Releases(message, point);
}

void WrappingAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  if (decides_) inner_->OnHeal(healing, faults);
  Dismiss();
}

std::uint64_t WrappingAdversary::Entropy(std::uint64_t input, std::uint64_t drawn) {
  if (!decides_) return drawn;
  const std::uint64_t bits = inner_->Entropy(input, drawn);
  NoteUrgency();
  return bits;
}

}  // namespace stampede
