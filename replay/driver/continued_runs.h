// The runs of a hunt that starts from a scenario. Each plays it, and goes on under its own seed.
#ifndef STAMPEDE_REPLAY_DRIVER_CONTINUED_RUNS_H_
#define STAMPEDE_REPLAY_DRIVER_CONTINUED_RUNS_H_

#include <memory>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// The part of `scenario` that the runs play, with the user's defect, disabled invariants and number
// of clients. This runs it, and so may end the process. Fails if it does not get to its end.
absl::StatusOr<scenario::Scenario> StartOfHunt(const ProtocolDriver& protocol,
                                               const scenario::Scenario& scenario,
                                               const RunChoices& choices);

// `start` is from StartOfHunt(). It fixes the cluster; `choices` decide about faults and
// operations.
absl::StatusOr<std::unique_ptr<SeededRuns>> OpenContinued(const ProtocolDriver& protocol,
                                                          const scenario::Scenario& start,
                                                          const RunChoices& choices);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_DRIVER_CONTINUED_RUNS_H_
