#ifndef STAMPEDE_REPLAY_SHRINK_H_
#define STAMPEDE_REPLAY_SHRINK_H_

#include "stampede/replay/shrink/shrink.h"  // IWYU pragma: export

#endif  // STAMPEDE_REPLAY_SHRINK_H_
