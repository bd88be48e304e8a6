// The calls about a process itself: its end, its signals, its environment and its memory.
#include <algorithm>
#include <climits>
#include <csignal>
#include <cstring>
#include <linux/futex.h>
#include <string>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include "stampede/hosted/internal/system_calls.h"
#include "stampede/kernel/calls/call_table.h"
#include "stampede/posix/internal/linked_process.h"

namespace stampede::posix::internal {
namespace {

// --- Ending --------------------------------------------------------------------------------------

template <LinkedProcess::Exits kHow>
Result Exit(LinkedProcess& process, int status) {
  process.Exit(status, kHow);
}
Result Abort(LinkedProcess& process) {
  process.Abort("it aborts");
}
Result FailAssertion(LinkedProcess& process, const char* assertion, const char* file,
                     unsigned line) {
  process.env().Log("the assertion in {}:{} fails", std::string(file), line);
  process.Abort("its assertion fails: " + std::string(assertion));
}
template <LinkedProcess::ExitHandlers LinkedProcess::*kList>
Result AtExit(LinkedProcess& process, void (*handler)(void*), void* argument) {
  (process.*kList).push_back({handler, nullptr, argument});
  return 0;
}
Result OnExit(LinkedProcess& process, void (*handler)(int, void*), void* argument) {
  process.at_exit.push_back({nullptr, handler, argument});
  return 0;
}

// --- Signals. None comes from outside. -----------------------------------------------------------

Result Raise(LinkedProcess& process, int signal) {
  if (signal == SIGABRT) return Abort(process);
  if (signal == 0) return 0;
  if (sigismember(&process.blocked_signals, signal) == 0 && process.Handle(signal)) return 0;
  return process.Lacks("with the signal " + std::to_string(signal));
}
Result RaiseInThread(LinkedProcess& process, pthread_t, int signal) {
  return Raise(process, signal);
}
// The node has no other process, so the id in an old pid file names none.
Result SendSignal(LinkedProcess& process, pid_t to, int signal) {
  return to == 0 || to == process.id || to == -process.id ? Raise(process, signal) : -ESRCH;
}
Result SetAction(LinkedProcess& process, int signal, const struct sigaction* action,
                 struct sigaction* old) {
  if (signal < 1 || signal >= NSIG ||
      (action != nullptr && (signal == SIGKILL || signal == SIGSTOP)))
    return -EINVAL;
  struct sigaction& stored = process.signal_actions[signal];
  const struct sigaction before = std::exchange(stored, action != nullptr ? *action : stored);
  if (old != nullptr) *old = before;
  return 0;
}
template <unsigned kFlags = 0>
Result SetHandler(LinkedProcess& process, int signal, void (*handler)(int)) {
  struct sigaction action {};
  action.sa_flags = static_cast<int>(kFlags);
  action.sa_handler = handler;
  const Result error = SetAction(process, signal, &action, &action);
  return error != 0 ? error : reinterpret_cast<Result>(action.sa_handler);
}
Result SetSignalMask(LinkedProcess& process, int how, const sigset_t* given, sigset_t* old) {
  const sigset_t before = process.blocked_signals;
  for (int signal = 1; given != nullptr && signal < NSIG; ++signal) {
    const bool is_named = sigismember(given, signal) == 1;
    if (is_named && how != SIG_UNBLOCK) sigaddset(&process.blocked_signals, signal);
    if (is_named ? how == SIG_UNBLOCK : how == SIG_SETMASK)
      sigdelset(&process.blocked_signals, signal);
  }
  if (old != nullptr) *old = before;
  return 0;
}

// The older calls, of System V and of BSD.
Result Ignore(LinkedProcess& process, int signal) {
  return std::min<Result>(SetHandler(process, signal, SIG_IGN), 0);
}
template <int kHow>
Result MaskOne(LinkedProcess& process, int signal) {
  sigset_t one{};
  return sigaddset(&one, signal) != 0 ? -EINVAL : SetSignalMask(process, kHow, &one, nullptr);
}
Result SetDisposition(LinkedProcess& process, int signal, void (*handler)(int)) {
  const bool was_held = sigismember(&process.blocked_signals, signal) == 1;
  const bool holds = handler == SIG_HOLD;
  const Result old =
      SetHandler(process, signal, holds ? process.signal_actions[signal].sa_handler : handler);
  if (old < 0) return old;
  holds ? MaskOne<SIG_BLOCK>(process, signal) : MaskOne<SIG_UNBLOCK>(process, signal);
  return was_held ? reinterpret_cast<Result>(SIG_HOLD) : old;
}
template <int kHow>
Result MaskByBits(LinkedProcess& process, unsigned bits) {
  sigset_t given{};
  Result old = 0;
  for (int signal = 1; signal < 32; ++signal) {
    if ((bits >> (signal - 1) & 1) != 0) sigaddset(&given, signal);
    old |= Result{sigismember(&process.blocked_signals, signal)} << (signal - 1);
  }
  SetSignalMask(process, kHow, &given, nullptr);
  return old;
}

// --- What a process knows of itself --------------------------------------------------------------

Result ProcessId(LinkedProcess& process) {
  return process.id;
}
Result SetVariable(LinkedProcess& process, const char* name, const char* value, int overwrites) {
  if (*name == 0 || std::strchr(name, '=') != nullptr) return -EINVAL;
  process.SetVariable(std::string(name) + "=" + value, overwrites != 0);
  return 0;
}
Result PutVariable(LinkedProcess& process, const char* entry) {
  if (std::strchr(entry, '=') == nullptr) return unsetenv(entry);
  process.SetVariable(entry, /*overwrites=*/true);
  return 0;
}

// A constructor of a shared library may have made a real key before the process began.
Result CreateKey(LinkedProcess& process, pthread_key_t* key) {
  *key = static_cast<pthread_key_t>(PTHREAD_KEYS_MAX + process.keys.size());
  process.keys[*key] = nullptr;
  return 0;
}
Result GetOfKey(LinkedProcess& process, pthread_key_t key) {
  return AsResult(process.keys[key]);
}
Result SetOfKey(LinkedProcess& process, pthread_key_t key, void* value) {
  process.keys[key] = value;
  return 0;
}

// --- Memory --------------------------------------------------------------------------------------

Result CopyAtMost(LinkedProcess& process, const char* text, std::size_t most) {
  const std::size_t size = strnlen(text, most);
  void* const copy = process.arena().Allocate(size + 1);
  return copy == nullptr ? -ENOMEM : AsResult(std::memcpy(copy, text, size));
}
Result CopyText(LinkedProcess& process, const char* text) {
  return CopyAtMost(process, text, std::strlen(text));
}

char* EndOfPages(char* begin, std::size_t size) {
  const auto page = static_cast<std::size_t>(getpagesize());
  return begin + (size + page - 1) / page * page;
}
void ForgetPages(LinkedProcess& process, char* begin, std::size_t size) {
  char* const end = EndOfPages(begin, size);
  for (const auto& [first, last] : std::exchange(process.mappings, {})) {
    if (first < begin) process.mappings[first] = std::min(last, begin);
    if (last > end) process.mappings[std::max(first, end)] = last;
  }
}
Result NotePages(LinkedProcess& process, void* mapped, std::size_t size) {
  if (mapped == MAP_FAILED) return -errno;
  char* const begin = static_cast<char*>(mapped);
  ForgetPages(process, begin, size);
  process.mappings[begin] = EndOfPages(begin, size);
  return AsResult(mapped);
}
Result MapPages(LinkedProcess& process, void* at, std::size_t size, int protection, int flags) {
  if ((flags & MAP_ANONYMOUS) == 0) return process.Lacks("of a file");
  return NotePages(process, mmap(at, size, protection, flags, -1, 0), size);
}
Result UnmapPages(LinkedProcess& process, char* begin, std::size_t size) {
  if (munmap(begin, size) != 0) return -errno;
  ForgetPages(process, begin, size);
  return 0;
}
Result RemapPages(LinkedProcess& process, char* begin, std::size_t size, std::size_t new_size,
                  int flags, void* to) {
  void* const moved = mremap(begin, size, new_size, flags, to);
  if (moved != MAP_FAILED) ForgetPages(process, begin, size);
  return NotePages(process, moved, new_size);
}

// --- syscall() -----------------------------------------------------------------------------------

Result SystemCall(LinkedProcess& process, std::int64_t number, std::int64_t a, std::int64_t b,
                  std::int64_t c, std::int64_t d, std::int64_t e, std::int64_t f) {
  if (const auto* const call = CallTable::OfKernel().Find(number))
    return call->handler(process, {a, b, c, d, e, f});
  if (number == SYS_gettid || number == SYS_getpid) return process.id;
  if (number == SYS_futex && (b & FUTEX_CMD_MASK) == FUTEX_WAKE) return 0;
  // Libraries try these, and fall back on older calls.
  if (number == SYS_statx || number == SYS_io_uring_setup || number == SYS_copy_file_range)
    return -ENOSYS;
  return process.Lacks("for " + hosted::internal::NameOfSystemCall(number));
}

// No signal ever comes, so a timer can only be switched off.
Result SetIntervalTimer(LinkedProcess& process, int, const itimerval* setting, itimerval* old) {
  if (setting != nullptr && timerisset(&setting->it_value))
    return process.Lacks("to start a timer");
  if (old != nullptr) *old = {};
  return 0;
}
Result SetAlarm(LinkedProcess& process, unsigned seconds) {
  if (seconds != 0) return process.Lacks("to start a timer");
  return 0;
}

}  // namespace

void AddProcessCalls(CallTable& table) {
  using enum Call;
  table.Add<Exit<LinkedProcess::Exits::kNormally>>(k_exit);
  table.Add<Exit<LinkedProcess::Exits::kQuickly>>(k_quick_exit);
  table.Add<Exit<LinkedProcess::Exits::kAtOnce>>(k__exit, k__Exit);
  table.Add<Succeed>(k_openlog, k_closelog, k___register_atfork, k_siginterrupt, k_tss_delete);
  table.Add<Abort>(k_abort);
  table.Add<FailAssertion>(k___assert_fail);
  table.Add<AtExit<&LinkedProcess::at_exit>>(k___cxa_atexit);
  table.Add<AtExit<&LinkedProcess::at_exit_of_thread>>(k___cxa_thread_atexit_impl);
  table.Add<AtExit<&LinkedProcess::at_quick_exit>>(k___cxa_at_quick_exit);
  table.Add<OnExit>(k_on_exit);
  table.Add<RaiseInThread>(k_pthread_kill);
  table.Add<Raise>(k_raise);
  table.Add<SendSignal>(k_kill);
  table.Add<SetAction>(k_sigaction);
  table.Add<SetHandler<>>(k_signal);
  table.Add<SetHandler<SA_RESETHAND>>(k___sysv_signal);  // what signal() means in strict C
  table.Add<SetDisposition>(k_sigset);
  table.Add<Ignore>(k_sigignore);
  table.Add<MaskOne<SIG_BLOCK>>(k_sighold);
  table.Add<MaskOne<SIG_UNBLOCK>>(k_sigrelse);
  table.Add<MaskByBits<SIG_BLOCK>>(k_sigblock);
  table.Add<MaskByBits<SIG_SETMASK>>(k_sigsetmask);
  table.Add<SetSignalMask>(k_sigprocmask, k_pthread_sigmask);
  table.Add<ProcessId>(k_getpid, k_gettid, k_setsid);
  table.Add<SetVariable>(k_setenv);
  table.Add<PutVariable>(k_putenv);
  table.Add<CreateKey>(k_pthread_key_create, k_tss_create);
  table.Add<Succeed>(k_pthread_key_delete, k_mlockall);
  table.Add<GetOfKey, Fails::kNever>(k_pthread_getspecific, k_tss_get);
  table.Add<SetOfKey, Fails::kNever>(k_pthread_setspecific, k_tss_set);
  table.Add<CopyAtMost, Fails::kWithNull>(k_strndup);
  table.Add<CopyText, Fails::kWithNull>(k_strdup);
  table.Add<MapPages>(k_mmap, k_mmap64);
  table.Add<UnmapPages>(k_munmap);
  table.Add<RemapPages>(k_mremap);
  table.Add<SystemCall>(k_syscall);
  table.Add<SetIntervalTimer>(k_setitimer);
  table.Add<SetAlarm>(k_alarm);
}

}  // namespace stampede::posix::internal
