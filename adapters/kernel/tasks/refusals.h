// The calls that binaries did not get, for the summary of a hunt. The children of the hunt share
// the lists with it.
#ifndef STAMPEDE_KERNEL_TASKS_REFUSALS_H_
#define STAMPEDE_KERNEL_TASKS_REFUSALS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stampede::kernel {

enum class Refusal : std::uint8_t {
  kAsLinuxMay,
  kIgnored,      // it succeeds, and has no effect
  kLacked,       // every Linux has it
  kFailure,      // no call, but what has failed after one that was lacked
  kGuessedSpin,  // no call, but the place of a thread that the real clock has preempted
  kOpenSpin,     // of one that was never released
  kNoSites,      // no call, but a file in which threads cannot stall
  kOpenPair,     // no call, but an action that has failed and that nothing has undone
  kRealCpuid,    // a thread is pinned, and cpuid does not say so
};

void NoteRefusal(Refusal kind, std::string_view what);
// Sorted. REQUIRES: the hunt has called this before it had children.
std::vector<std::string> RefusalsOf(Refusal kind);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_REFUSALS_H_
