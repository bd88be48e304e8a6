// Strategies: ways in which random runs go wrong. Each run of a hunt has one, and a shape.
#ifndef STAMPEDE_SIM_STRATEGY_H_
#define STAMPEDE_SIM_STRATEGY_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "stampede/core/enum_names.h"
#include "stampede/core/time.h"
#include "stampede/sim/seeded_adversary.h"

namespace stampede {

// Run seeds hold the number: it never changes, and a new strategy gets a new one.
enum class Strategy : std::uint8_t {
  kSwarm,       // swarm_adversary.h
  kExceptions,  // planned_adversary.h, DrawExceptions
  kPlaces,      // planned_adversary.h, DrawPlaces
  kSprints,     // the swarm in short, busy runs
  kQuorums,     // quorum_adversary.h
  kPriorities,  // priority_adversary.h
};
constexpr auto EnumNames(Strategy) {
  return std::to_array<std::string_view>(
      {"swarm", "exceptions", "places", "sprints", "quorums", "priorities"});
}
inline constexpr std::size_t kStrategyCount = EnumCount<Strategy>();

// A mix of strategies: the seed of each run names its own.
inline constexpr std::string_view kPortfolio = "portfolio";

// The runs of the portfolio that have the strategy, per million.
std::uint32_t ShareOf(Strategy strategy);

// `plain` with first 16 bits that name the strategy, so that the seed alone makes the run again. A
// seed that names none belongs to the swarm.
std::uint64_t SeedNaming(Strategy strategy, std::uint64_t plain);
// The same with a strategy that is drawn by its share.
std::uint64_t PortfolioSeed(std::uint64_t plain);

// The strategy of the run of `seed`: the chosen one, or else the one that the seed names.
Strategy StrategyOf(std::uint64_t seed, std::optional<Strategy> chosen);

// How a run differs from a long one with idle clients. It stays within what the user has chosen.
struct RunShape {
  std::uint64_t fault_events = 0;
  std::optional<Duration> think_max = {};  // of clients
  bool fewest_replicas = false;
  bool most_clients = false;
  bool drawn_mix = false;  // of operations
};
// The shape of such a run, with at most `most` steps before it heals.
RunShape DrawRunShape(Strategy strategy, std::uint64_t seed, std::uint64_t most);
inline std::uint64_t FaultEventsOf(Strategy strategy, std::uint64_t seed, std::uint64_t most) {
  return DrawRunShape(strategy, seed, most).fault_events;
}

std::unique_ptr<SeededAdversary> NewAdversary(Strategy strategy);

}  // namespace stampede

#endif  // STAMPEDE_SIM_STRATEGY_H_
