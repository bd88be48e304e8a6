#ifndef STAMPEDE_REPLAY_RUN_SPEC_H_
#define STAMPEDE_REPLAY_RUN_SPEC_H_

#include "stampede/replay/driver/run_spec.h"  // IWYU pragma: export

#endif  // STAMPEDE_REPLAY_RUN_SPEC_H_
