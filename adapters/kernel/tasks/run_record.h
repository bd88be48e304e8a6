// What the machines of one run share. Nothing of it outlasts the run.
#ifndef STAMPEDE_KERNEL_TASKS_RUN_RECORD_H_
#define STAMPEDE_KERNEL_TASKS_RUN_RECORD_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "stampede/core/node_id.h"
#include "stampede/core/time.h"
#include "stampede/sim/caveat_kind.h"
#include "stampede/sim/line_kind.h"
#include "stampede/sim/run_notes.h"

namespace stampede::kernel {

using stampede::internal::CaveatKind;
using stampede::internal::LineKind;

// A call that stock Linux has, and that a program was refused. Many programs only probe for it, and
// then fall back. Until that is clear, a failure is not blamed on the program.
struct Doubt {
  std::string call;
  int task = 0;
  LocalTime at;
  std::uint64_t calls = 0;  // of the machine until then
  bool was_starting = false;
  bool has_fallen_back = false;
};

struct RunRecord {
  stampede::internal::RunNotes notes;
  std::map<std::pair<NodeId, std::string>, Doubt> doubts;  // by what was refused
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_RUN_RECORD_H_
