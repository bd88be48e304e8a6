// Rewrites what a scenario leaves to its run as steps that the shrinker can move and remove.
// Each function makes the run once. REQUIRES: it ends no process.
#ifndef STAMPEDE_REPLAY_SHRINK_NORMALIZE_EXPLICIT_STEPS_H_
#define STAMPEDE_REPLAY_SHRINK_NORMALIZE_EXPLICIT_STEPS_H_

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

// What WithTimes() turns into times.
struct Retiming {
  bool crashes_in_steps = false;  // they come before or after that step instead
  bool messages = false;          // a fault of "Append#87" hits the next Append after its time
  Duration grain = Microseconds(1);
};
// Gives each step that follows an input the next multiple of the grain as its time. A count of
// messages or timers means another moment as soon as any earlier step is removed, and no step that
// has one can move.
scenario::Scenario WithTimes(const ProtocolDriver& protocol, scenario::Scenario scenario,
                             const Retiming& retiming);

// Keeps the lies that are told, in the form of Liar::AsChanges().
scenario::Scenario WithLiesAsChanges(const ProtocolDriver& protocol, scenario::Scenario scenario);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_NORMALIZE_EXPLICIT_STEPS_H_
