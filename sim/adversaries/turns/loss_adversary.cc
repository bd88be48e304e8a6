#include "stampede/sim/adversaries/turns/loss_adversary.h"

#include <utility>

#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/faults/spare.h"

namespace stampede {
namespace {

// A correct leader that is cut off answers nobody, so each stage also ends by time.
constexpr std::int64_t kTimeoutsOfAStage = 6;

}  // namespace

void LossAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  key_ = SubKey(seed, "losses");
  directs_from_ = 0;
  stage_ = Stage::kNew;
  const internal::NamedDraws draw(key_);
  victim_ = NodeId::Replica(static_cast<std::uint16_t>(Below(draw.Bits("victim"), shape.replicas)));
  answers_left_ = draw.Logarithmic("warm", 1, 7);
  cut_.Clear();
  written_to_.Clear();
  slows_disks_ = false;
  lost_ = 0;
}

MessageFault LossAdversary::OnSend(const MessageName& message) {
  if (stage_ == Stage::kCut && message.from == victim_ && !message.to.is_client())
    written_to_.Add(message.to);
  return WrappingAdversary::OnSend(message);
}

void LossAdversary::OnWindow(const WindowStart& /*start*/, FaultState& faults) {
  if (is_repairing()) return;
  for (const NodeId peer : cut_) {
    faults.Cut(victim_.index(), peer.index());
    faults.Cut(peer.index(), victim_.index());
  }
  for (const NodeId peer : ReplicaSet::First(slows_disks_ ? shape().replicas : 0)) {
    if (peer != victim_)
      faults.node(peer.index()).disk_slow = Duration(shape().timeout.microseconds() / 4);
  }
}

void LossAdversary::Direct(CheckedRun& run) {
  if (DirectsRepair(run)) return;
  const AnyWorld& world = run.world();
  const Duration patience = world.nodes().Timeout() * kTimeoutsOfAStage;
  if (stage_ == Stage::kNew) {
    stage_ = Stage::kWarm;
    stage_ends_ = world.now() + patience;
  }
  const std::uint64_t answers = world.workload().answers();
  run.Wait(AnyWorld::kForever);
  if (run.ended() || world.healed() || stage_ == Stage::kLost) return;

  const std::uint64_t input = world.cause().packed_name;
  if (world.workload().answers() > answers && IsNameOfMessage(input)) {
    const MessageName reply = MessageName::Unpack(input);
    if (stage_ == Stage::kWarm && !reply.from.is_client()) victim_ = reply.from;
    const bool is_write = reply.from == victim_ && !world.workload().Reads(reply.to.index());
    if (stage_ == Stage::kWarm || is_write) --answers_left_;
  }
  if (answers_left_ > 0 && world.now() < stage_ends_) return;
  stage_ends_ = world.now() + patience;
  stage_ == Stage::kWarm ? CutOff(run) : Lose(run);
}

void LossAdversary::CutOff(CheckedRun& run) {
  stage_ = Stage::kCut;
  const internal::NamedDraws draw(key_);
  answers_left_ = draw.Logarithmic("writes", 1, 3);
  // A peer that acknowledges before its sync has then not synced when the victim answers.
  slows_disks_ = Allows(FaultKind::kSlowDisk) && Allows(FaultKind::kRestart) &&
                 shape().budget.restarts && shape().replicas > 1 &&
                 draw.Flip("slow disks", kMillion / 3);
  const bool is_alone = !slows_disks_ && draw.Flip("alone", kMillion / 2);
  for (const NodeId peer :
       ReplicaSet::First(Allows(FaultKind::kPartition) ? shape().replicas : 0)) {
    if (peer != victim_ && (is_alone || draw.At(peer.index()).Flip("cut", kMillion / 2)))
      cut_.Add(peer);
  }
  if (cut_.empty() && !slows_disks_) return;
  FaultState faults = run.world().faults();
  OnWindow({}, faults);
  if (!cut_.empty()) Count(FaultKind::kPartition);
  if (slows_disks_) Count(FaultKind::kSlowDisk);
  internal::Spare(shape().spared, /*are_lasting=*/false, faults);
  run.Do(ChangeFaults{std::move(faults)});
}

void LossAdversary::Lose(CheckedRun& run) {
  stage_ = Stage::kLost;
  const internal::NamedDraws draw(key_);
  const Duration moment = Microseconds(100);
  if (!Crash(run, victim_, Duration())) Crash(run, victim_, moment);
  // A quorum that is too small may be lost whole.
  for (const NodeId peer : written_to_ - cut_) {
    if (!slows_disks_ && draw.Flip("together", kMillion / 3 * 2)) Crash(run, peer, Duration());
  }
  // A hint for a replica that was cut off may be only in memory.
  for (const NodeId peer : written_to_) {
    if (slows_disks_ ? !cut_.Contains(peer)
                     : draw.Flip("restarts", kMillion / 2) &&
                           draw.At(peer.index()).Flip("too", kMillion / 4 * 3))
      Crash(run, peer, moment);
  }
  if (!shape().exact_events) EndScript(key_, kMillion / 3 * 2, run);
}

// Returns false if the user or the protocol rules the crash out.
bool LossAdversary::Crash(CheckedRun& run, NodeId node, Duration down) {
  const AnyWorld& world = run.world();
  const bool is_for_good = down == Duration();
  const FaultKind kind = is_for_good ? FaultKind::kCrash : FaultKind::kRestart;
  CrashPoint crash{.node = node, .down = down, .within_fault_model = true};
  if (!Allows(kind) || !world.IsUp(node) || !world.IsWithinFaultModel(crash) ||
      !(is_for_good ? shape().budget.crashes > lost_ : world.nodes().MayRestart(node)))
    return false;
  run.world().ChooseLossOfFiles(crash);
  Count(kind);
  lost_ += is_for_good ? 1 : 0;
  return run.Do(CrashNode{node, crash.loss, down});
}

}  // namespace stampede
