#ifndef STAMPEDE_REPLAY_DEBUG_RECORDING_H_
#define STAMPEDE_REPLAY_DEBUG_RECORDING_H_

#include "stampede/replay/recording.h"  // IWYU pragma: export

#endif  // STAMPEDE_REPLAY_DEBUG_RECORDING_H_
