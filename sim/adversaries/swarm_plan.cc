#include "stampede/sim/adversaries/swarm_plan.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/faults/decisions.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {
namespace {

using internal::NamedDraws;

// In half of the runs a kind of message fault strikes only some message types. Holding just one
// type of answer, for example, finds defects that faults on all types would hide.
std::uint64_t TargetedTypes(const NamedDraws& draw, std::uint8_t types) {
  if (draw.Flip("all types", kMillion / 2)) return ~std::uint64_t{0};
  std::uint64_t mask = 0;
  for (std::uint8_t type = 0; type < types; ++type) {
    if (draw.Flip("type " + std::to_string(type), kMillion / 3)) mask |= std::uint64_t{1} << type;
  }
  return mask;
}

void DrawMessageRates(const NamedDraws& draw, const SwarmShape& shape, SwarmPlan& plan) {
  plan.message_rates.assign(shape.message_types, {});
  for (std::size_t i = 0; i < kMessageFaults.size(); ++i) {
    const FaultKind kind = kMessageFaults[i];
    if (!plan.IsOn(kind)) continue;
    const NamedDraws of_kind = draw.Of(kind);
    const auto chosen = shape.faults.RateOf(kind);
    const std::uint64_t types =
        chosen ? ~std::uint64_t{0} : TargetedTypes(of_kind, shape.message_types);
    const bool all = types == ~std::uint64_t{0};
    const std::uint32_t rate =
        chosen.value_or(of_kind.Rate("rate", 2'000, all ? 150'000 : 400'000));
    for (std::uint8_t type = 0; type < shape.message_types; ++type) {
      if ((types >> type & 1) == 0) continue;
      plan.message_rates[type].per_million[i] = rate;
      plan.message_rates[type].total += rate;
    }
  }
}

// If the rates exceed 1 in total, scales the drawn rates down to fit beside the user's rates.
void FitMessageRates(const FaultChoice& choice, SwarmPlan& plan) {
  for (SwarmPlan::Rates& rates : plan.message_rates) {
    std::uint64_t chosen = 0;
    for (std::size_t i = 0; i < kMessageFaults.size(); ++i) {
      if (choice.RateOf(kMessageFaults[i]).has_value()) chosen += rates.per_million[i];
    }
    if (chosen == 0 || rates.total <= kMillion) continue;
    const std::uint64_t left = kMillion - chosen;
    const std::uint64_t drawn = rates.total - chosen;
    rates.total = static_cast<std::uint32_t>(chosen);
    for (std::size_t i = 0; i < kMessageFaults.size(); ++i) {
      if (choice.RateOf(kMessageFaults[i]).has_value()) continue;
      rates.per_million[i] = static_cast<std::uint32_t>(rates.per_million[i] * left / drawn);
      rates.total += rates.per_million[i];
    }
  }
}

// Draws which kinds are on. Every run has some kind of cut if one is allowed, because cuts test a
// protocol most.
void DrawKinds(const NamedDraws& draw, const SwarmShape& shape, SwarmPlan& plan) {
  const FaultChoice& choice = shape.faults;
  for (std::size_t i = 0; i < kFaultKindCount; ++i) {
    const auto kind = static_cast<FaultKind>(i);
    plan.on[i] = draw.Of(kind).Flip("on", kMillion / 2) && choice.Allows(kind);
  }
  auto style = static_cast<std::size_t>(
      draw.Uniform("partition style", 0, static_cast<int>(kCuts.size()) - 1));
  for (std::size_t tried = 0; tried < kCuts.size() && !choice.Allows(kCuts[style]); ++tried) {
    style = (style + 1) % kCuts.size();
  }
  if (choice.Allows(kCuts[style])) plan.on[static_cast<std::size_t>(kCuts[style])] = true;
  for (const auto& [kind, per_million] : choice.rates) {
    plan.on[static_cast<std::size_t>(kind)] = per_million > 0;
  }
  for (const FaultKind kind : {FaultKind::kReadErrors, FaultKind::kShortWrites}) {
    if (!shape.files) plan.on[static_cast<std::size_t>(kind)] = false;
  }
  if (!shape.wall_clocks) plan.on[static_cast<std::size_t>(FaultKind::kClockSetBack)] = false;
  if (!shape.syncs_fail) plan.on[static_cast<std::size_t>(FaultKind::kSyncErrors)] = false;
  for (const FaultKind kind : kSocketFaults) {
    if (!shape.sockets) plan.on[static_cast<std::size_t>(kind)] = false;
  }
  if (shape.ordered) {
    for (const FaultKind kind : {FaultKind::kDuplicate, FaultKind::kReorder}) {
      plan.on[static_cast<std::size_t>(kind)] = false;
    }
  }
  for (std::size_t i = 0; i < kCuts.size(); ++i) {
    plan.cut_rates[i] = choice.RateOf(kCuts[i]).value_or(0);
    plan.chosen_cuts = plan.chosen_cuts || plan.cut_rates[i] > 0;
    plan.drawn_cuts[i] = plan.IsOn(kCuts[i]) && plan.cut_rates[i] == 0;
  }
}

// The bound on the amount of a clock fault; nothing for other kinds.
std::optional<std::int64_t> BoundOf(FaultKind kind, const ClockBounds& clocks) {
  switch (kind) {
    case FaultKind::kClockDrift: return clocks.drift_per_million;
    case FaultKind::kClockSetBack:
    case FaultKind::kClockJump: return clocks.jump.microseconds();
    default: return std::nullopt;
  }
}

// Picks a lasting kind by the user's rates, or else, in half of the runs, among those that are on.
std::optional<FaultKind> DrawLasting(const NamedDraws& draw, const FaultChoice& choice,
                                     const ClockBounds& clocks, const SwarmPlan& plan) {
  auto pick = draw.Uniform("lasting rate", 0, kMillion - 1);
  std::vector<FaultKind> on;
  on.reserve(std::size(kLastingFaults));
  for (const FaultKind kind : kLastingFaults) {
    if (!plan.IsOn(kind)) continue;
    if (kind == FaultKind::kLastingDrift && clocks.drift_per_million == 0) continue;
    const auto rate = choice.RateOf(kind);
    if (!rate.has_value()) {
      on.push_back(kind);
    } else if ((pick -= *rate) < 0) {
      return kind;
    }
  }
  if (pick < choice.RateOf(FaultKind::kLastingLoss).value_or(0)) return FaultKind::kLastingLoss;
  if (on.empty() || !draw.Flip("lasting", kMillion / 2)) return std::nullopt;
  return on[static_cast<std::size_t>(
      draw.Uniform("lasting kind", 0, static_cast<std::int64_t>(on.size()) - 1))];
}

// Each kind of disk loss is on in half of the runs.
void DrawDiskLosses(const NamedDraws& draw, const SwarmShape& shape, SwarmPlan& plan) {
  const auto rate = [&draw](std::string_view loss) {
    return draw.Flip(loss, kMillion / 2) ? draw.Rate(std::string(loss) + " rate", 20'000, 500'000)
                                         : 0;
  };
  plan.torn_chance = rate("torn disk");
  if (shape.budget.wipes || shape.beyond_fault_model) plan.wipe_chance = rate("wiped disk");
  if (!shape.beyond_fault_model) return;
  plan.stale_chance = rate("stale disk");
  plan.corrupted_chance = rate("corrupted disk");
}

}  // namespace

SwarmPlan DrawSwarmPlan(std::uint64_t seed, const SwarmShape& shape) {
  const NamedDraws draw(SubKey(seed, "swarm plan"));
  SwarmPlan plan;
  const FaultChoice& choice = shape.faults;
  const ClockBounds clocks = Narrower(choice.clocks, shape.budget.clocks);
  DrawKinds(draw, shape, plan);
  for (const FaultKind kind :
       {FaultKind::kClockDrift, FaultKind::kClockJump, FaultKind::kClockSetBack}) {
    if (BoundOf(kind, clocks) == 0) plan.on[static_cast<std::size_t>(kind)] = false;
  }
  DrawMessageRates(draw, shape, plan);
  FitMessageRates(choice, plan);
  const auto span = [](std::int64_t microseconds) { return Microseconds(microseconds); };
  plan.delay_max = span(draw.Of(FaultKind::kDelay).Logarithmic("max", 2'000, 500'000));
  plan.reorder_max = span(draw.Of(FaultKind::kReorder).Logarithmic("max", 300, 5'000));
  const NamedDraws hold = draw.Of(FaultKind::kHold);
  plan.release_at_window = hold.Rate("release at window", 5'000, 300'000);
  plan.release_at_role_change = hold.Rate("release at role change", 20'000, 900'000);

  plan.era_windows = static_cast<std::uint32_t>(draw.Logarithmic("era", 2, 16));
  const bool cuts =
      std::find(plan.drawn_cuts.begin(), plan.drawn_cuts.end(), true) != plan.drawn_cuts.end();
  if (cuts) plan.partition_chance = draw.Rate("partition", 300'000, 900'000);
  plan.node_era_windows = static_cast<std::uint32_t>(draw.Logarithmic("node era", 1, 32));
  plan.node_faults.reserve(std::size(kSwarmFaults));
  for (const SwarmFault& fault : kSwarmFaults) {
    const NamedDraws of_kind = draw.Of(fault.kind);
    SwarmPlan::NodeFault& drawn = plan.node_faults.emplace_back();
    drawn.chance = choice.RateOf(fault.kind)
                       .value_or(of_kind.Rate("chance", fault.chance_low, fault.chance_high));
    const std::optional<std::int64_t> bound = BoundOf(fault.kind, clocks);
    const std::int64_t highest = std::max(fault.max_high, bound.value_or(0));
    if (fault.max_low > 0) drawn.max = of_kind.Logarithmic("max", fault.max_low, highest);
    if (bound.has_value()) drawn.max = std::min(drawn.max, *bound);
    if (fault.kind == FaultKind::kClockJump) plan.jump_max = span(drawn.max);
  }

  const NamedDraws crash = draw.Of(FaultKind::kCrash);
  if (plan.IsOn(FaultKind::kCrash) && shape.budget.crashes > 0) {
    plan.crashes = static_cast<std::uint16_t>(crash.Uniform("crashes", 1, shape.budget.crashes));
    if (const auto rate = choice.RateOf(FaultKind::kCrash)) {
      plan.crashes = 0;
      for (std::uint16_t i = 0; i < shape.budget.crashes; ++i) {
        if (crash.Flip("crash " + std::to_string(i), *rate)) ++plan.crashes;
      }
    }
  }
  plan.crash_windows = static_cast<std::uint32_t>(crash.Logarithmic("windows", 8, 256));
  const NamedDraws restart = draw.Of(FaultKind::kRestart);
  if (shape.budget.restarts) {
    plan.restart_chance =
        choice.RateOf(FaultKind::kRestart).value_or(restart.Rate("chance", 10'000, 200'000));
  }
  plan.restart_max = span(restart.Logarithmic("max", 1'000, 200'000));
  if (shape.budget.restarts && plan.IsOn(FaultKind::kTargetedCrash)) {
    const NamedDraws target = draw.Of(FaultKind::kTargetedCrash);
    plan.target_chance = target.Rate("chance", 20'000, 400'000);
    plan.target_at_role_change = target.Rate("at role change", 5'000, 500'000);
    plan.target_types = TargetedTypes(target, shape.message_types);
    plan.target_by_link = target.Flip("by link", kMillion / 2);
    plan.target_hold = target.Rate("hold", plan.target_by_link ? 500'000 : 200'000, 1'000'000);
    plan.target_isolate = target.Rate("isolate", 50'000, 1'000'000);
    plan.target_clock_jump = target.Rate("clock jump", 20'000, 1'000'000);
    plan.target_marked = target.Rate("marked", 100'000, 1'000'000);
    if (const auto rate = choice.RateOf(FaultKind::kTargetedCrash)) {
      plan.target_chance = *rate;
      plan.target_at_role_change = *rate;
    }
    if (!choice.Allows(FaultKind::kHold)) plan.target_hold = plan.target_isolate = 0;
    if (!choice.Allows(FaultKind::kClockJump) || clocks.jump == Duration()) {
      plan.target_clock_jump = 0;
    }
  }
  if (shape.budget.restarts) DrawDiskLosses(draw, shape, plan);
  if (shape.budget.client_crashes) {
    const NamedDraws client = draw.Of(FaultKind::kClientCrash);
    plan.client_crash_chance =
        choice.RateOf(FaultKind::kClientCrash).value_or(client.Rate("chance", 5'000, 200'000));
    plan.client_down_max = span(client.Logarithmic("max", 1'000, 200'000));
  }
  plan.lasting = DrawLasting(draw, choice, clocks, plan);
  return plan;
}

int SwarmShape::Quorum(int nodes) const {
  if (budget.byzantine == 0) return nodes / 2 + 1;
  return std::max(1, nodes - static_cast<int>(twins.size()) - budget.crashes);
}

ReplicaSet SwarmShape::WithTwinsOf(ReplicaSet nodes) const {
  for (std::size_t i = 0; i < twins.size(); ++i) {
    const NodeId twin = NodeId::Replica(static_cast<std::uint16_t>(replicas - twins.size() + i));
    if (nodes.Contains(twin)) nodes.Add(twins[i]);
    if (nodes.Contains(twins[i])) nodes.Add(twin);
  }
  return nodes;
}

}  // namespace stampede
