// The calls about time and random numbers.
#include <ctime>
#include <sys/time.h>
#include <sys/times.h>

#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/clocks.h"
#include "stampede/kernel/disk/devices.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

// --- Clocks --------------------------------------------------------------------------------------

Result ReadClock(Process& process, clockid_t clock, timespec* time) {
  const auto origin = process.system().clocks.OriginOf(clock);
  if (!origin.has_value()) return -EINVAL;
  process.NotePolling();
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI)
    process.system().clocks.NoteReadOfWall();
  const Duration passed = process.env().Now() - LocalTime() + *origin;
  *time =
      TimespecOf(Clocks::IsOfProcessor(clock) ? process.processor_time().value_or(passed) : passed);
  return 0;
}
Result Resolution(Process& process, clockid_t clock, timespec* resolution) {
  if (resolution != nullptr) *resolution = TimespecOf(Microseconds(1));
  return process.system().clocks.OriginOf(clock).has_value() ? 0 : -EINVAL;
}
Result TimeOfDay(Process& process, timeval* time) {
  timespec now{};
  ReadClock(process, CLOCK_REALTIME, &now);
  if (time != nullptr) *time = {now.tv_sec, now.tv_nsec / 1'000};
  return 0;
}
Result TimeInSeconds(Process& process, time_t* seconds) {
  timeval now{};
  TimeOfDay(process, &now);
  if (seconds != nullptr) *seconds = now.tv_sec;
  return now.tv_sec;
}
Result TimeOfC(Process& process, timespec* time, int base) {
  return base == TIME_UTC && ReadClock(process, CLOCK_REALTIME, time) == 0 ? base : 0;
}
Result ProcessorTime(Process& process) {
  timespec now{};
  ReadClock(process, CLOCK_PROCESS_CPUTIME_ID, &now);
  return SpanOf(now).microseconds();
}
Result Ticks(Process& process, tms* used) {
  constexpr std::int64_t kMicrosecondsPerTick = 10'000;
  if (used != nullptr) *used = {ProcessorTime(process) / kMicrosecondsPerTick, 0, 0, 0};
  timespec now{};
  ReadClock(process, CLOCK_MONOTONIC, &now);
  return SpanOf(now).microseconds() / kMicrosecondsPerTick;
}

// --- Sleeping ------------------------------------------------------------------------------------

void SleepUntil(Process& process, std::optional<LocalTime> deadline) {
  process.NotePolling();
  process.WaitUntil([] { return false; }, deadline);
}
Result SleepOn(Process& process, clockid_t clock, int flags, const timespec* time) {
  if (!process.system().clocks.OriginOf(clock).has_value() || !IsValid(*time)) return EINVAL;
  SleepUntil(process, (flags & TIMER_ABSTIME) != 0 ? process.system().clocks.TimeOn(clock, *time)
                                                   : process.env().Now() + SpanOf(*time));
  return 0;
}
Result SleepFor(Process& process, const timespec* time) {
  return -SleepOn(process, CLOCK_MONOTONIC, 0, time);
}
Result SleepSeconds(Process& process, unsigned seconds) {
  SleepUntil(process, process.env().Now() + Seconds(seconds));
  return 0;
}
Result SleepMicroseconds(Process& process, unsigned microseconds) {
  SleepUntil(process, process.env().Now() + Microseconds(microseconds));
  return 0;
}
Result AwaitSignal(Process& process) {
  SleepUntil(process, std::nullopt);
  return 0;
}
Result AwaitSignalFor(Process& process, const void*, void*, const timespec* time) {
  if (time == nullptr) return AwaitSignal(process);
  const Result slept = SleepFor(process, time);
  return slept != 0 ? slept : -EAGAIN;
}
Result Yield(Process& process) {
  process.NotePolling();
  return 0;
}

Result AwaitThread(Process& process) {
  process.Fail("the program waits for no other thread: pthread_cond_wait()");
}
Result AwaitThreadOn(Process& process, void*, void*, clockid_t clock, const timespec* time) {
  const Result error = SleepOn(process, clock, TIMER_ABSTIME, time);
  return error != 0 ? error : ETIMEDOUT;
}
// The condition variable knows its clock. But the two clocks are decades apart.
Result AwaitThreadUntil(Process& process, void* condition, void* mutex, const timespec* time) {
  const bool is_date = SpanOf(*time) * 2 > Clocks::kDate;
  return AwaitThreadOn(process, condition, mutex, is_date ? CLOCK_REALTIME : CLOCK_MONOTONIC, time);
}

// --- Random numbers ------------------------------------------------------------------------------

Result RandomBytes(Process& process, char* bytes, std::size_t size) {
  FillRandomly(process, {bytes, size});
  return static_cast<Result>(size);
}
Result Entropy(Process& process, char* bytes, std::size_t size) {
  constexpr std::size_t kMost = 256;
  return size > kMost ? -EIO : RandomBytes(process, bytes, size) * 0;
}
Result RandomWord(Process& process) {
  return static_cast<std::uint32_t>(process.env().Random());
}
Result RandomBelow(Process& process, std::uint32_t bound) {
  return bound == 0 ? 0 : process.env().Random(0, bound - 1);
}

}  // namespace

void AddTimeCalls(CallTable& table) {
  using enum Call;
  table.Add<ReadClock>(k_clock_gettime).Is(STAMPEDE_CALL(clock_gettime), {kAny, kOut<timespec>});
  table.Add<Resolution>(k_clock_getres)
      .Is(STAMPEDE_CALL(clock_getres), {kAny, kOutOrNull<timespec>});
  table.Add<TimeOfDay>(k_gettimeofday).Is(STAMPEDE_CALL(gettimeofday), {kOutOrNull<timeval>});
  table.Add<TimeInSeconds>(k_time).Is(STAMPEDE_OLD_CALL(time), {kOutOrNull<time_t>});
  table.Add<TimeOfC>(k_timespec_get);
  table.Add<ProcessorTime>(k_clock);
  table.Add<Ticks>(k_times);
  table.Add<SleepOn, Fails::kNever>(k_clock_nanosleep);
  table.Add<SleepFor>(k_nanosleep, k_thrd_sleep).Is(STAMPEDE_CALL(nanosleep), {kIn<timespec>});
  table.Add<SleepSeconds>(k_sleep);
  table.Add<SleepMicroseconds>(k_usleep);
  table.Add<AwaitSignal>(k_pause, k_sigwait, k_sigwaitinfo, k_sigsuspend);
  table.Add<AwaitSignalFor>(k_sigtimedwait);
  table.Add<Yield>(k_sched_yield, k_thrd_yield).Is(STAMPEDE_CALL(sched_yield));
  table.Add<AwaitThread>(k_pthread_cond_wait);
  table.Add<AwaitThreadOn, Fails::kNever>(k_pthread_cond_clockwait);
  table.Add<AwaitThreadUntil, Fails::kNever>(k_pthread_cond_timedwait);
  table.Add<RandomBytes>(k_getrandom, k_arc4random_buf).Is(STAMPEDE_CALL(getrandom), {kBytesOut});
  table.Add<Entropy>(k_getentropy);
  table.Add<RandomWord>(k_arc4random, k_random_device);
  table.Add<RandomBelow>(k_arc4random_uniform);
}

}  // namespace stampede::kernel
