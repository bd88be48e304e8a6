#ifndef STAMPEDE_REPLAY_PROTOCOL_REGISTRY_H_
#define STAMPEDE_REPLAY_PROTOCOL_REGISTRY_H_

#include "stampede/replay/driver/protocol_registry.h"  // IWYU pragma: export

#endif  // STAMPEDE_REPLAY_PROTOCOL_REGISTRY_H_
