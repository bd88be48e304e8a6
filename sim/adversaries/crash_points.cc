#include "stampede/sim/adversaries/crash_points.h"

#include <algorithm>

#include "stampede/core/contract/step_rules.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/adversaries/seeded_adversary.h"
#include "stampede/sim/adversaries/walks/walk_style.h"
#include "stampede/sim/engine/any_world.h"

namespace stampede::internal {
namespace {

// Timers are left out: a crash ends them anyway. A broadcast counts as one effect.
std::uint64_t ClassOfStep(const AnyWorld& world) {
  const std::uint64_t input = world.cause().packed_name;
  std::uint64_t hash = Mix(input >> 56, world.nodes().HashOfMarks());
  if (world.input() == InputKind::kExpire) hash = Mix(hash, TimerOfName(input));
  std::uint64_t last = 0;
  for (const Effect& effect : world.nodes().turn().effects()) {
    if (IsOfTimer(effect.kind)) continue;
    const std::uint64_t type = effect.kind == EffectKind::kSend ? effect.which : 0;
    const std::uint64_t pattern = 1 + (static_cast<std::uint64_t>(effect.kind) << 8 | type);
    if (pattern != std::exchange(last, pattern)) hash = Mix(hash, pattern);
  }
  return hash;
}

// Whether a crash could lose a write that a message has promised, or keep only some writes.
bool HasUnsyncedPromise(const AnyWorld& world) {
  bool is_dirty =
      world.disk(world.latest_node()).unsynced > 0 && !world.disk(world.latest_node()).syncing;
  for (const Effect& effect : world.nodes().turn().effects()) {
    if (effect.kind == EffectKind::kSync) return false;
    if (effect.kind == EffectKind::kSend && is_dirty) return true;
    is_dirty |= effect.kind == EffectKind::kWrite;
  }
  return false;
}

}  // namespace

const FaultBudget& BudgetOf(NodeId replica, const SwarmShape& shape) {
  return shape.layout.is_declared() ? shape.group_budgets[shape.layout.GroupOf(replica).number]
                                    : shape.budget;
}

bool CrashPoints::ArePossible(const SwarmShape& shape) {
  return shape.faults.Allows(FaultKind::kRestart) && shape.faults.Allows(FaultKind::kTargetedCrash);
}

void CrashPoints::Start(std::uint64_t key, int most) {
  const NamedDraws draw(key_ = key);
  left_ = most;
  of_classes_ = draw.Rate("classes", kMillion / 16, kMillion / 2);
  patience_ = static_cast<std::uint64_t>(draw.Logarithmic("patience", 1, 7));
  seen_.clear();
  again_.reset();
}

std::optional<CrashPoint> CrashPoints::In(const AnyWorld& world, const SwarmShape& shape) {
  const NodeId node = world.latest_node();
  const std::span<const Effect> effects = world.nodes().turn().effects();
  const auto acts = [](const Effect& effect) { return !IsOfTimer(effect.kind); };
  if (again_.has_value() && again_->node == node && world.StepsOf(node) >= again_->step) {
    CrashPoint crash = *std::exchange(again_, std::nullopt);
    crash.step = world.StepsOf(node);
    crash.effect = static_cast<std::uint32_t>(effects.size());
    if (world.IsWithinFaultModel(crash)) return crash;
  }
  if (left_ <= 0 || (again_.has_value() && again_->node == node) || node.is_client() ||
      !BudgetOf(node, shape).restarts || world.StepsOf(node) == 1 ||
      std::ranges::none_of(effects, acts)) {
    return std::nullopt;
  }
  const std::uint64_t step_class = ClassOfStep(world);
  const bool promises = HasUnsyncedPromise(world);
  const bool writes = std::ranges::count(effects, EffectKind::kWrite, &Effect::kind) > 0;
  if (!Chance(Draw(key_, step_class),
              promises || (shape.files && writes) ? kMillion / 2 + of_classes_ : of_classes_))
    return std::nullopt;
  auto seen = std::ranges::find(seen_, step_class, &std::pair<std::uint64_t, std::uint64_t>::first);
  if (seen == seen_.end()) seen = seen_.insert(seen, {step_class, 0});
  const NamedDraws draw(Draw(Draw(key_, step_class), ++seen->second));
  if (Below(draw.Bits("now"), patience_ + seen->second / 4) != 0) return std::nullopt;

  const auto all = static_cast<std::int64_t>(effects.size());
  const bool is_after = draw.Flip("after", promises ? kMillion / 4 * 3 : kMillion / 4);
  CrashPoint crash = {
      .node = node,
      .step = world.StepsOf(node),
      .effect = static_cast<std::uint32_t>(is_after ? all : draw.Uniform("gap", 1, all)),
      .loss = OneOf(draw.Bits("loss"), {DiskLoss::kUnsynced, DiskLoss::kUnsynced, DiskLoss::kTorn,
                                        promises ? DiskLoss::kUnsynced : DiskLoss::kNothing}),
      .down = Microseconds(1),
      .within_fault_model = true};
  if (!world.IsWithinFaultModel(crash)) return std::nullopt;
  --left_;
  // What a killed process wrote is readable, but not durable. If its recovery trusts that data, a
  // power failure before the next sync shows it.
  if (shape.files && writes && draw.Flip("twice", kMillion / 4 * 3)) {
    crash.effect = static_cast<std::uint32_t>(all);
    again_ = crash;
    again_->loss = DiskLoss::kUnsynced;
    again_->step += static_cast<std::uint64_t>(draw.Logarithmic("recovery", 4, 63));
    crash.loss = DiskLoss::kKilled;
  }
  return crash;
}

}  // namespace stampede::internal

namespace stampede {

// A cluster at rest may have stopped sending, so that a replica which restarts now never hears what
// it has forgotten.
std::optional<CrashPoint> SeededAdversary::RestartWhileIdle(AnyWorld& world) {
  const internal::NamedDraws draw =
      internal::NamedDraws(SubKey(world.settings().entropy_salt, "idle restart")).At(world.steps());
  const FaultChoice& faults = world.settings().faults;
  const std::uint32_t chance =
      std::min(kMillion / 3, faults.RateOf(FaultKind::kRestart).value_or(kMillion));
  if (!faults.Allows(FaultKind::kRestart) || !draw.Flip("on", chance)) return std::nullopt;
  const std::int64_t timeout = std::min(world.nodes().Timeout(), kMaxInterval).microseconds();
  const auto replica = static_cast<std::uint16_t>(Below(draw.Bits("node"), world.slots().replicas));
  CrashPoint crash{.node = NodeId::Replica(replica),
                   .down = Duration(draw.Logarithmic("down", timeout / 4 + 1, timeout * 8)),
                   .within_fault_model = true};
  if (!world.IsUp(crash.node) || !world.nodes().MayRestart(crash.node) ||
      !world.IsWithinFaultModel(crash))
    return std::nullopt;
  world.ChooseLossOfFiles(crash);
  Count(FaultKind::kRestart);
  return crash;
}

}  // namespace stampede
