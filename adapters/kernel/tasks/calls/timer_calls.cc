// The calls about timers that send signals.
#include <sys/time.h>

#include "stampede/kernel/clocks.h"
#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {
namespace {

// Returns the setting that it had. A timer on processor time never expires.
itimerspec ExchangeTimer(Machine& machine, Task::Timer& timer,
                         const std::optional<itimerspec>& given, bool is_absolute = false) {
  const LocalTime now = machine.env().Now();
  const itimerspec old = {TimespecOf(timer.interval),
                          TimespecOf(std::max(timer.at.value_or(now) - now, Duration()))};
  if (!given.has_value()) return old;
  if (!IsValid(given->it_value) || !IsValid(given->it_interval)) throw BadCall{EINVAL};
  timer.interval = SpanOf(given->it_interval);
  timer.at.reset();
  if (SpanOf(given->it_value) == Duration()) return old;
  if (Clocks::IsOfProcessor(timer.clock)) {
    machine.Ignore("on processor time");
  } else {
    timer.at = is_absolute ? machine.system().clocks.TimeOn(timer.clock, given->it_value)
                           : now + SpanOf(given->it_value);
  }
  return old;
}

itimerval ExchangeAlarm(Machine& machine, unsigned which, const std::optional<itimerval>& given) {
  if (which > ITIMER_PROF) throw BadCall{EINVAL};
  const auto precise = [](const timeval& time) {
    return timespec{time.tv_sec, time.tv_usec * 1'000};
  };
  const auto rough = [](const timespec& time) {
    return timeval{time.tv_sec, time.tv_nsec / 1'000};
  };
  Task::Timer& timer = machine.task().timers[-1 - static_cast<int>(which)];
  timer.clock = which == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID;
  timer.info.si_signo = SIGALRM;
  timer.info.si_code = SI_KERNEL;
  std::optional<itimerspec> setting;
  if (given.has_value()) setting = {precise(given->it_interval), precise(given->it_value)};
  const itimerspec old = ExchangeTimer(machine, timer, setting);
  return {rough(old.it_interval), rough(old.it_value)};
}
Result SetAlarm(Machine& machine, unsigned which, Pointer<itimerval> given,
                Pointer<itimerval> old) {
  old.Set(ExchangeAlarm(machine, which, given ? given.Get() : itimerval()));
  return 0;
}
Result GetAlarm(Machine& machine, unsigned which, Pointer<itimerval> old) {
  old.Set(ExchangeAlarm(machine, which, std::nullopt));
  return 0;
}
Result Alarm(Machine& machine, unsigned seconds) {
  const timeval left = ExchangeAlarm(machine, ITIMER_REAL, itimerval{{}, {seconds, 0}}).it_value;
  return left.tv_sec + (left.tv_usec > 0 ? 1 : 0);
}

// --- timer_create(2) -----------------------------------------------------------------------------

Task::Timer& TimerOf(Machine& machine, int id) {
  if (id < 0 || !machine.task().timers.contains(id)) throw BadCall{EINVAL};
  return machine.task().timers.at(id);
}

Result CreateTimer(Machine& machine, clockid_t clock, Pointer<sigevent> given, Pointer<int> told) {
  if (!machine.system().clocks.OriginOf(clock).has_value()) return -EINVAL;
  int id = 0;
  while (machine.task().timers.contains(id)) ++id;
  const sigevent event = given ? given.Get() : sigevent{{id}, SIGALRM, SIGEV_SIGNAL, {}};
  const bool signals = event.sigev_notify != SIGEV_NONE;
  if (signals && (event.sigev_signo < 1 || event.sigev_signo > kLastSignal)) return -EINVAL;
  told.Set(id);
  Task::Timer& timer = machine.task().timers[id];
  timer.clock = clock;
  timer.thread = event.sigev_notify == SIGEV_THREAD_ID ? event._sigev_un._tid : 0;
  timer.info.si_signo = signals ? event.sigev_signo : 0;
  timer.info.si_code = SI_TIMER;
  timer.info.si_timerid = id;
  timer.info.si_value = event.sigev_value;
  return 0;
}
Result SetTimer(Machine& machine, int id, int flags, Pointer<itimerspec> given,
                Pointer<itimerspec> old) {
  old.Set(ExchangeTimer(machine, TimerOf(machine, id), given.Get(), (flags & TIMER_ABSTIME) != 0));
  return 0;
}
Result GetTimer(Machine& machine, int id, Pointer<itimerspec> old) {
  old.Set(ExchangeTimer(machine, TimerOf(machine, id), std::nullopt));
  return 0;
}
Result GetOverrun(Machine& machine, int id) {
  return TimerOf(machine, id).info.si_overrun;
}
Result DeleteTimer(Machine& machine, int id) {
  return id >= 0 && machine.task().timers.erase(id) > 0 ? 0 : -EINVAL;
}

}  // namespace

void AddTimerCalls(CallTable& calls) {
  STAMPEDE_OWN_CALL(setitimer, SetAlarm);
  STAMPEDE_OWN_CALL(getitimer, GetAlarm);
  STAMPEDE_OWN_CALL(alarm, Alarm);
  STAMPEDE_OWN_CALL(timer_create, CreateTimer);
  STAMPEDE_OWN_CALL(timer_settime, SetTimer);
  STAMPEDE_OWN_CALL(timer_gettime, GetTimer);
  STAMPEDE_OWN_CALL(timer_getoverrun, GetOverrun);
  STAMPEDE_OWN_CALL(timer_delete, DeleteTimer);
}

}  // namespace stampede::kernel
