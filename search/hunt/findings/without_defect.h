// A planted defect counts as found only if its finding needs it. Otherwise a bug of the protocol
// itself would vouch for invariants that have not noticed the defect.
#ifndef STAMPEDE_HUNT_FINDINGS_WITHOUT_DEFECT_H_
#define STAMPEDE_HUNT_FINDINGS_WITHOUT_DEFECT_H_

#include <cstdint>
#include <string>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/runner.h"

namespace stampede::internal {

// Plays the run of `run_seed`, which violates `invariant`, again without its planted defect. If it
// fails alike, returns a sentence that says so. Returns "" otherwise, and if it has no defect.
// If the run's `steps` are known, a storm is not repeated to its end.
std::string SayIfDefectIsNeedless(const SeededRuns& runs, std::uint64_t run_seed,
                                  const std::string& invariant, const Runner& runner,
                                  std::uint64_t steps = 0);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FINDINGS_WITHOUT_DEFECT_H_
