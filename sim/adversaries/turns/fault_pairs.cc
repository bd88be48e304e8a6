#include "stampede/sim/adversaries/turns/fault_pairs.h"

#include <algorithm>

#include "stampede/core/process/fault_hits.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

// All chances are per million.
struct PairRow {
  FaultKind kind;
  std::uint32_t of_runs;    // that inject it here
  std::uint32_t of_crash;   // after a hit
  std::uint32_t after_end;  // that the crash waits until the fault is over
  DiskLoss loss;
};

// A half-written record does harm once others follow it, and half a message only while it is half.
constexpr PairRow kPairRows[] = {
    {FaultKind::kSyncErrors, 333'000, 875'000, 500'000, DiskLoss::kUnsynced},
    {FaultKind::kFullDisk, 333'000, 750'000, 750'000, DiskLoss::kUnsynced},
    {FaultKind::kFullBuffers, 250'000, 750'000, 0, DiskLoss::kKilled},
    {FaultKind::kShortWrites, 0, 250'000, 500'000, DiskLoss::kUnsynced},
    {FaultKind::kReadErrors, 0, 125'000, 500'000, DiskLoss::kUnsynced},
    {FaultKind::kHungDisk, 0, 750'000, 0, DiskLoss::kUnsynced},
    {FaultKind::kResets, 0, 60'000, 500'000, DiskLoss::kKilled},
    {FaultKind::kLostReplies, 0, 60'000, 500'000, DiskLoss::kKilled},
    {FaultKind::kStop, 0, 60'000, kMillion, DiskLoss::kKilled}};

bool IsOnLatestNode(FaultKind kind, const AnyWorld& world) {
  return world.faults().node(world.slots().SlotOf(world.latest_node())).*
         internal::RowOf(kind).field.flag;
}

}  // namespace

FaultPairs::FaultPairs(std::uint64_t seed, const SwarmShape& shape, const AnyWorld& world,
                       Duration span)
    : key_(SubKey(seed, "fault pairs")), shape_(shape), span_(span) {
  for (const PairRow& row : kPairRows) {
    TakeHits(row.kind, world);  // of earlier runs
    if (shape.faults.RateOf(row.kind) == 0U ||
        !internal::NamedDraws(key_).Of(row.kind).Flip("on", row.of_runs))
      continue;
    for (const NodeId node : ReplicaSet::First(shape.replicas)) {
      if (MayInject(shape, row.kind, node)) candidates_.emplace_back(row.kind, node);
    }
  }
  PlanFirst(world.now());
}

void FaultPairs::PlanFirst(Time after) {
  constexpr std::uint64_t kMaxFirsts = 8;
  first_.reset();
  if (candidates_.empty() || firsts_++ >= kMaxFirsts) return;
  const internal::NamedDraws draw = internal::NamedDraws(key_).At(firsts_);
  const auto [kind, node] = candidates_[Below(draw.Bits("fault"), candidates_.size())];
  const Time from = after + Duration(draw.Uniform("pause", 0, span_.microseconds() / 8));
  first_ = {kind, node, from};
}

void FaultPairs::Direct(CheckedRun& run, Counter count) {
  const AnyWorld& world = run.world();
  if (!first_.has_value() || world.now() < first_->changes_at) return;
  const bool begins = !first_->has_begun;
  // It would keep the node from the reply at which it is to crash.
  if (begins && second_.has_value() && second_->crash.node == first_->node) return;
  first_->has_begun = true;
  first_->changes_at = world.now() + shape_.timeout * 2;
  FaultState faults = world.faults();
  faults.ClearJumps();
  faults.node(first_->node.index()).*internal::RowOf(first_->kind).field.flag = begins;
  if (begins) {
    count(first_->kind);
  } else {
    PlanFirst(world.now());
  }
  run.Do(ChangeFaults{std::move(faults)});
}

void FaultPairs::OnWindow(FaultState& faults) const {
  if (first_.has_value() && first_->has_begun)
    faults.node(first_->node.index()).*internal::RowOf(first_->kind).field.flag = true;
}

// Whether the fault has hit a call since the previous step. The World itself blocks syncs.
bool FaultPairs::TakeHits(FaultKind kind, const AnyWorld& world) {
  if (kind == FaultKind::kHungDisk) return world.disk(world.latest_node()).syncing;
  const std::uint64_t hits = internal::CountHitsInSteps(internal::RowOf(kind).field.hit);
  return std::exchange(hits_[static_cast<std::size_t>(kind)], hits) != hits;
}

bool FaultPairs::OnStep(const AnyWorld& world, CrashPoint& crash, Counter count) {
  constexpr int kMaxCrashes = 6;  // starts are expensive
  const NodeId node = world.latest_node();
  const std::int64_t timeout = shape_.timeout.microseconds();
  for (const PairRow& row : kPairRows) {
    const bool has_hit = TakeHits(row.kind, world);
    if (!IsOnLatestNode(row.kind, world)) {
      have_hit_.erase({row.kind, node});
      continue;
    }
    if (!has_hit || !have_hit_.emplace(row.kind, node).second) continue;
    const auto draw = internal::NamedDraws(key_).Of(row.kind).At(world.cause().packed_name);
    if (first_.has_value() && first_->has_begun && first_->kind == row.kind && first_->node == node)
      first_->changes_at =
          world.now() + Duration(draw.Flip("once", kMillion / 3 * 2)
                                     ? 0
                                     : draw.Logarithmic("length", timeout / 32 + 1, timeout));
    if (second_.has_value() || crashes_ == kMaxCrashes ||
        !MayInject(shape_, FaultKind::kRestart, node) || !draw.Flip("crash", row.of_crash))
      continue;
    second_ = {
        .after = row.kind,
        .crash = {.node = node,
                  .loss = row.loss,
                  .down = Duration(draw.Logarithmic("down", timeout / 8 + 1, timeout)),
                  .within_fault_model = true},
        .awaits_end = draw.Flip("after the end", row.after_end),
        // Heartbeats and replication would come before the reply that promises durability.
        .counts_only_clients = row.loss != DiskLoss::kKilled && shape_.clients > 0 &&
                               draw.Flip("clients", kMillion / 2),
        .replies_to_skip = draw.Flip("next", kMillion / 3 * 2) ? 0 : draw.Logarithmic("skip", 1, 7),
        .patience = shape_.timeout * draw.Logarithmic("patience", 1, 7),
        .since = world.now()};
  }
  if (!IsSecondDue(world)) return false;
  crash = std::exchange(second_, std::nullopt)->crash;
  crash.step = world.StepsOf(node);
  crash.effect = static_cast<std::uint32_t>(world.nodes().turn().effects().size());
  ++crashes_;
  count(FaultKind::kRestart);
  return true;
}

bool FaultPairs::IsSecondDue(const AnyWorld& world) {
  if (!second_.has_value() || second_->crash.node != world.latest_node() ||
      !world.IsUp(world.latest_node()))
    return false;
  second_->awaits_end &= IsOnLatestNode(second_->after, world);
  if (second_->awaits_end) {
    second_->since = world.now();
    return false;
  }
  const bool replies =
      std::ranges::any_of(world.nodes().turn().effects(), [&](const Effect& effect) {
        if (effect.kind != EffectKind::kSend ||
            (second_->counts_only_clients && !effect.to.is_client()))
          return false;
        const std::string_view type = world.nodes().facts().vocabulary.messages[effect.which];
        return type == "Data" || type == "Close" || type == "Datagram";
      });
  return (replies && second_->replies_to_skip-- == 0) ||
         world.now() >= second_->since + second_->patience;
}

}  // namespace stampede
