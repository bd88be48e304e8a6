// Two searches of all states of a small world.
#ifndef STAMPEDE_EXPLORE_INTERNAL_SEARCH_H_
#define STAMPEDE_EXPLORE_INTERNAL_SEARCH_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "stampede/explore/explore.h"
#include "stampede/explore/internal/nodes.h"

namespace stampede::internal {

struct Found {
  ExploreCounts counts;
  std::string cut_off;  // why the search is not complete; empty where it is
  bool undecided = false;
  std::vector<bool> marks;
  // The way to a violation, if there is one: the last event of it breaks an invariant.
  // Empty where the nodes break it as they start.
  std::optional<std::vector<Event>> violation;
  bool shortest = true;
  bool stuck = false;  // instead, no progress is possible behind these events
};

// Goes from situation to situation, and keeps for each the set of networks that it can have. It
// reaches the same situations as SearchOneByOne(). Breadth first, its violation is as short. `name`
// tells its checkpoints from those of other searches.
absl::StatusOr<Found> SearchBySets(Nodes& nodes, const ExploreOptions& options,
                                   std::string_view name, const ExploreProgress& go_on);

// Goes through all schedules within the budget, all of one length before any longer one. What it
// finds does not depend on the number of threads, unless it is cut off.
//
// Messages are never forced to arrive. So a state in which a message is still on its way covers the
// one in which it was lost, and the one in which its delivery changed nothing. Those edges are left
// out, unless `every_edge` asks for them.
Found SearchOneByOne(Nodes& nodes, const ExploreOptions& options,
                     const std::function<bool(const ExploreCounts&)>& go_on);

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_SEARCH_H_
