// The calls about time and random numbers.
#include <bit>
#include <cstdlib>
#include <ctime>
#include <sys/time.h>

#include "stampede/posix/internal/call_table.h"
#include "stampede/posix/internal/clocks.h"
#include "stampede/posix/internal/devices.h"
#include "stampede/posix/internal/process.h"

namespace stampede::posix::internal {
namespace {

// --- Clocks --------------------------------------------------------------------------------------

Result ReadClock(Process& process, clockid_t clock, timespec* time) {
  const auto origin = OriginOf(clock);
  if (!origin.has_value()) return -EINVAL;
  process.NotePolling();
  *time = TimespecOf(process.env().Now() - LocalTime() + *origin);
  return 0;
}
Result Resolution(Process&, clockid_t clock, timespec* resolution) {
  if (resolution != nullptr) *resolution = TimespecOf(Microseconds(1));
  return OriginOf(clock).has_value() ? 0 : -EINVAL;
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

// The time zone is UTC, whatever that of the hunt.
Result LocalDateInto(Process&, const time_t* time, tm* date) {
  return ResultOf(gmtime_r(time, date));
}
Result LocalDate(Process& process, const time_t* time) {
  return LocalDateInto(process, time, &process.library.date);
}
Result ShowDate(Process& process, const tm* date) {
  return ResultOf(date == nullptr ? nullptr : asctime_r(date, process.library.text_of_date.data()));
}
Result ShowTimeIn(Process&, const time_t* time, char* text) {
  tm date{};
  return ResultOf(gmtime_r(time, &date) == nullptr ? nullptr : asctime_r(&date, text));
}
Result ShowTime(Process& process, const time_t* time) {
  return ShowDate(process, gmtime_r(time, &process.library.date));
}
Result TimeOfDate(Process&, tm* date) {
  return timegm(date);
}

// --- Sleeping. No signal ever comes. -------------------------------------------------------------

void SleepUntil(Process& process, std::optional<LocalTime> deadline) {
  process.NotePolling();
  process.WaitUntil([] { return false; }, deadline);
}
Result SleepOn(Process& process, clockid_t clock, int flags, const timespec* time) {
  if (!OriginOf(clock).has_value() || !IsValid(*time)) return EINVAL;
  SleepUntil(process, (flags & TIMER_ABSTIME) != 0 ? TimeOn(clock, *time)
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
  const bool is_date = SpanOf(*time) * 2 > *OriginOf(CLOCK_REALTIME);
  return AwaitThreadOn(process, condition, mutex, is_date ? CLOCK_REALTIME : CLOCK_MONOTONIC, time);
}

// --- Random numbers ------------------------------------------------------------------------------

// These follow from their seed, as the real ones do. Nodes that set none draw the same numbers.
Result Random(Process& process) {
  std::int32_t number = 0;
  random_r(&process.random, &number);
  return number;
}
Result SeedRandom(Process& process, unsigned seed) {
  return srandom_r(seed, &process.random);
}
template <class Number, int (*kDraw)(drand48_data*, Number*)>
Result Random48(Process& process) {
  Number number = 0;
  kDraw(&process.random48, &number);
  return std::bit_cast<Result>(number);
}
Result Seed48(Process& process, std::int64_t seed) {
  return srand48_r(seed, &process.random48);
}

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
  table.Add<ReadClock>(k_clock_gettime);
  table.Add<Resolution>(k_clock_getres);
  table.Add<TimeOfDay>(k_gettimeofday);
  table.Add<TimeInSeconds>(k_time);
  table.Add<TimeOfC>(k_timespec_get);
  table.Add<ProcessorTime>(k_clock);
  table.Add<LocalDateInto>(k_localtime_r);
  table.Add<LocalDate>(k_localtime, k_gmtime);
  table.Add<ShowDate>(k_asctime);
  table.Add<ShowTime>(k_ctime);
  table.Add<ShowTimeIn>(k_ctime_r);
  table.Add<TimeOfDate, Fails::kNever>(k_mktime);
  table.Add<Succeed>(k_tzset);
  table.Add<SleepOn, Fails::kNever>(k_clock_nanosleep);
  table.Add<SleepFor>(k_nanosleep, k_thrd_sleep);
  table.Add<SleepSeconds>(k_sleep);
  table.Add<SleepMicroseconds>(k_usleep);
  table.Add<AwaitSignal>(k_pause, k_sigwait, k_sigwaitinfo, k_sigsuspend);
  table.Add<AwaitSignalFor>(k_sigtimedwait);
  table.Add<Yield>(k_sched_yield, k_thrd_yield);
  table.Add<AwaitThread>(k_pthread_cond_wait);
  table.Add<AwaitThreadOn, Fails::kNever>(k_pthread_cond_clockwait);
  table.Add<AwaitThreadUntil, Fails::kNever>(k_pthread_cond_timedwait);
  table.Add<Random>(k_rand, k_random);
  table.Add<SeedRandom>(k_srand, k_srandom);
  table.Add<Random48<std::int64_t, lrand48_r>, Fails::kNever>(k_lrand48);
  table.Add<Random48<std::int64_t, mrand48_r>, Fails::kNever>(k_mrand48);
  table.Add<Random48<double, drand48_r>, Fails::kNever>(k_drand48);
  table.Add<Seed48>(k_srand48);
  table.Add<RandomBytes>(k_getrandom, k_arc4random_buf);
  table.Add<Entropy>(k_getentropy);
  table.Add<RandomWord>(k_arc4random, k_random_device);
  table.Add<RandomBelow>(k_arc4random_uniform);
}

}  // namespace stampede::posix::internal
