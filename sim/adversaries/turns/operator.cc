#include "stampede/sim/adversaries/turns/operator.h"

#include <vector>

#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

void Operator::Start(std::uint64_t seed, const SwarmShape& shape, Time now, Duration span) {
  *this = {};
  key_ = SubKey(seed, "operator");
  timeout_ = shape.timeout;
  span_ = span;
  replicas_ = shape.replicas;
  may_cut_ = shape.faults.Allows(FaultKind::kPartition) && shape.replicas > 1;
  may_restart_ = shape.faults.Allows(FaultKind::kRestart);
  next_driver_ = now;
  const internal::NamedDraws draw(key_);
  if (shape.faults.Allows(FaultKind::kAction) &&
      draw.Flip("acts", shape.faults.RateOf(FaultKind::kAction).value_or(kMillion / 4 * 3)))
    next_action_ = now + Duration(draw.Uniform("first", 0, span.microseconds() / 3 * 2));
}

std::optional<Operator::Choice> Operator::Choose(const CheckedRun& run, bool of_drivers,
                                                 std::uint64_t draw) {
  const AnyWorld& world = run.world();
  const Vocabulary& words = world.nodes().facts().vocabulary;
  std::vector<Choice> all;
  for (std::size_t place = 0; place < words.timers.size(); ++place) {
    const auto timer = static_cast<std::uint8_t>(place);
    if (of_drivers ? !words.IsDriver(timer) : !words.IsAction(timer)) continue;
    for (std::size_t slot = 0; slot < world.slots().nodes(); ++slot) {
      const NodeId node = world.slots().IdOf(slot);
      if (world.IsUp(node) && world.IsTimerSet(node, timer)) all.push_back({node, timer});
    }
  }
  return all.empty() ? std::nullopt : std::optional(all[Below(draw, all.size())]);
}

void Operator::Direct(CheckedRun& run, absl::FunctionRef<void(FaultKind)> count) {
  // Each start of an interpreter takes as long as hundreds of steps.
  constexpr std::uint64_t kMostTurns = 32;
  const Time now = run.world().now();
  const auto is_due = [&](std::optional<Time> at) {
    return at.has_value() && *at <= now && !run.ended();
  };
  if (is_due(next_driver_)) {
    const internal::NamedDraws draw(key_);
    const auto driver = Choose(run, /*of_drivers=*/true, draw.At(++drivers_).Bits("driver"));
    if (driver.has_value()) run.Do(FireTimer{driver->node, driver->timer});
    const std::int64_t longest =
        draw.Logarithmic("pause", timeout_.microseconds(), 8 * timeout_.microseconds());
    next_driver_ = now + Duration(draw.At(drivers_).Uniform("pause", 0, longest));
    if (drivers_ == kMostTurns) next_driver_.reset();
  }
  if (is_due(next_action_)) Act(run, count);
  if (crash_.has_value() && is_due(crash_->first)) Crash(run, count);
}

// An operator promotes a standby when the primary seems dead, and a node that compacts has many
// moments at which it must not crash. Faults that are drawn by themselves seldom meet either.
void Operator::Act(CheckedRun& run, absl::FunctionRef<void(FaultKind)> count) {
  constexpr std::uint64_t kMostTurns = 12;
  const Time now = run.world().now();
  const internal::NamedDraws draw = internal::NamedDraws(key_).At(actions_);
  if (!chosen_.has_value()) {
    cut_off_.reset();
    chosen_ = Choose(run, /*of_drivers=*/false, draw.Bits("action"));
    if (chosen_.has_value() && may_cut_ && draw.Flip("cut off", kMillion / 3)) {
      cut_off_ = chosen_->node;
      next_action_ = now + timeout_ * draw.Uniform("cut for", 1, 3);
      return count(FaultKind::kPartition);
    }
  }
  if (chosen_.has_value() && run.Do(FireTimer{chosen_->node, chosen_->timer})) {
    count(FaultKind::kAction);
    const auto other = static_cast<std::uint16_t>(Below(draw.Bits("victim"), replicas_));
    const Duration after(
        draw.Logarithmic("after", timeout_.microseconds() / 64, 2 * timeout_.microseconds()));
    if (may_restart_ && draw.Flip("crashes", kMillion / 2))
      crash_ = {now + after,
                draw.Flip("itself", kMillion / 2) ? chosen_->node : NodeId::Replica(other)};
  }
  chosen_.reset();
  next_action_ =
      now + Duration(draw.Logarithmic("pause", timeout_.microseconds(), span_.microseconds()));
  if (++actions_ < kMostTurns) return;
  next_action_.reset();
  cut_off_.reset();
}

void Operator::Crash(CheckedRun& run, absl::FunctionRef<void(FaultKind)> count) {
  AnyWorld& world = run.world();
  const NodeId node = std::exchange(crash_, std::nullopt)->second;
  const Duration down(internal::NamedDraws(key_).At(actions_).Logarithmic(
      "down", 100, 2 * timeout_.microseconds()));
  CrashPoint crash{.node = node, .down = down, .within_fault_model = true};
  if (!world.IsUp(node) || !world.nodes().MayRestart(node) || !world.IsWithinFaultModel(crash))
    return;
  world.ChooseLossOfFiles(crash);
  count(FaultKind::kRestart);
  run.Do(CrashNode{node, crash.loss, down});
}

void Operator::OnWindow(FaultState& faults) const {
  for (std::size_t peer = 0; cut_off_.has_value() && peer < replicas_; ++peer) {
    if (peer == cut_off_->index()) continue;
    faults.Cut(cut_off_->index(), peer);
    faults.Cut(peer, cut_off_->index());
  }
}

}  // namespace stampede
