// The vDSO that programs get instead of the kernel's: vdso(7). glibc and Go find it by themselves.
#include <ctime>
#include <sys/syscall.h>

#include "stampede/kernel/tasks/stub/channel.h"

namespace stampede::kernel {
namespace {

constexpr std::int64_t kBillion = 1'000'000'000;

// A loop that only watches the clock must let time pass, and other threads run.
std::int64_t Now(bool is_wall) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  volatile ClockPage& clocks = reinterpret_cast<Channel*>(kChannelAt)->clocks;
  clocks.looks = clocks.looks - 1;
  if (std::int64_t number = SYS_sched_yield; clocks.looks < 0)
    asm volatile("syscall" : "+a"(number) : : "rcx", "r11", "memory");
  clocks.uptime = clocks.uptime + kNanosecondsOfALook;
  if (is_wall) clocks.has_read_wall = 1;
  return clocks.uptime + (is_wall ? clocks.wall_ahead : 0);
}

int Split(std::int64_t now, std::int64_t unit, std::int64_t* parts) {
  if (parts == nullptr) return 0;
  parts[0] = now / kBillion;
  parts[1] = now % kBillion / unit;
  return 0;
}

}  // namespace

// NOLINTBEGIN: the kernel has chosen these names.
extern "C" {
int __vdso_clock_gettime(int clock, std::int64_t* time) {
  if (clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID ||
      clock > CLOCK_TAI) {
    std::int64_t result = SYS_clock_gettime;
    asm volatile("syscall"
                 : "+a"(result)
                 : "D"(std::int64_t{clock}), "S"(time)
                 : "rcx", "r11", "memory");
    return static_cast<int>(result);
  }
  return Split(Now(clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI),
               1, time);
}
int __vdso_gettimeofday(std::int64_t* time, void*) {
  return Split(Now(true), 1'000, time);
}
std::int64_t __vdso_time(std::int64_t* time) {
  const std::int64_t seconds = Now(true) / kBillion;
  if (time != nullptr) *time = seconds;
  return seconds;
}
}
// NOLINTEND

}  // namespace stampede::kernel
