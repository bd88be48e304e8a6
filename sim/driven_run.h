// DrivenRun, an alias of Run (sim/run.h) for programs that use this name.
#ifndef STAMPEDE_SIM_DRIVEN_RUN_H_
#define STAMPEDE_SIM_DRIVEN_RUN_H_

#include "stampede/sim/run.h"
#include "stampede/sim/run_control.h"

namespace stampede {

template <class P, class Checks>
using DrivenRun = Run<P, Checks>;

}  // namespace stampede

#endif  // STAMPEDE_SIM_DRIVEN_RUN_H_
