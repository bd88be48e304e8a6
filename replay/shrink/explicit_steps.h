// Rewrites what a scenario leaves to its run as steps that the shrinker can move and remove.
// Each function makes the run once. REQUIRES: it ends no process.
#ifndef STAMPEDE_REPLAY_SHRINK_EXPLICIT_STEPS_H_
#define STAMPEDE_REPLAY_SHRINK_EXPLICIT_STEPS_H_

#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// The operations that the exam sends, as steps with their times.
std::vector<scenario::Step> OperationsOfExam(const ProtocolDriver& protocol,
                                             const scenario::Scenario& scenario);

// Gives each fault that ends after an input a duration that just includes that input. A trigger
// such as "after wake#87" means another moment as soon as any earlier step is removed.
scenario::Scenario WithEndsAsDurations(const ProtocolDriver& protocol, scenario::Scenario scenario);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_EXPLICIT_STEPS_H_
