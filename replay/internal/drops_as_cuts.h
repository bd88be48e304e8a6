// A dropped message is named by its number on its link. So when the shrinker takes one operation
// away, all later drops strike other messages. A cut strikes by time, and one stands for many.
#ifndef STAMPEDE_REPLAY_INTERNAL_DROPS_AS_CUTS_H_
#define STAMPEDE_REPLAY_INTERNAL_DROPS_AS_CUTS_H_

#include "stampede/replay/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {

// The scenario with cuts in place of drops that follow each other on a link. It makes the same run,
// unless a message that arrives was sent in the very microsecond of a dropped one.
scenario::Scenario WithDropsAsCuts(const AnyProtocol& protocol, scenario::Scenario scenario);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_INTERNAL_DROPS_AS_CUTS_H_
