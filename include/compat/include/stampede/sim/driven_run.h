#ifndef STAMPEDE_SIM_DRIVEN_RUN_H_
#define STAMPEDE_SIM_DRIVEN_RUN_H_

#include "stampede/sim/run.h"  // IWYU pragma: export

namespace stampede {

template <class P, class Checks>
using DrivenRun = Run<P, Checks>;

}  // namespace stampede

#endif  // STAMPEDE_SIM_DRIVEN_RUN_H_
