#ifndef STAMPEDE_REPLAY_DEBUG_RECORDED_RUN_H_
#define STAMPEDE_REPLAY_DEBUG_RECORDED_RUN_H_

#include "stampede/replay/recording.h"  // IWYU pragma: export

#endif  // STAMPEDE_REPLAY_DEBUG_RECORDED_RUN_H_
