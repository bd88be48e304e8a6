// Finds out which assumption a failure rests on, by repeating its run with one of them changed.
#ifndef STAMPEDE_HUNT_FINDINGS_ASSUMPTIONS_H_
#define STAMPEDE_HUNT_FINDINGS_ASSUMPTIONS_H_

#include <string>
#include <vector>

#include "stampede/hunt/process/run_executor.h"
#include "stampede/replay/driver/protocol_driver.h"

namespace stampede::internal {

bool CanFindAssumptions(const ProtocolDriver& protocol, const Violation& violation);

// `failing` ends with `violation`. Returns a sentence for each change with which it passes. The
// sentence names the declaration or flag, and says when it is right to use it.
std::vector<std::string> FindAssumptions(const ProtocolDriver& protocol,
                                         const scenario::Scenario& failing,
                                         const Violation& violation, bool is_shrunk,
                                         const RunExecutor& executor);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FINDINGS_ASSUMPTIONS_H_
