// The shrinker's searches for other runs with the same failure. Removing steps cannot turn a long
// way to a failure into a short one, and in some runs no step can go without moving all later ones.
#ifndef STAMPEDE_REPLAY_SHRINK_SEARCH_OTHER_RUNS_H_
#define STAMPEDE_REPLAY_SHRINK_SEARCH_OTHER_RUNS_H_

#include <span>

#include "stampede/replay/shrink/shrinker.h"

namespace stampede::internal {

// Whether the best scenario is tiny, or several runs have shrunk to its length. Further ones rarely
// give less.
bool IsConfirmed(const Shrinker& shrinker);
// Whether reducing has left more actions than a person wants to read.
bool HasStayedLong(const Shrinker& shrinker);

// Each search shrinks the runs that it finds with the given passes, and offers the results.

// Tries walks and sprints in small clusters: see replay/shrink/search/walk_search.h.
void SearchByWalks(Shrinker& shrinker, std::span<const ShrinkPass> passes_of_walk,
                   std::span<const ShrinkPass> passes_of_sprint);
// Hunts again, with short runs, few nodes, and the knobs and fault types of the failing run.
void HuntForShorterRun(Shrinker& shrinker, std::span<const ShrinkPass> passes);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_SEARCH_OTHER_RUNS_H_
