// Exhaustive search: every schedule of a small world, on the same protocol code that hunts run. See
// docs/exploring.md.
#ifndef STAMPEDE_EXPLORE_EXPLORE_H_
#define STAMPEDE_EXPLORE_EXPLORE_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/violation.h"
#include "stampede/explore/explorer.h"
#include "stampede/replay/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {

// How often each of these may happen in a schedule; up to 63 times.
struct ExploreBudget {
  std::uint32_t drop = 0;          // a message is lost
  std::uint32_t repeat = 0;        // a message arrives once more
  std::uint32_t crash = 0;         // a replica crashes, and may restart with its disk
  std::uint32_t client_crash = 0;  // a client crashes, and may restart without any memory
  std::uint32_t timer = 0;         // a timer runs out
  STAMPEDE_FIELDS(ExploreBudget, drop, repeat, crash, client_crash, timer)
};

// "drop=1,timer=2". An error names what there is.
absl::StatusOr<ExploreBudget> ParseExploreBudget(std::string_view text);

// Which states a search leaves first. Only breadth first finds the shortest schedule.
enum class ExploreOrder : std::uint8_t {
  kBreadth,
  kDepth,
  // Those in which a node is in a rare state. Of these the ones with the highest
  // `static int P::Score(std::span<const Replica>)`, if P has that.
  kBest,
};
constexpr auto EnumNames(ExploreOrder) {
  return Names("breadth", "depth", "best");
}

// Lets a search by sets continue in another process.
struct ExploreCheckpoints {
  // Stores the pieces, one after the other, in place of the last checkpoint. The search calls it
  // from time to time, and when it ends without a violation. An error ends the search.
  std::function<absl::Status(std::span<const std::string_view> pieces)> save = {};
  std::chrono::milliseconds every = std::chrono::minutes(5);
  std::istream* resume = nullptr;  // a checkpoint to begin from
  std::string build = {};          // names the program: the checkpoint of another is refused
};

struct ExploreOptions {
  std::uint16_t replicas = 3;
  std::uint16_t clients = 1;
  std::uint16_t operations = 2;  // dealt to the clients in turn
  // In place of these: what clients ask for, each as "c0 write x" or "c0 " and JSON.
  std::vector<std::string> invoke = {};
  ExploreBudget budget = {};
  std::string defect = {};
  std::vector<std::pair<std::string, std::string>> settings =
      {};                                 // of the protocol's configuration
  std::vector<std::string> disable = {};  // invariants that are not checked
  std::uint64_t most_states = 200'000'000;
  std::uint64_t memory = std::uint64_t{4} << 30;  // of this process, in bytes
  std::optional<std::chrono::milliseconds> time = {};
  unsigned jobs = 1;
  // Messages are also lost, and delivered where that changes nothing. The same is found, in many
  // more states.
  bool every_edge = false;
  ExploreOrder order = ExploreOrder::kBreadth;
  // Keeps each network of a situation as a state of its own. Only this search uses `jobs`.
  bool one_by_one = false;
  // Checks that all operations can still be done from every state.
  bool progress = false;
  // A folder for the large tables, once the process has a quarter of `memory`. Empty: none.
  std::string spill = {};
  ExploreCheckpoints checkpoints = {};
  // Each event is tried with so many values of `input.entropy`, up to 8.
  std::uint64_t entropy = 1;

  bool by_sets() const { return !one_by_one && !every_edge && !progress; }
};

struct ExploreCounts {
  std::uint64_t states = 0;       // different ones; of a search by sets: its situations
  std::uint64_t edges = 0;        // events that were tried
  std::uint64_t depth = 0;        // events of the longest schedule that the search followed
  std::uint64_t frontier = 0;     // states at that depth that are still to be left
  std::uint64_t situations = 0;   // states without their messages and budgets
  std::uint64_t node_states = 0;  // of single nodes
  std::uint64_t nodes_print = 0;  // a fingerprint of the set of these
  std::chrono::duration<double> seconds{};
  double with_networks = 0;   // of a search by sets: the states that its situations stand for
  std::uint64_t spilled = 0;  // bytes of tables that were put into files
};

// How fast a search is, and how much of it is left, from its counts at two moments.
std::string ShowExploreProgress(const ExploreCounts& earlier, const ExploreCounts& now);

struct ExploreReport {
  ExploreCounts counts;
  // Why the search did not go through all schedules: "after 10 s". Empty where it did, or found a
  // violation.
  std::string cut_off;
  bool undecided = false;               // a check gave up somewhere
  std::vector<std::string> operations;  // what the clients ask for: "c0 write x"
  std::vector<std::string> reached;     // marks of the protocol
  std::vector<std::string> never_reached;
  // Of the schedule that violates an invariant.
  std::optional<Violation> violation;
  scenario::Scenario schedule;
  // The schedule, run as a scenario, fails in the same way. It may not where time matters.
  bool repeats = false;
  bool shortest = true;       // no shorter schedule violates an invariant
  std::uint64_t entropy = 1;  // as in the options

  // Nothing was found, and nothing is left to look at.
  bool complete() const { return !violation.has_value() && cut_off.empty() && !undecided; }
};

// Called from time to time; false ends the search.
using ExploreProgress = std::function<bool(const ExploreCounts&)>;

// An error where the options do not fit the protocol, or it cannot be searched. REQUIRES:
// `explorer` is the protocol's.
absl::StatusOr<ExploreReport> Explore(
    const AnyProtocol& protocol, const Explorer& explorer, const ExploreOptions& options,
    const ExploreProgress& progress = [](const ExploreCounts&) { return true; });

// What came of it, as text for people.
std::string ShowExploreReport(const ExploreReport& report, const AnyProtocol& protocol);

}  // namespace stampede

#endif  // STAMPEDE_EXPLORE_EXPLORE_H_
