// Strategies are the ways to choose a random run's faults. Each run has a strategy and a RunShape.
#ifndef STAMPEDE_SIM_ADVERSARIES_STRATEGY_H_
#define STAMPEDE_SIM_ADVERSARIES_STRATEGY_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "stampede/core/enum_names.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/adversaries/seeded_adversary.h"
#include "stampede/sim/adversaries/strategy_names.h"  // IWYU pragma: export

namespace stampede {

inline constexpr std::size_t kStrategyCount = EnumCount<Strategy>();

// The name in the manual and in text output. Files and JSON have the one above, and flags take
// both.
std::string_view DisplayName(Strategy strategy);
std::optional<Strategy> ParseStrategy(std::string_view name);

// A mix of strategies: each run seed names the strategy of its run.
inline constexpr std::string_view kPortfolio = "portfolio";

// The strategy's share of the portfolio's runs, per million.
std::uint32_t ShareOf(Strategy strategy);

// Returns `plain` with the strategy encoded in its top 16 bits, so that the seed alone reproduces
// the run. A seed that names no strategy belongs to the swarm.
std::uint64_t SeedNaming(Strategy strategy, std::uint64_t plain);
// Like SeedNaming(), with a strategy drawn according to the shares.
std::uint64_t PortfolioSeed(std::uint64_t plain);
// The same for the run of this number. Some strategies have fixed turns, so that a short hunt does
// not miss them by chance.
std::uint64_t PortfolioSeed(std::uint64_t plain, std::uint64_t run);

// The strategy of the run of `seed`: the chosen one, or else the one that the seed names.
Strategy StrategyOf(std::uint64_t seed, std::optional<Strategy> chosen);

// Runs of kBranches whose seeds differ only in these bits are a *family*: they are the same run up
// to their branch.
inline constexpr std::uint64_t kBranchBits = 63;
// The seed from which a run's options and its beginning follow.
constexpr std::uint64_t FamilyOf(Strategy strategy, std::uint64_t seed) {
  return strategy == Strategy::kBranches ? seed & ~kBranchBits : seed;
}

// A kind of fault without which the strategy cannot work, and which `faults` switch off.
std::optional<FaultKind> MissingFor(Strategy strategy, const FaultChoice& faults);
// Whether the strategy decides when messages arrive and clients ask, whatever their usual times.
constexpr bool IsTimeless(Strategy strategy) {
  return strategy == Strategy::kWalks || strategy == Strategy::kBranches;
}

// How a run differs from a long run with mostly idle clients, within the user's settings.
struct RunShape {
  std::uint64_t fault_events = 0;
  std::optional<Duration> think_max = {};  // of clients
  bool fewest_replicas = false;
  bool most_clients = false;
  bool drawn_mix = false;         // of operations
  bool two_kinds = false;         // the drawn mix has two kinds
  bool one_kind = false;          // or only one
  bool middle_replicas = false;   // the second smallest group
  bool few_clients = false;       // two to four, whose first operations conflict
  bool ordered = false;           // the network is, though the protocol allows any
  std::uint64_t calm_events = 0;  // see RunSettings
};
// Draws the shape of the run of `seed`, with at most `most` steps before healing.
RunShape DrawRunShape(Strategy strategy, std::uint64_t seed, std::uint64_t most);

// The strategy alone, for one group of replicas.
std::unique_ptr<SeededAdversary> NewAdversary(Strategy strategy);
// The adversary of a whole run, with its twists, for a protocol with these roles or none.
std::unique_ptr<SeededAdversary> NewAdversary(Strategy strategy, std::span<const LayoutRole> roles);

// The run seed of run number `run` of a hunt with one strategy.
std::uint64_t RunSeed(std::uint64_t hunt_seed, std::uint64_t run);

// The same for a run of `strategy`, before its seed names it. Neighbouring branches are a family.
std::uint64_t RunSeed(std::uint64_t hunt_seed, std::uint64_t run, Strategy strategy);

// The same in a hunt with all strategies. The seed names its strategy.
std::uint64_t RunSeedInPortfolio(std::uint64_t hunt_seed, std::uint64_t run);

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_STRATEGY_H_
