// Proves that a thread is in a loop which it cannot leave until somebody else changes its memory.
// The real clock says when to look for such a loop, so nothing may depend on that moment. A thread
// that would have gone on for ever is found in each run of the seed, however fast the host is.
#ifndef STAMPEDE_KERNEL_TASKS_CODE_ENDLESS_LOOP_H_
#define STAMPEDE_KERNEL_TASKS_CODE_ENDLESS_LOOP_H_

#include <cstddef>
#include <map>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/kernel/tasks/guest.h"

namespace stampede::kernel {

struct EndlessLoop {
  bool is_proven = false;  // else only its path may be known
  Address head = 0;
  std::size_t length = 0;                // of a round, in instructions
  std::map<Address, std::size_t> reads;  // with their sizes; without its counters
  bool shares = false;                   // it writes to memory other than the top of its stack
};

// Runs `count` instructions, sets `path` to their addresses, and updates the thread's registers.
// Returns false if one has trapped.
using Stepper = absl::FunctionRef<bool(std::size_t count, std::vector<Address>& path)>;

// Finds loops of up to `steps` / 2 instructions. The thread then stands at the head. After a proof
// its counters hold values that do not depend on the number of rounds so far.
EndlessLoop FindEndlessLoop(const Guest& guest, Registers& registers, Stepper step,
                            std::size_t steps);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_CODE_ENDLESS_LOOP_H_
