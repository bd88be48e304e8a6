#ifndef STAMPEDE_SIM_FAULT_SPANS_H_
#define STAMPEDE_SIM_FAULT_SPANS_H_

#include "stampede/sim/faults/fault_spans.h"  // IWYU pragma: export

#endif  // STAMPEDE_SIM_FAULT_SPANS_H_
