// The protocols that come with Stampede, and their explorers for the exhaustive search.
#ifndef STAMPEDE_PROTOCOLS_SHIPPED_H_
#define STAMPEDE_PROTOCOLS_SHIPPED_H_

#include "stampede/explore/explorer.h"
#include "stampede/replay/driver/protocol_registry.h"

namespace stampede {

ProtocolRegistry ShippedProtocols();
Explorers ShippedExplorers();

}  // namespace stampede

#endif  // STAMPEDE_PROTOCOLS_SHIPPED_H_
