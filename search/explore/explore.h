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
#include "stampede/core/contract/violation.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/explore/explorer.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {

inline constexpr std::uint32_t kMostOfABudget = 63;

// How many times each of these events may happen in a schedule.
struct ExploreBudget {
  std::uint32_t drop = 0;          // a message is lost
  std::uint32_t repeat = 0;        // a message arrives once more
  std::uint32_t crash = 0;         // a replica crashes, and may restart with its disk
  std::uint32_t client_crash = 0;  // a client crashes, and may restart without any memory
  std::uint32_t timer = 0;         // a timer fires
  std::uint32_t slow_disk = 0;     // a sync is still under way when the next event happens
  // Timers with a budget of their own, by name. They do not count as `timer`.
  std::vector<std::pair<std::string, std::uint32_t>> timers = {};
  STAMPEDE_FIELDS(ExploreBudget, drop, repeat, crash, client_crash, timer, slow_disk, timers)
};

// Parses text such as "crash=1,timer.election=2". The error for an unknown name suggests valid
// ones.
absl::StatusOr<ExploreBudget> ParseExploreBudget(std::string_view text);
std::string ShowExploreBudget(const ExploreBudget& budget);

// The order in which a search expands states. Only breadth first finds the shortest schedule.
enum class ExploreOrder : std::uint8_t {
  kBreadth,
  kDepth,
  // Prefers states in which some node has a rarely seen state. Ties go to the highest `static int
  // P::Score(std::span<const Replica>)`, if P defines it.
  kBest,
};
constexpr auto EnumNames(ExploreOrder) {
  return Names("breadth", "depth", "best");
}

// Lets a search by sets continue in another process.
struct ExploreCheckpoints {
  // Stores the concatenated pieces, replacing the last checkpoint. The search calls it
  // periodically, and when it ends without a violation. After an error the search goes on.
  std::function<absl::Status(std::span<const std::string_view> pieces)> save = {};
  std::chrono::milliseconds every = std::chrono::minutes(5);
  std::istream* resume = nullptr;  // a checkpoint to begin from
  std::string build = {};          // identifies the build; another one takes all steps again
};

struct ExploreOptions {
  std::uint16_t replicas = 3;
  std::uint16_t clients = 1;
  std::uint16_t operations = 2;  // assigned to the clients round robin
  // Explicit operations that replace `operations`, each as "c0 write x" or "c0 " and JSON.
  std::vector<std::string> invoke = {};
  ExploreBudget budget = {};
  std::string defect = {};
  std::vector<std::pair<std::string, std::string>> settings =
      {};                                 // changes to the protocol's configuration
  std::vector<std::string> disable = {};  // invariants that are not checked
  std::uint64_t most_states = 200'000'000;
  std::uint64_t memory = std::uint64_t{4} << 30;  // limit for this process, in bytes
  std::optional<std::chrono::milliseconds> time = {};
  unsigned jobs = 1;
  // Also tries losing messages, and deliveries that change nothing. The search finds the same
  // violations, but visits many more states.
  bool every_edge = false;
  ExploreOrder order = ExploreOrder::kBreadth;
  // Keeps each network of a situation as a state of its own. Only this search uses `jobs`.
  bool one_by_one = false;
  // Checks that all operations can still complete from every state.
  bool progress = false;
  // A folder for large tables, used once the process exceeds a quarter of `memory`. Empty: none.
  std::string spill = {};
  ExploreCheckpoints checkpoints = {};
  // Each event is tried with this many values of `input.entropy`, up to 8.
  std::uint64_t entropy = 1;
  std::vector<std::string> knobs = {};  // those that are on

  bool by_sets() const { return !one_by_one && !every_edge && !progress; }
};

struct ExploreCounts {
  std::uint64_t states = 0;       // distinct states; in a search by sets, situations
  std::uint64_t edges = 0;        // events that were tried
  std::uint64_t depth = 0;        // length of the longest schedule followed, in events
  std::uint64_t frontier = 0;     // states at that depth that are not yet expanded
  std::uint64_t situations = 0;   // states without their messages and budgets
  std::uint64_t node_states = 0;  // distinct states of single nodes
  std::uint64_t nodes_print = 0;  // a fingerprint of the set of node states
  std::chrono::duration<double> seconds{};
  double with_networks = 0;   // in a search by sets: the states that its situations stand for
  std::uint64_t spilled = 0;  // bytes of tables that were put into files
};

// Describes the speed of a search and the remaining work, from its counts at two moments.
std::string ShowExploreProgress(const ExploreCounts& earlier, const ExploreCounts& now);

// "22,795 states, 136,964 edges, depth 22"
std::string ShowExploreCounts(const ExploreCounts& counts);

// What a checkpoint of any build holds.
struct ExploreCheckpoint {
  std::string search;  // its bounds, as arguments of the command `explore`
  std::string build;
  ExploreCounts counts;  // states, edges, depth and frontier
};
absl::StatusOr<ExploreCheckpoint> DescribeCheckpoint(std::istream& file);

// What a verdict holds for, besides the operations and random bits of the report.
struct ExploreBounds {
  std::uint16_t replicas = 0;
  std::uint16_t clients = 0;
  ExploreBudget budget = {};
  std::vector<std::string> choices = {};  // the defect, settings and knobs
  std::vector<std::string> checked = {};  // invariants
  std::vector<std::string> not_searched = {};
};

struct ExploreReport {
  ExploreCounts counts;
  // Why the search stopped early, such as "after 10s". Empty if it covered all schedules or found a
  // violation.
  std::string cut_off;
  bool undecided = false;               // some check gave up without a verdict
  std::vector<std::string> operations;  // the clients' operations: "c0 write x"
  std::vector<std::string> reached;     // the protocol's marks that some step reached
  std::vector<std::string> never_reached;
  // The violation, if any, and the schedule that leads to it.
  std::optional<Violation> violation;
  scenario::Scenario schedule;
  // Whether the schedule fails in the same way when run as a scenario. It may not if time matters.
  bool repeats = false;
  bool shortest = true;       // no shorter schedule violates an invariant
  std::uint64_t entropy = 1;  // as in the options

  ExploreBounds bounds = {};
  // Unless the schedule `repeats`: the probable cause. The violation is then not to be trusted.
  std::string not_repeated = {};
  std::vector<std::string> merged = {};  // why different states may have been taken for one
  std::string unsaved = {};              // why the last checkpoint could not be stored
  Guarantees undeclared = {};            // violated, and neither declared nor waived

  // Whether the search covered all schedules and found no violation.
  bool complete() const {
    return !violation.has_value() && cut_off.empty() && !undecided && merged.empty() &&
           undeclared.empty();
  }
};

// Called periodically. Returning false ends the search.
using ExploreProgress = std::function<bool(const ExploreCounts&)>;

// Runs the search. Returns an error if the options do not fit the protocol, or if the protocol
// cannot be searched. REQUIRES: `explorer` belongs to `protocol`.
absl::StatusOr<ExploreReport> Explore(
    const ProtocolDriver& protocol, const Explorer& explorer, const ExploreOptions& options,
    const ExploreProgress& progress = [](const ExploreCounts&) { return true; });

// Formats the report as text for people.
std::string ShowExploreReport(const ExploreReport& report, const ProtocolDriver& protocol);

}  // namespace stampede

#endif  // STAMPEDE_EXPLORE_EXPLORE_H_
