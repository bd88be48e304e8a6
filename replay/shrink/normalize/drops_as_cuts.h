// Replaces message drops by link cuts. A drop names a message by its number on the link, so
// removing an operation shifts later drops to other messages. One timed cut replaces many drops.
#ifndef STAMPEDE_REPLAY_SHRINK_NORMALIZE_DROPS_AS_CUTS_H_
#define STAMPEDE_REPLAY_SHRINK_NORMALIZE_DROPS_AS_CUTS_H_

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {

// Replaces consecutive drops on a link by a cut. The run stays the same, unless a delivered message
// was sent in the same microsecond as a dropped one.
scenario::Scenario WithDropsAsCuts(const ProtocolDriver& protocol, scenario::Scenario scenario);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SHRINK_NORMALIZE_DROPS_AS_CUTS_H_
