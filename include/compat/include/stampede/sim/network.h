#ifndef STAMPEDE_SIM_NETWORK_H_
#define STAMPEDE_SIM_NETWORK_H_

#include "stampede/sim/typed/network.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_NETWORK_H_
