#ifndef STAMPEDE_REPLAY_STORY_SIGNATURE_H_
#define STAMPEDE_REPLAY_STORY_SIGNATURE_H_

#include "stampede/replay/same_finding.h"  // IWYU pragma: export

#endif  // STAMPEDE_REPLAY_STORY_SIGNATURE_H_
