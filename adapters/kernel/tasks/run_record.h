// What the machines of one run share. Nothing of it outlasts the run.
#ifndef STAMPEDE_KERNEL_TASKS_RUN_RECORD_H_
#define STAMPEDE_KERNEL_TASKS_RUN_RECORD_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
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

// The loops of one program that were taken for spins without a proof.
struct GuessedCode {
  std::set<std::uint64_t> instructions;
  std::size_t longest_round = 0;  // a thread that has found its round stops in it as the seed says
};

struct RunRecord {
  stampede::internal::RunNotes notes;
  std::map<std::pair<NodeId, std::string>, Doubt> doubts;  // by what was refused
  std::map<std::string, GuessedCode> guessed;              // by path
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_RUN_RECORD_H_
