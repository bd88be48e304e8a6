// What the machines of one run share. Nothing of it outlasts the run.
#ifndef STAMPEDE_KERNEL_TASKS_RUN_RECORD_H_
#define STAMPEDE_KERNEL_TASKS_RUN_RECORD_H_

#include "stampede/sim/caveat_kind.h"
#include "stampede/sim/line_kind.h"
#include "stampede/sim/run_notes.h"

namespace stampede::kernel {

using stampede::internal::CaveatKind;
using stampede::internal::LineKind;

struct RunRecord {
  stampede::internal::RunNotes notes;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_RUN_RECORD_H_
