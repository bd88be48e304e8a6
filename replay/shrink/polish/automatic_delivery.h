// Turns an exact schedule into a scenario in which messages arrive by themselves. Most deliveries
// of a long schedule only say what the network would do anyway, and hide the few that matter.
#ifndef STAMPEDE_REPLAY_SHRINK_POLISH_AUTOMATIC_DELIVERY_H_
#define STAMPEDE_REPLAY_SHRINK_POLISH_AUTOMATIC_DELIVERY_H_

#include <functional>
#include <optional>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// The messages that the run sends before it heals, and that never arrive. Makes the run once.
std::vector<MessageName> UndeliveredIn(const ProtocolDriver& protocol,
                                       const scenario::Scenario& schedule);

// Gives each step a time. Only the messages whose moment matters to `fails` are held until then.
// Returns nothing if the scenario does not fail even with all of them held. Timers stay manual.
std::optional<scenario::Scenario> WithAutomaticDelivery(
    const scenario::Scenario& schedule, const std::vector<MessageName>& undelivered,
    const std::function<bool(const scenario::Scenario&)>& fails, const std::function<bool()>& stop);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_POLISH_AUTOMATIC_DELIVERY_H_
