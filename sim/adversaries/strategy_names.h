// The names of the strategies, for options. strategy.h has the rest.
#ifndef STAMPEDE_SIM_ADVERSARIES_STRATEGY_NAMES_H_
#define STAMPEDE_SIM_ADVERSARIES_STRATEGY_NAMES_H_

#include <array>
#include <cstdint>
#include <string_view>

namespace stampede {

// Run seeds contain these numbers. Never change one; give a new strategy a new number.
enum class Strategy : std::uint8_t {
  kSwarm,       // swarm_adversary.h
  kExceptions,  // planned_adversary.h, DrawExceptions
  kPlaces,      // planned_adversary.h, DrawPlaces
  kSprints,     // the swarm in short, busy runs
  kQuorums,     // quorum_adversary.h
  kPriorities,  // priority_adversary.h
  kWalks,       // walk.h, from the start
  kBranches,    // walk.h, from a state that another strategy has reached
  kFailovers,   // failover_adversary.h
  kTwists,      // twisted_adversary.h, in an otherwise quiet run
  kExiles,      // exile_adversary.h
  kLosses,      // loss_adversary.h
  kOutages,     // long_runs.h
  kMarathons,   // long_runs.h
  kStragglers,  // straggler_adversary.h
  kRounds,      // byzantine/rounds_adversary.h
};
constexpr auto EnumNames(Strategy) {
  return std::to_array<std::string_view>(
      {"swarm", "exceptions", "places", "sprints", "quorums", "priorities", "walks", "branches",
       "failovers", "twists", "exiles", "losses", "outages", "marathons", "stragglers", "rounds"});
}

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_STRATEGY_NAMES_H_
