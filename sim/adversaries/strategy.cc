#include "stampede/sim/adversaries/strategy.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/exile_adversary.h"
#include "stampede/sim/adversaries/failover_adversary.h"
#include "stampede/sim/adversaries/fault_plan.h"
#include "stampede/sim/adversaries/groups_adversary.h"
#include "stampede/sim/adversaries/lossy_elections.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/adversaries/planned_adversary.h"
#include "stampede/sim/adversaries/priority_adversary.h"
#include "stampede/sim/adversaries/quorum_adversary.h"
#include "stampede/sim/adversaries/swarm_adversary.h"
#include "stampede/sim/adversaries/turns/long_runs.h"
#include "stampede/sim/adversaries/turns/loss_adversary.h"
#include "stampede/sim/adversaries/turns/straggler_adversary.h"
#include "stampede/sim/adversaries/twisted_adversary.h"
#include "stampede/sim/adversaries/walks/walk_adversary.h"
#include "stampede/sim/byzantine/rounds_adversary.h"

namespace stampede {
namespace {

using Roles = std::span<const LayoutRole>;

template <class Kind, auto... kArguments>
std::unique_ptr<SeededAdversary> Make(Roles) {
  return std::make_unique<Kind>(kArguments...);
}
template <class Kind, auto... kArguments>
std::unique_ptr<SeededAdversary> MakeFor(Roles roles) {
  return std::make_unique<Kind>(kArguments..., roles);
}

// What sets a strategy apart. The defaults are those of `sprints`.
struct StrategyRow {
  Strategy strategy;
  std::uint32_t
      share;  // of the runs that are nobody's turn, per million; runs differ much in length
  std::unique_ptr<SeededAdversary> (*make)(Roles);
  std::array<std::optional<FaultKind>, 3> needs = {};
  bool per_group = true;  // each group of a layout gets an adversary of its own
  // The steps before healing, in multiples of the user's limit; 0: drawn, and far fewer.
  // Adversaries that heal a run when they are done need the room.
  std::uint64_t length = 0;
  std::pair<std::int64_t, std::int64_t> think = {4'000,
                                                 255'999};  // range of think_max, microseconds
  std::uint32_t fewest_replicas = kMillion / 2;
  // Damage shows within a few rounds of messages. Liveness takes many timeouts to judge.
  std::uint32_t brief = kMillion / 2;
  // A strategy without a share has a turn: it makes each run whose number leaves this remainder.
  std::uint64_t every = 0;
  std::uint64_t remainder = 0;
};

constexpr StrategyRow WalkRow(Strategy strategy, std::uint32_t share,
                              decltype(StrategyRow::make) make) {
  return {.strategy = strategy,
          .share = share,
          .make = make,
          .needs = {FaultKind::kHold, FaultKind::kDelay, FaultKind::kReorder},
          .per_group = false,
          .length = 1,
          .fewest_replicas = kMillion / 3 * 2,
          .brief = kMillion / 32 * 31};
}

// Twists and exiles wait for what the clients bring about, so those think less.
// clang-format off
constexpr std::array<StrategyRow, kStrategyCount> kStrategyRows = {{
    {Strategy::kSwarm, 15'000, Make<SwarmAdversary>},
    {Strategy::kExceptions, 5'000, Make<PlannedAdversary, DrawExceptions>, {FaultKind::kPartition, FaultKind::kDrop}},
    {Strategy::kPlaces, 20'000, Make<PlannedAdversary, DrawPlaces>, {FaultKind::kRestart, FaultKind::kTargetedCrash}},
    {Strategy::kSprints, 50'000, Make<SwarmAdversary>},
    {Strategy::kQuorums, 230'000, Make<QuorumAdversary>, {FaultKind::kPartition, FaultKind::kDrop}},
    {Strategy::kPriorities, 20'000, Make<PriorityAdversary>, {FaultKind::kDelay, FaultKind::kReorder}},
    WalkRow(Strategy::kWalks, 450'000, MakeFor<WalkAdversary, /*branches=*/false>),
    WalkRow(Strategy::kBranches, 100'000, MakeFor<WalkAdversary, /*branches=*/true>),
    {.strategy = Strategy::kFailovers, .share = 5'000, .make = MakeFor<FailoverAdversary>,
     .per_group = false, .length = 4, .think = {1'000, 255'999}, .brief = 0},
    {.strategy = Strategy::kTwists, .share = 80'000, .make = Make<TwistedAdversary, nullptr, false>,
     .per_group = false, .think = {1'000, 31'999}},
    {.strategy = Strategy::kExiles, .share = 25'000, .make = Make<ExileAdversary>, .needs = {FaultKind::kPartition},
     .per_group = false, .length = 1, .think = {1'000, 31'999}, .fewest_replicas = kMillion / 4 * 3, .brief = 0},
    {.strategy = Strategy::kLosses, .share = 0, .make = Make<LossAdversary>, .per_group = false, .length = 1,
     .think = {1'000, 31'999}, .brief = 0, .every = 20, .remainder = 9},
    {.strategy = Strategy::kOutages, .share = 0, .make = Make<OutageAdversary>, .per_group = false, .length = 8,
     .think = {256'000, 4'095'999}, .fewest_replicas = kMillion, .brief = 0, .every = 50, .remainder = 37},
    {.strategy = Strategy::kMarathons, .share = 0, .make = Make<MarathonAdversary>, .per_group = false, .length = 16,
     .think = {500, 3'999}, .fewest_replicas = kMillion, .brief = 0, .every = 250, .remainder = 143},
    {.strategy = Strategy::kStragglers, .share = 0, .make = Make<StragglerAdversary>, .needs = {FaultKind::kHold},
     .per_group = false, .length = 2, .think = {1'000, 15'999}},  // StrategyOfRun() gives runs to this and the next
    {.strategy = Strategy::kRounds, .share = 0, .make = Make<internal::RoundsAdversary>, .needs = {FaultKind::kDrop},
     .per_group = false, .length = 1, .think = {64'000, 1'023'999}, .fewest_replicas = kMillion / 4 * 3},
}};
// clang-format on
static_assert(std::ranges::is_sorted(kStrategyRows, {}, &StrategyRow::strategy));
static_assert(std::accumulate(kStrategyRows.begin(), kStrategyRows.end(), 0u,
                              [](auto sum, const auto& row) { return sum + row.share; }) ==
              kMillion);

// `exceptions` also gets this part of the share of `quorums`. A change in the table would move the
// rows between them too, and so four times as many runs of each hunt seed.
constexpr std::uint32_t kFromQuorums = 25'000;

const StrategyRow& RowOf(Strategy strategy) {
  return kStrategyRows[static_cast<std::size_t>(strategy)];
}

// The top 16 bits of a seed that names a strategy are kFirstTag plus the strategy's number.
constexpr std::uint64_t kFirstTag = 0x57A0;
constexpr int kTagShift = 48;

}  // namespace

std::string_view DisplayName(Strategy strategy) {
  switch (strategy) {
    case Strategy::kPlaces: return "crash-points";
    case Strategy::kSprints: return "short-swarm";
    case Strategy::kTwists: return "targeted";
    case Strategy::kExiles: return "stale-members";
    default: return EnumName(strategy);
  }
}

std::optional<Strategy> ParseStrategy(std::string_view name) {
  for (const StrategyRow& row : kStrategyRows) {
    if (name == DisplayName(row.strategy) || name == EnumName(row.strategy)) return row.strategy;
  }
  return std::nullopt;
}

std::uint32_t ShareOf(Strategy strategy) {
  const StrategyRow& row = RowOf(strategy);
  if (row.every != 0) return static_cast<std::uint32_t>(kMillion / row.every);
  std::uint64_t left = kMillion;
  for (const StrategyRow& other : kStrategyRows)
    left -= other.every == 0 ? 0 : kMillion / other.every;
  std::uint32_t share = row.share;
  if (strategy == Strategy::kExceptions) share += kFromQuorums;
  if (strategy == Strategy::kQuorums) share -= kFromQuorums;
  return static_cast<std::uint32_t>(share * left / kMillion);
}

std::uint64_t PortfolioSeed(std::uint64_t plain) {
  return PortfolioSeed(plain, SubKey(plain, "turn"));
}

std::uint64_t PortfolioSeed(std::uint64_t plain, std::uint64_t run) {
  for (const StrategyRow& row : kStrategyRows) {
    if (row.every != 0 && run % row.every == row.remainder) return SeedNaming(row.strategy, plain);
  }
  std::uint64_t pick = Below(SubKey(plain, "strategy"), kMillion);
  const StrategyRow* row = kStrategyRows.data();
  while (pick >= row->share) pick -= (row++)->share;
  const bool is_given_away = row->strategy == Strategy::kQuorums && pick < kFromQuorums;
  return SeedNaming(is_given_away ? Strategy::kExceptions : row->strategy, plain);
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
  for (const std::optional<FaultKind>& kind : RowOf(strategy).needs) {
    if (kind.has_value() && !faults.Allows(*kind)) return kind;
  }
  return std::nullopt;
}

RunShape DrawRunShape(Strategy strategy, std::uint64_t seed, std::uint64_t most) {
  if (strategy == Strategy::kSwarm || most < 32) return {most};
  const internal::NamedDraws draw(SubKey(FamilyOf(strategy, seed), "run shape"));
  const auto shortest = static_cast<std::int64_t>(most / 16);
  const bool timeless = IsTimeless(strategy);
  const StrategyRow& row = RowOf(strategy);
  RunShape shape;
  shape.fault_events =
      row.length > 0
          ? row.length * most
          : static_cast<std::uint64_t>(draw.Logarithmic("events", shortest, 8 * shortest - 1));
  shape.think_max = Microseconds(draw.Logarithmic("think", row.think.first, row.think.second));
  shape.fewest_replicas = draw.Flip("fewest replicas", row.fewest_replicas);
  shape.middle_replicas = timeless && draw.Flip("middle replicas", kMillion / 8 * 7);
  shape.most_clients = draw.Flip("most clients", kMillion / 2);
  // A strategy without a share has too few runs to spend one on reads alone.
  shape.drawn_mix = row.share > 0 && draw.Flip("drawn mix", kMillion / 2);
  shape.two_kinds = draw.Flip("two kinds", kMillion / 2);
  shape.one_kind = draw.Flip("one kind", kMillion / 6);
  shape.ordered = draw.Flip("ordered", kMillion / 8);
  if (draw.Flip("brief", row.brief))
    shape.calm_events = static_cast<std::uint64_t>(
        draw.Logarithmic("calm", timeless ? 8 : 32, timeless ? 63 : 127));
  shape.few_clients = strategy == Strategy::kWalks;
  return shape;
}

std::unique_ptr<SeededAdversary> NewAdversary(Strategy strategy) {
  return RowOf(strategy).make({});
}

std::unique_ptr<SeededAdversary> NewAdversary(Strategy strategy,
                                              std::span<const LayoutRole> roles) {
  if (!RowOf(strategy).per_group) return RowOf(strategy).make(roles);
  auto plain = roles.empty() ? NewAdversary(strategy) : std::make_unique<GroupsAdversary>(strategy);
  if (strategy == Strategy::kSwarm) return plain;
  if (strategy == Strategy::kExceptions) plain = std::make_unique<LossyElections>(std::move(plain));
  return std::make_unique<TwistedAdversary>(std::move(plain), strategy == Strategy::kPlaces);
}

std::uint64_t RunSeed(std::uint64_t hunt_seed, std::uint64_t run) {
  return Draw(SubKey(hunt_seed, "run"), run);
}

std::uint64_t RunSeed(std::uint64_t hunt_seed, std::uint64_t run, Strategy strategy) {
  if (strategy != Strategy::kBranches) return RunSeed(hunt_seed, run);
  return FamilyOf(strategy, RunSeed(hunt_seed, run & ~kBranchBits)) | (run & kBranchBits);
}

std::uint64_t RunSeedInPortfolio(std::uint64_t hunt_seed, std::uint64_t run) {
  const Strategy strategy = StrategyOf(PortfolioSeed(RunSeed(hunt_seed, run), run), std::nullopt);
  return SeedNaming(strategy, RunSeed(hunt_seed, run, strategy));
}

}  // namespace stampede
