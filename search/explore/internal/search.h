// Two searches of all states of a small world.
#ifndef STAMPEDE_EXPLORE_INTERNAL_SEARCH_H_
#define STAMPEDE_EXPLORE_INTERNAL_SEARCH_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "stampede/explore/explore.h"
#include "stampede/explore/internal/budgets.h"
#include "stampede/explore/internal/nodes.h"

namespace stampede::internal {

inline constexpr std::string_view kOutOfMemory = "when an allocation failed";

struct Found {
  ExploreCounts counts;
  std::string cut_off;  // why the search is incomplete; empty if it is complete
  bool undecided = false;
  std::vector<bool> marks;
  // The path to a violation, if one was found. Its last event violates an invariant. The path is
  // empty if the nodes violate an invariant when they start.
  std::optional<std::vector<Event>> violation;
  bool shortest = true;
  bool stuck = false;   // instead, the path ends in a state from which no progress is possible
  std::string unsaved;  // why the last checkpoint was not stored
};

// Searches situations, and keeps for each the set of its possible networks. Reaches the same
// situations as SearchOneByOne(). In breadth-first order its path to a violation is equally short.
// `name` distinguishes its checkpoints from those of other searches.
absl::StatusOr<Found> SearchBySets(Nodes& nodes, const ExploreOptions& options,
                                   const Budgets& budgets, std::string_view name,
                                   const ExploreProgress& go_on);

absl::StatusOr<ExploreCheckpoint> DescribeSearch(std::istream& checkpoint);

// Searches all schedules within the budget, breadth first. The result does not depend on the number
// of threads, unless the search is cut off.
//
// Messages are never forced to arrive. So a state with a message in flight covers the state in
// which that message was lost, and the state in which its delivery changed nothing. Those edges are
// skipped unless `every_edge` is set.
Found SearchOneByOne(Nodes& nodes, const ExploreOptions& options, const Budgets& budgets,
                     const std::function<bool(const ExploreCounts&)>& go_on);

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_SEARCH_H_
