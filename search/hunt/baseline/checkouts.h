// Checks that each of two builds runs the code of its own checkout. Otherwise the baseline would
// have each new bug too.
#ifndef STAMPEDE_HUNT_BASELINE_CHECKOUTS_H_
#define STAMPEDE_HUNT_BASELINE_CHECKOUTS_H_

#include "absl/status/status.h"
#include "stampede/hunt/baseline/build_process.h"

namespace stampede::internal {

// Returns an InvalidArgumentError if the baseline loads a file of this checkout in place of its
// own, and a FailedPreconditionError if both builds run the same code although its sources differ.
absl::Status CheckSources(const ServedBuild& own, const BuildFacts& baseline);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_BASELINE_CHECKOUTS_H_
