// Shrinks a failing run to the shortest scenario found within limits, and makes that a test.
#ifndef STAMPEDE_HUNT_FINDINGS_SHRINK_WITHIN_H_
#define STAMPEDE_HUNT_FINDINGS_SHRINK_WITHIN_H_

#include <string>

#include "absl/status/statusor.h"
#include "stampede/replay/shrink/shrink.h"

namespace stampede {

// At a limit, returns the best result so far. Fails if the scenario does not fit the protocol or
// violates no invariant. Runs that crash or hang need a `runner` with children.
absl::StatusOr<ShrinkReport> ShrinkWithin(const ShrinkLimits& limits,
                                          const ProtocolDriver& protocol,
                                          const scenario::Scenario& scenario,
                                          const Runner& runner = Runner());

// The shrunk scenario as the text of a file. A missing `title` is filled in from the violation, and
// a missing `why` from `source`, the origin of the run.
std::string ShrunkFile(const ShrinkReport& report, const ProtocolDriver& protocol,
                       const std::string& source);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FINDINGS_SHRINK_WITHIN_H_
