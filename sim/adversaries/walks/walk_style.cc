#include "stampede/sim/adversaries/walks/walk_style.h"

#include <algorithm>
#include <string_view>

#include "stampede/sim/adversaries/crash_points.h"
#include "stampede/sim/adversaries/named_draws.h"

namespace stampede {
namespace {

// Most walks have at most one habit. Each takes steps of its own, so such a walk is longer.
void DrawHabits(const internal::NamedDraws& draw, const SwarmShape& shape, WalkStyle& style) {
  using internal::OneOf;
  const auto often = [&draw](std::string_view name) {
    return OneOf(draw.Bits(name), {kMillion, kMillion / 2, kMillion / 3});
  };
  const bool restarts = internal::CrashPoints::ArePossible(shape);
  style.duel = restarts && shape.clients > 0 && draw.Flip("duel", kMillion / 3);
  if (style.duel) style.steps = 64 * std::uint64_t{shape.replicas} + style.steps * 2;
  if (shape.faults.Allows(FaultKind::kDuplicate) && !shape.ordered &&
      draw.Flip("old answers", style.duel ? kMillion / 2 : kMillion / 6)) {
    style.old_answers = style.duel ? kMillion : often("old");
    style.old_from_outside = draw.Flip("from outside", kMillion / 2);
    style.duplicate = kMillion;
    style.revive = 0;
    style.steps *= style.duel ? 1 : OneOf(draw.Bits("longer"), {1u, 2u, 3u});
  }
  if (restarts && draw.Flip("flicker", kMillion / 8)) {
    style.flicker = often("flickers");
    style.flickering =
        draw.Bits("flickering") | (draw.Flip("all", kMillion / 4) ? ~std::uint64_t{0} : 0);
  }
  if (restarts && draw.Flip("crash points", kMillion / 4))
    style.crash_points = static_cast<int>(draw.Logarithmic("crashes", 1, 7));
  if (shape.clients > 0 && shape.faults.Allows(FaultKind::kDrop) &&
      draw.Flip("lost answers", kMillion / 6)) {
    style.lost_answers = often("lost");
    style.steps *= 2;
  }
}

// Rounds stay in lockstep only if the oldest message comes first, and none is late.
void DrawRace(const internal::NamedDraws& draw, const SwarmShape& shape, WalkStyle& style) {
  style.race = style.flows = true;
  style.duel = style.hasty = false;
  style.order = WalkStyle::Order::kOldest;
  style.split = style.late = style.stall = style.old_answers = style.duplicate = 0;
  style.steps = 128 * std::uint64_t{shape.replicas};
  const bool flickers =
      internal::CrashPoints::ArePossible(shape) && draw.Flip("race flickers", kMillion / 3 * 2);
  style.flicker = flickers ? kMillion : 0;
  style.flickering = ~std::uint64_t{0};
}

// Only late messages and restarts disturb a walk with sweeps, and no timer fires in it.
void DrawSweeps(const internal::NamedDraws& draw, const SwarmShape& shape, WalkStyle& style) {
  using Order = WalkStyle::Order;
  style.sweeps = style.flows = true;
  style.order = internal::OneOf(draw.Bits("order"), {Order::kOldest, Order::kAny, Order::kByLink});
  style.steps = 96 * std::uint64_t{shape.replicas};
  style.late = internal::OneOf(draw.Bits("late"), {2U, 3U, 4U}) * (kMillion / 16);
  style.split = style.stall = style.revive = style.lose = style.duplicate = 0;
  style.hasty = false;
  for (const Move move : {Move::kElect, Move::kLead, Move::kTimer})
    style.weights[static_cast<std::size_t>(move)] = 0;
}

// Last words and the bridge each need many events in the right order, which other habits would
// disturb. Only a protocol that bounds its clocks can have a lease, and so needs the bridge. Its
// share is large because slow nodes get few walks. Returns false if the walk has neither.
bool DrawLongHabit(const internal::NamedDraws& draw, const SwarmShape& shape, bool jumps,
                   WalkStyle& style) {
  const bool restarts = internal::CrashPoints::ArePossible(shape);
  const bool has_last_words = restarts && (shape.budget.restarts || shape.layout.is_declared()) &&
                              draw.Flip("last words", kMillion / 8);
  style.bridges = !has_last_words && shape.has_terms && !jumps && draw.Flip("bridge", kMillion / 2);
  if (!has_last_words && !style.bridges) return false;
  style.hasty = false;
  style.late = style.revive = style.stall = 0;
  style.steps = 64 * std::uint64_t{shape.replicas};
  if (has_last_words) {
    style.last_words = static_cast<int>(draw.Logarithmic("restarts", 2, 15));
    style.lose = 0;
    style.echoes = !shape.ordered && shape.faults.Allows(FaultKind::kDuplicate) &&
                   draw.Flip("echoes", kMillion / 2);
    if (style.echoes) style.duplicate = kMillion;
  } else if (restarts && draw.Flip("bridge flickers", kMillion / 3)) {
    style.flicker = kMillion / 2;  // a restart must not end a follower's support for the lease
    style.flickering = ~std::uint64_t{0};
  }
  return true;
}

}  // namespace

WalkStyle DrawWalkStyle(std::uint64_t key, const SwarmShape& shape, bool jumps) {
  // A protocol without leaders gathers a quorum for each round, so fewer of its walks have circles.
  const bool has_leaders = shape.has_terms;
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
  style.steps = static_cast<std::uint64_t>(draw.Logarithmic("steps", 16 * size, 64 * size - 1));
  style.longest_phase = draw.Logarithmic("phase", size, 16 * size - 1);
  style.split = chance("split", {0, 8, 12, 12, 16, 16, 16, 16});
  if (!has_leaders && draw.Flip("no circles", kMillion / 8)) style.split = 0;
  style.late = style.split == 0 ? chance("late", {3, 5, 7}) : chance("late", {0, 0, 0, 0, 1, 3});
  style.lose = allowed(FaultKind::kDrop) ? chance("lose", {0, 8, 14, 14}) : 0;
  style.revive = chance("revive", {0, 0, 0, 1, 4, 16});
  if (allowed(FaultKind::kDuplicate) && !shape.ordered)
    style.duplicate = chance("duplicate", {0, 0, 0, 2, 16});
  style.cut_short = chance("cut short", {3, 6, 10});
  if (allowed(FaultKind::kFullDisk)) style.stall = chance("stall", {0, 0, 0, 0, 1, 4});
  style.hasty = draw.Flip("hasty", kMillion / 8);
  const auto weigh = [&](Move move, std::initializer_list<std::uint32_t> weights) {
    const auto number = static_cast<std::size_t>(move);
    style.weights[number] = OneOf(Draw(key, number), weights);
  };
  weigh(Move::kElect, {2, 4, 8, 8});
  weigh(Move::kLead, {0, 1, 2});
  if (shape.clients > 0) weigh(Move::kAsk, {2, 4, 8});
  weigh(Move::kTimer, {0, 1, 1, 8});
  weigh(Move::kRevive, {1, 2, 4});
  if (allowed(FaultKind::kRestart) && allowed(FaultKind::kTargetedCrash)) {
    weigh(Move::kRestart, {shape.budget.wipes ? 4u : 0u, 1, 2, 6});
    style.most_restarts = static_cast<int>(draw.Logarithmic("most restarts", 1, 7));
  }
  if (DrawLongHabit(draw, shape, jumps, style)) return style;
  // A protocol that bounds its clocks probably reads under a lease.
  if (shape.clients > 1 && !has_leaders && draw.Flip("sweeps", kMillion / (jumps ? 16 : 3))) {
    DrawSweeps(draw, shape, style);
    return style;
  }
  if (draw.Flip("loose", kMillion / 16 * 5)) {
    style.has_phases = has_leaders && draw.Flip("phases", kMillion / 4 * 3);
    style.is_loose = true;
    style.scatter = chance("scatter", {0, 8, 16, 16, 16, 16, 16, 16});
    style.interrupt =
        style.scatter == 0 ? chance("interrupt", {1, 2, 3}) : chance("interrupt", {0, 0, 0, 1});
    style.overtaken = chance("overtaken", {0, 8, 16, 16});
    weigh(Move::kRevive, {0, 1, 1, 4});
    if (style.scatter == 0) style.order = Order::kAny;
    style.split = style.late = style.revive = 0;
    style.stall = 0;
    return style;
  }
  DrawHabits(internal::NamedDraws(draw.Bits("habits")), shape, style);
  if (!has_leaders && shape.clients > 1 && draw.Flip("race", kMillion / 12)) {
    DrawRace(draw, shape, style);
    return style;
  }
  style.flows = draw.Flip("flows", has_leaders ? kMillion / 16 : kMillion / 6);
  if (!style.flows) return style;
  style.order = OneOf(draw.Bits("order"), {Order::kAny, Order::kByMessage, Order::kByLink});
  style.split = 0;
  style.late = chance("late", {0, 0, 2});
  style.longest_phase = draw.Logarithmic("phase", size, 8 * size - 1);
  weigh(Move::kElect, {0, 1});
  weigh(Move::kTimer, {1, 2, 4});
  return style;
}

}  // namespace stampede
