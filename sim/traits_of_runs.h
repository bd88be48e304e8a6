// What generic code may ask about a protocol whose nodes are real processes.
#ifndef STAMPEDE_SIM_TRAITS_OF_RUNS_H_
#define STAMPEDE_SIM_TRAITS_OF_RUNS_H_

#include <cstdint>

#include "stampede/sim/names.h"

namespace stampede {

// A run takes seconds, and a start many steps. So faults are few and paced by the protocol's
// timeout, and the shrinker has few tries.
inline bool RunsAreSlow(const Vocabulary& words) {
  return words.traits.runs_are_slow;
}

// These bits of a run seed name the start from which the run goes on.
inline constexpr int kStartShift = 40;
inline constexpr std::uint64_t kStartBits = std::uint64_t{0xFF} << kStartShift;

// Messages, timers and states are those of a kernel. They tell a reader nothing, and a scenario
// cannot aim at them; what the nodes print tells the story.
inline bool StepsAreOpaque(const Vocabulary& words) {
  return words.traits.steps_are_opaque;
}

// The nodes have threads, which can stall.
inline bool HasThreads(const Vocabulary& words) {
  return words.traits.has_threads;
}

// A process can fail while its machine stays up: see IsOfServers().
inline bool HasServerFaults(const Vocabulary& words) {
  return words.traits.has_server_faults;
}

// On Linux a sync returns while the disk is full. Only binaries get `hung-disk` in hunts, so for
// other nodes `full-disk` is the fault that blocks syncs.
inline bool FullDiskBlocksSyncs(const Vocabulary& words) {
  return !words.is_of_binaries();
}

}  // namespace stampede

#endif  // STAMPEDE_SIM_TRAITS_OF_RUNS_H_
