// Finds out which assumption a failing run rests on, by repeating it with one of them changed.
#ifndef STAMPEDE_HUNT_FINDINGS_ASSUMPTIONS_H_
#define STAMPEDE_HUNT_FINDINGS_ASSUMPTIONS_H_

#include <string>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/runner.h"

namespace stampede::internal {

bool CanFindAssumptions(const ProtocolDriver& protocol, const Violation& violation);

// `failing` ends with `violation`. Returns a sentence for each change with which it passes. The
// sentence is about this run only. It names the hunt that tells about others, and says when that is
// right.
std::vector<std::string> FindAssumptions(const ProtocolDriver& protocol,
                                         const scenario::Scenario& failing,
                                         const Violation& violation, bool is_shrunk,
                                         const Runner& runner);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FINDINGS_ASSUMPTIONS_H_
