// The calls about clocks, sleep and futexes.
#include <climits>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include "stampede/kernel/clocks.h"
#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {
namespace {

// These agree with the vDSO, whose clock moves on with each look.
timespec TimeOn(Machine& machine, clockid_t clock) {
  const std::int64_t now = machine.ReadClock(clock == CLOCK_REALTIME ||
                                             clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI);
  return {now / 1'000'000'000, now % 1'000'000'000};
}
// The processor time of a process or thread. Nothing if there is none of that id.
std::optional<std::int64_t> UsedOn(Machine& machine, clockid_t clock) {
  const bool is_of_thread = clock < 0 ? (clock & 4) != 0 : clock == CLOCK_THREAD_CPUTIME_ID;
  const int id = clock < 0 ? ~(clock >> 3) : 0;
  for (const auto& one : machine.threads()) {
    if (id == 0 ? one.get() == &machine.thread() : id == (is_of_thread ? one->id : one->task->id))
      return is_of_thread ? one->processor_time : one->task->processor_time;
  }
  return std::nullopt;
}
Result GetTime(Machine& machine, clockid_t clock, Pointer<timespec> time) {
  if (!machine.system().clocks.OriginOf(clock).has_value()) return -EINVAL;
  timespec now = TimeOn(machine, clock);
  if (Clocks::IsOfProcessor(clock)) {
    const std::optional<std::int64_t> used = UsedOn(machine, clock);
    if (!used.has_value()) return -EINVAL;
    now = {*used / 1'000'000'000, *used % 1'000'000'000};
  }
  time.Set(now);
  return 0;
}
Result GetTimeOfDay(Machine& machine, Pointer<timeval> time) {
  const timespec now = TimeOn(machine, CLOCK_REALTIME);
  time.Set({now.tv_sec, now.tv_nsec / 1'000});
  return 0;
}

LocalTime DeadlineOf(Machine& machine, clockid_t clock, bool is_absolute, const timespec& time) {
  const Clocks& clocks = machine.system().clocks;
  if (!IsValid(time) || !clocks.OriginOf(clock).has_value()) throw BadCall{EINVAL};
  return is_absolute ? clocks.TimeOn(clock, time) : machine.env().Now() + SpanOf(time);
}

Result SleepOnClock(Machine& machine, clockid_t clock, int flags, Pointer<timespec> time,
                    Pointer<timespec> left) {
  const bool is_absolute = (flags & TIMER_ABSTIME) != 0;
  const LocalTime deadline = DeadlineOf(machine, clock, is_absolute, time.Get());
  // Go sleeps for 3 us before it steals a goroutine that was just woken. If that were rounded up,
  // the waker's thread would always run it.
  constexpr Duration kShortSleep = Microseconds(5);
  if (const Duration span = deadline - machine.env().Now(); machine.varies_threads() &&
                                                            !is_absolute && span <= kShortSleep &&
                                                            machine.threads().size() > 1) {
    machine.PassTime(span);
    machine.GiveWay();
    return 0;
  }
  machine.NotePolling();
  machine.WaitUntil([] { return false; }, deadline);
  if (machine.thread().was_interrupted && !is_absolute)
    left.Set(TimespecOf(std::max(deadline - machine.env().Now(), Duration())));
  return 0;
}
Result SleepAWhile(Machine& machine, Pointer<timespec> time, Pointer<timespec> left) {
  return SleepOnClock(machine, CLOCK_MONOTONIC, 0, time, left);
}

Result YieldProcessor(Machine& machine) {
  machine.NotePolling();
  machine.Yield();
  return 0;
}

// A wait may end for no reason, says futex(2). So sets of bits are not told apart, and a requeue
// wakes all.
Result Futex(Machine& machine, Pointer<int> futex, int operation, int value,
             Pointer<timespec> timeout) {
  const int command = operation & FUTEX_CMD_MASK;
  const bool is_shared = (operation & FUTEX_PRIVATE_FLAG) == 0;
  if (command == FUTEX_WAKE) return machine.WakeFutex(futex.address, value, is_shared);
  if (command == FUTEX_WAKE_BITSET || command == FUTEX_REQUEUE || command == FUTEX_CMP_REQUEUE)
    return machine.WakeFutex(futex.address, INT_MAX, is_shared);
  if (command == FUTEX_WAKE_OP) return machine.Lacks("with FUTEX_WAKE_OP", ENOSYS);
  if (command != FUTEX_WAIT && command != FUTEX_WAIT_BITSET)
    return machine.Refuse("futexes with priority inheritance", ENOSYS);
  std::optional<LocalTime> deadline;
  const clockid_t clock =
      (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  if (timeout) deadline = DeadlineOf(machine, clock, command == FUTEX_WAIT_BITSET, timeout.Get());
  machine.NotePolling();
  if (futex.Get() != value) return -EAGAIN;
  Thread& thread = machine.thread();
  thread.futex = futex.address;
  machine.CheckForDeadlock();
  const bool is_woken = machine.WaitUntil([&thread] { return thread.futex == 0; }, deadline);
  thread.futex = 0;
  if (is_woken) return 0;
  if (!timeout) return -EAGAIN;  // a signal has come, and SA_RESTART repeats the call
  return thread.was_interrupted ? -EINTR : -ETIMEDOUT;
}

}  // namespace

void AddWaitCalls(CallTable& calls) {
  STAMPEDE_OWN_CALL(clock_gettime, GetTime);
  STAMPEDE_OWN_CALL(gettimeofday, GetTimeOfDay);
  STAMPEDE_OWN_CALL(clock_nanosleep, SleepOnClock);
  STAMPEDE_OWN_CALL(nanosleep, SleepAWhile);
  STAMPEDE_OWN_CALL(sched_yield, YieldProcessor);
  STAMPEDE_OWN_CALL(futex, Futex);
}

}  // namespace stampede::kernel
