#include "stampede/sim/adversaries/strategy.h"

#include <algorithm>
#include <initializer_list>
#include <numeric>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/failover_adversary.h"
#include "stampede/sim/adversaries/fault_plan.h"
#include "stampede/sim/adversaries/groups_adversary.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/adversaries/planned_adversary.h"
#include "stampede/sim/adversaries/priority_adversary.h"
#include "stampede/sim/adversaries/quorum_adversary.h"
#include "stampede/sim/adversaries/swarm_adversary.h"
#include "stampede/sim/adversaries/twisted_adversary.h"
#include "stampede/sim/adversaries/walk_adversary.h"

namespace stampede {
namespace {

// Runs differ much in length: docs/hunting.md has the shares of the time.
constexpr std::array<std::uint32_t, kStrategyCount> kShares = {
    30'000, 20'000, 40'000, 80'000, 180'000, 30'000, 300'000, 300'000, 20'000};
static_assert(std::accumulate(kShares.begin(), kShares.end(), 0u) == kMillion);

// The top 16 bits of a seed that names a strategy are kFirstTag plus the strategy's number.
constexpr std::uint64_t kFirstTag = 0x57A0;
constexpr int kTagShift = 48;

}  // namespace

std::uint32_t ShareOf(Strategy strategy) {
  return kShares[static_cast<std::size_t>(strategy)];
}

std::uint64_t PortfolioSeed(std::uint64_t plain) {
  std::uint64_t pick = Below(SubKey(plain, "strategy"), kMillion);
  std::size_t strategy = 0;
  while (pick >= kShares[strategy]) pick -= kShares[strategy++];
  return SeedNaming(static_cast<Strategy>(strategy), plain);
}

std::uint64_t SeedNaming(Strategy strategy, std::uint64_t plain) {
  if (strategy == Strategy::kSwarm) return plain;
  const std::uint64_t tag = kFirstTag + static_cast<std::uint64_t>(strategy);
  return tag << kTagShift | (plain & ((std::uint64_t{1} << kTagShift) - 1));
}

Strategy StrategyOf(std::uint64_t seed, std::optional<Strategy> chosen) {
  if (chosen.has_value()) return *chosen;
  const std::uint64_t number = (seed >> kTagShift) - kFirstTag;
  return number < kStrategyCount ? static_cast<Strategy>(number) : Strategy::kSwarm;
}

std::optional<FaultKind> MissingFor(Strategy strategy, const FaultChoice& faults) {
  const auto first_off = [&](std::initializer_list<FaultKind> needed) -> std::optional<FaultKind> {
    for (const FaultKind kind : needed) {
      if (!faults.Allows(kind)) return kind;
    }
    return std::nullopt;
  };
  switch (strategy) {
    case Strategy::kSwarm:
    case Strategy::kSprints:
    case Strategy::kFailovers: return std::nullopt;
    case Strategy::kExceptions:
    case Strategy::kQuorums: return first_off({FaultKind::kPartition, FaultKind::kDrop});
    case Strategy::kPlaces: return first_off({FaultKind::kRestart, FaultKind::kTargetedCrash});
    case Strategy::kPriorities: return first_off({FaultKind::kDelay, FaultKind::kReorder});
    case Strategy::kWalks:
    case Strategy::kBranches:
      return first_off({FaultKind::kHold, FaultKind::kDelay, FaultKind::kReorder});
  }
  return std::nullopt;
}

RunShape DrawRunShape(Strategy strategy, std::uint64_t seed, std::uint64_t most) {
  if (strategy == Strategy::kSwarm || most < 32) return {most};
  const internal::NamedDraws draw(SubKey(FamilyOf(strategy, seed), "run shape"));
  const auto shortest = static_cast<std::int64_t>(most / 16);
  const bool timeless = IsTimeless(strategy);
  RunShape shape;
  shape.fault_events =
      static_cast<std::uint64_t>(draw.Logarithmic("events", shortest, 8 * shortest - 1));
  shape.think_max = Microseconds(draw.Logarithmic("think", 4'000, 255'999));
  shape.fewest_replicas = draw.Flip("fewest replicas", timeless ? kMillion / 4 * 3 : kMillion / 2);
  shape.most_clients = draw.Flip("most clients", kMillion / 2);
  shape.drawn_mix = draw.Flip("drawn mix", kMillion / 2);
  shape.two_kinds = draw.Flip("two kinds", kMillion / 2);
  shape.ordered = draw.Flip("ordered", kMillion / 8);
  // Damage shows within a few rounds of messages. Liveness takes many timeouts to judge.
  if (draw.Flip("brief", timeless ? kMillion / 16 * 15 : kMillion / 2))
    shape.calm_events = static_cast<std::uint64_t>(draw.Logarithmic("calm", 32, 127));
  // The adversaries of these heal a run when they are done.
  if (timeless || strategy == Strategy::kFailovers) shape.fault_events = most;
  if (strategy == Strategy::kWalks) shape.few_clients = true;
  if (strategy == Strategy::kFailovers) {
    shape.fault_events = 4 * most;
    shape.calm_events = 0;
  }
  return shape;
}

std::unique_ptr<SeededAdversary> NewAdversary(Strategy strategy) {
  switch (strategy) {
    case Strategy::kSwarm:
    case Strategy::kSprints: break;
    case Strategy::kExceptions: return std::make_unique<PlannedAdversary>(DrawExceptions);
    case Strategy::kPlaces: return std::make_unique<PlannedAdversary>(DrawPlaces);
    case Strategy::kQuorums: return std::make_unique<QuorumAdversary>();
    case Strategy::kPriorities: return std::make_unique<PriorityAdversary>();
    case Strategy::kWalks:
    case Strategy::kBranches:
    case Strategy::kFailovers: return NewAdversary(strategy, {});
  }
  return std::make_unique<SwarmAdversary>();
}

std::unique_ptr<SeededAdversary> NewAdversary(Strategy strategy,
                                              std::span<const LayoutRole> roles) {
  if (IsTimeless(strategy))
    return std::make_unique<WalkAdversary>(strategy == Strategy::kBranches, roles);
  if (strategy == Strategy::kFailovers) return std::make_unique<FailoverAdversary>(roles);
  auto plain = roles.empty() ? NewAdversary(strategy) : std::make_unique<GroupsAdversary>(strategy);
  if (strategy == Strategy::kSwarm) return plain;
  return std::make_unique<TwistedAdversary>(std::move(plain));
}

}  // namespace stampede
