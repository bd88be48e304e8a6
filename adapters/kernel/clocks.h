// The clocks of a process. All follow the clock of its node.
#ifndef STAMPEDE_KERNEL_CLOCKS_H_
#define STAMPEDE_KERNEL_CLOCKS_H_

#include <algorithm>
#include <cstdint>
#include <ctime>
#include <optional>

#include "stampede/core/process/fault_hits.h"
#include "stampede/core/values/time.h"

namespace stampede::kernel {

// A timer that comes this late shows that the node was paused, or that its clock has jumped.
inline constexpr Duration kLeastStall = Milliseconds(50);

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
// What each clock reads when the node's own reads 0. A node's clock may start an hour before 0.
struct Clocks {
  static constexpr Duration kDate = Seconds(1'700'000'000);

  // The negative ones come from clock_getcpuclockid(3) and pthread_getcpuclockid(3).
  static bool IsOfProcessor(clockid_t clock) {
    return clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID ||
           (clock < 0 && (clock & 3) != 3);
  }
  // Nothing if there is no such clock.
  std::optional<Duration> OriginOf(clockid_t clock) const {
    if (IsOfProcessor(clock)) return uptime;
    switch (clock) {
      case CLOCK_REALTIME:
      case CLOCK_REALTIME_COARSE:
      case CLOCK_TAI: return wall - set_back;
      case CLOCK_MONOTONIC:
      case CLOCK_MONOTONIC_COARSE:
      case CLOCK_MONOTONIC_RAW:
      case CLOCK_BOOTTIME: return uptime;
      default: return std::nullopt;
    }
  }
  void NoteReadOfWall() const {
    if (set_back > Duration())
      stampede::internal::NoteSymptom(stampede::internal::FaultHit::kClockSetBack);
  }
  // When the clock reads `time`. REQUIRES: it exists.
  LocalTime TimeOn(clockid_t clock, const timespec& time) const {
    return LocalTime() + (SpanOf(time) - *OriginOf(clock));
  }
  // The wall clock never lags by more than `most`. If it would, it is put right instead.
  void SetBack(Duration by, Duration most) { wall = date - wall + by > most ? date : wall - by; }

  Duration date = kDate;
  Duration wall = date;
  Duration set_back = {};  // by the fault `clock-set-back`, while that lasts
  Duration uptime = Seconds(100'000);
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_CLOCKS_H_
