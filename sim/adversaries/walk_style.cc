#include "stampede/sim/adversaries/walk_style.h"

#include <algorithm>
#include <string_view>

#include "stampede/sim/adversaries/named_draws.h"

namespace stampede {

WalkStyle DrawWalkStyle(std::uint64_t key, const SwarmShape& shape) {
  using internal::OneOf;
  using Order = WalkStyle::Order;
  const internal::NamedDraws draw(key);
  // One of some fractions of 16.
  const auto chance = [&draw](std::string_view name, std::initializer_list<std::uint32_t> parts) {
    return OneOf(draw.Bits(name), parts) * (kMillion / 16);
  };
  const auto allowed = [&shape](FaultKind kind) { return shape.faults.Allows(kind); };
  const std::int64_t size = std::max<std::int64_t>(3, shape.replicas);
  WalkStyle style;
  style.order = OneOf(draw.Bits("order"), {Order::kOldest, Order::kOldest, Order::kNewest,
                                           Order::kAny, Order::kByMessage, Order::kByLink});
  style.steps = static_cast<std::uint64_t>(draw.Logarithmic("steps", 24 * size, 96 * size - 1));
  style.longest_phase = draw.Logarithmic("phase", size, 16 * size - 1);
  style.split = chance("split", {0, 8, 12, 16, 16});
  style.late = style.split == 0 ? chance("late", {2, 4, 6}) : chance("late", {0, 0, 0, 1, 4});
  style.lose = allowed(FaultKind::kDrop) ? chance("lose", {0, 0, 8, 14}) : 0;
  style.revive = chance("revive", {1, 4, 8, 16});
  if (allowed(FaultKind::kDuplicate) && !shape.ordered)
    style.duplicate = chance("duplicate", {0, 0, 1, 6});
  style.cut_short = chance("cut short", {4, 8, 12});
  if (allowed(FaultKind::kFullDisk)) style.stall = chance("stall", {0, 0, 0, 0, 1, 4});
  style.hasty = draw.Flip("hasty", kMillion / 8);
  const auto weigh = [&](Move move, std::initializer_list<std::uint32_t> weights) {
    const auto number = static_cast<std::size_t>(move);
    style.weights[number] = OneOf(Draw(key, number), weights);
  };
  weigh(Move::kElect, {0, 4, 8, 8});
  weigh(Move::kLead, {0, 1, 2, 4});
  if (shape.clients > 0) weigh(Move::kAsk, {2, 4, 8});
  weigh(Move::kTimer, {0, 1, 1, 8});
  if (allowed(FaultKind::kRestart) && allowed(FaultKind::kTargetedCrash))
    weigh(Move::kRestart, {0, 0, 1, 4});
  weigh(Move::kRevive, {1, 2, 4});
  style.most_restarts = static_cast<int>(draw.Logarithmic("most restarts", 1, 7));
  return style;
}

}  // namespace stampede
