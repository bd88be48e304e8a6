// Stops a search at its limits on states, time and memory.
#ifndef STAMPEDE_EXPLORE_INTERNAL_LIMITS_H_
#define STAMPEDE_EXPLORE_INTERNAL_LIMITS_H_

#include <chrono>
#include <string>

#include "stampede/explore/explore.h"

namespace stampede::internal {

class SearchLimits {
 public:
  SearchLimits(const ExploreOptions& options, const ExploreProgress& go_on)
      : options_(options), go_on_(go_on) {}

  // Why the search must stop, such as "after 10s"; empty if it may continue. Also reports progress.
  std::string Reached(const ExploreCounts& counts);
  std::chrono::duration<double> elapsed() const { return Clock::now() - start_; }
  void Restart() { start_ = Clock::now(); }

 private:
  using Clock = std::chrono::steady_clock;

  const ExploreOptions& options_;
  const ExploreProgress& go_on_;
  Clock::time_point start_ = Clock::now();
  Clock::time_point looked_ = start_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_LIMITS_H_
