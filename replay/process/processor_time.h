#ifndef STAMPEDE_REPLAY_PROCESS_PROCESSOR_TIME_H_
#define STAMPEDE_REPLAY_PROCESS_PROCESSOR_TIME_H_

#include <chrono>
#include <sys/resource.h>

#include "stampede/replay/process/helpers.h"

namespace stampede::internal {

// The processor time used by this process (RUSAGE_SELF), or by its descendants that have ended
// (RUSAGE_CHILDREN). The helpers of a process count as part of it.
inline std::chrono::microseconds ProcessorTime(int who) {
  rusage usage{};
  getrusage(who, &usage);
  const auto time = [](const timeval& value) {
    return std::chrono::seconds(value.tv_sec) + std::chrono::microseconds(value.tv_usec);
  };
  const auto helpers = who == RUSAGE_SELF ? OwnHelpers().Time() : OwnHelpers().unreported();
  return time(usage.ru_utime) + time(usage.ru_stime) +
         std::chrono::duration_cast<std::chrono::microseconds>(helpers);
}

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_PROCESS_PROCESSOR_TIME_H_
