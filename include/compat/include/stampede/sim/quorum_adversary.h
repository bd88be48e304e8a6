#ifndef STAMPEDE_SIM_QUORUM_ADVERSARY_H_
#define STAMPEDE_SIM_QUORUM_ADVERSARY_H_

#include "stampede/sim/adversaries/quorum_adversary.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_QUORUM_ADVERSARY_H_
