// Moved to recording.h.
#ifndef STAMPEDE_REPLAY_DEBUG_RECORDED_RUN_H_
#define STAMPEDE_REPLAY_DEBUG_RECORDED_RUN_H_

#include "stampede/replay/debug/recording.h"  // IWYU pragma: export

#endif  // STAMPEDE_REPLAY_DEBUG_RECORDED_RUN_H_
