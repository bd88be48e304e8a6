// Crash points in turn. Random crashes fall into the steps that are frequent. A missing sync shows
// only if a crash falls into one certain kind of step, at one gap between its effects.
//
// A step's *class* is its input's type, its marks and the pattern of its effects. Each run draws
// some classes, all with the same chance, and crashes a replica in their first steps. So over a
// hunt a rare class gets as many crashes as a frequent one, and each run still follows from its
// seed.
#ifndef STAMPEDE_SIM_ADVERSARIES_CRASH_POINTS_H_
#define STAMPEDE_SIM_ADVERSARIES_CRASH_POINTS_H_

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "stampede/sim/adversaries/swarm_plan.h"

namespace stampede::internal {

class CrashPoints {
 public:
  // Whether the run's faults include such crashes.
  static bool ArePossible(const SwarmShape& shape);

  // The run has at most `most` of them.
  void Start(std::uint64_t key, int most);
  bool has_more() const { return left_ > 0 || again_.has_value(); }
  // Call it in each step. Returns the crash of this step, if it has one. The node restarts at once.
  std::optional<CrashPoint> In(const AnyWorld& world, const SwarmShape& shape);

 private:
  std::uint64_t key_ = 0;
  std::optional<CrashPoint> again_;  // the power failure that follows a kill
  int left_ = 0;
  std::uint32_t of_classes_ = 0;  // the chance that a class is drawn
  std::uint64_t patience_ = 1;    // a drawn class is struck in about one of this many steps
  std::vector<std::pair<std::uint64_t, std::uint64_t>> seen_;  // classes, and their steps so far
};

// The budget of the replica's group.
const FaultBudget& BudgetOf(NodeId replica, const SwarmShape& shape);

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_ADVERSARIES_CRASH_POINTS_H_
