// A signature that distinguishes bugs, independent of the seed that found them.
#ifndef STAMPEDE_REPLAY_STORY_SIGNATURE_H_
#define STAMPEDE_REPLAY_STORY_SIGNATURE_H_

#include <string>

#include "stampede/replay/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {

// The signature of a shrunk scenario, or "" if it does not fail. It consists of the invariant, the
// role of the node that took the violating step (replica or client, leading, serving, recovering
// ...), and the step's input type: a message, or a timer and its causes. It omits numbers, times,
// node names and earlier steps, because many paths lead to one bug. REQUIRES: no step kills the
// process.
std::string StorySignature(const AnyProtocol& protocol, const scenario::Scenario& shrunk);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_STORY_SIGNATURE_H_
