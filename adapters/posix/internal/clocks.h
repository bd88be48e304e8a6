// The clocks of a process. All follow the clock of its node.
#ifndef STAMPEDE_POSIX_INTERNAL_CLOCKS_H_
#define STAMPEDE_POSIX_INTERNAL_CLOCKS_H_

#include <algorithm>
#include <cstdint>
#include <ctime>
#include <optional>

#include "stampede/core/time.h"

namespace stampede::posix::internal {

// What the clock reads when the node's own reads 0; nothing if there is no such clock. A node's
// clock may start an hour before 0.
inline std::optional<Duration> OriginOf(clockid_t clock) {
  switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
    case CLOCK_TAI: return Seconds(1'700'000'000);
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_BOOTTIME:
    case CLOCK_PROCESS_CPUTIME_ID:
    case CLOCK_THREAD_CPUTIME_ID: return Seconds(100'000);
    default: return std::nullopt;
  }
}

inline bool IsValid(const timespec& time) {
  return time.tv_sec >= 0 && 0 <= time.tv_nsec && time.tv_nsec < 1'000'000'000;
}
// Rounds up, so that no wait is too short.
inline Duration SpanOf(const timespec& time) {
  constexpr std::int64_t kMostSeconds = std::int64_t{1} << 40;
  return Seconds(std::min<std::int64_t>(time.tv_sec, kMostSeconds)) +
         Microseconds((time.tv_nsec + 999) / 1'000);
}
inline timespec TimespecOf(Duration span) {
  return {span.microseconds() / 1'000'000, span.microseconds() % 1'000'000 * 1'000};
}
// When the clock reads `time`. REQUIRES: it exists.
inline LocalTime TimeOn(clockid_t clock, const timespec& time) {
  return LocalTime() + (SpanOf(time) - *OriginOf(clock));
}

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_CLOCKS_H_
