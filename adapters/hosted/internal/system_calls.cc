#include "stampede/hosted/internal/system_calls.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <fstream>
#include <pthread.h>
#include <string>
#include <string_view>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

#include "stampede/hosted/internal/sanitizers.h"
#include "stampede/hosted/real_world.h"

namespace stampede::hosted::internal {

constexpr std::int64_t kMostNumber = 512;

std::string NameOfSystemCall(std::int64_t number) {
  if (number < 0 || number >= kMostNumber) return "an unknown one";
#ifdef __x86_64__
    // clang-format off
#define STAMPEDE_NAMED_SYSTEM_CALLS(X) \
  X(read) X(write) X(open) X(close) X(stat) X(fstat) X(lstat) X(poll) X(lseek) X(mmap) X(ioctl) \
  X(pread64) X(pwrite64) X(readv) X(writev) X(access) X(pipe) X(select) X(dup) X(dup2) X(pause) \
  X(nanosleep) X(alarm) X(setitimer) X(sendfile) X(socket) X(connect) X(accept) X(sendto) \
  X(recvfrom) X(sendmsg) X(recvmsg) X(shutdown) X(bind) X(listen) X(socketpair) X(clone) X(fork) \
  X(vfork) X(execve) X(wait4) X(kill) X(semget) X(shmget) X(msgget) X(fcntl) X(flock) X(fsync) \
  X(fdatasync) X(truncate) X(ftruncate) X(chdir) X(fchdir) X(rename) X(mkdir) X(rmdir) X(creat) \
  X(link) X(unlink) X(symlink) X(readlink) X(chmod) X(chown) X(gettimeofday) X(times) X(setsid) \
  X(setuid) X(mknod) X(statfs) X(fstatfs) X(chroot) X(sync) X(mount) X(setxattr) X(getxattr) \
  X(time) X(getdents64) X(timer_create) X(clock_gettime) X(clock_nanosleep) X(epoll_wait) \
  X(epoll_ctl) X(mq_open) X(inotify_init) X(openat) X(mkdirat) X(mknodat) X(newfstatat) \
  X(unlinkat) X(renameat) X(linkat) X(symlinkat) X(readlinkat) X(fchmodat) X(faccessat) \
  X(pselect6) X(ppoll) X(utimensat) X(timerfd_create) X(fallocate) X(accept4) X(eventfd2) \
  X(epoll_create1) X(pipe2) X(getrandom) X(memfd_create) X(statx) X(io_uring_setup) X(io_setup) \
  X(clone3) X(copy_file_range) X(renameat2) X(prctl) X(preadv2) X(pwritev2) X(close_range) \
  X(setgid) X(setgroups) X(setpgid) X(setpriority) X(sched_setaffinity) X(mlock) X(mlockall) \
  X(msync) X(fchmod) X(fchown) X(fsetxattr) X(fgetxattr) X(inotify_add_watch) X(signalfd4) \
  X(sendmmsg) X(recvmmsg) X(getcpu) X(getpgrp) X(getsid) X(getgroups) X(umask) X(faccessat2) \
  X(ptrace) X(unshare) X(setns) X(shmat) X(semop) X(splice) X(inotify_init1) X(pidfd_open) X(bpf) \
  X(perf_event_open) X(seccomp) X(userfaultfd) X(execveat) X(mincore) X(personality) X(capset)
    // clang-format on
#define STAMPEDE_NAME_IT(name) \
  if (number == SYS_##name) return #name;
  STAMPEDE_NAMED_SYSTEM_CALLS(STAMPEDE_NAME_IT)
#undef STAMPEDE_NAME_IT
#endif
  return "number " + std::to_string(number);
}

namespace {

thread_local std::int64_t own_process = 0;  // once the trap is set up

bool IsConsole(std::int64_t argument) {
  return static_cast<int>(argument) == STDOUT_FILENO || static_cast<int>(argument) == STDERR_FILENO;
}

// The C library reads these by itself: in malloc, qsort, localtime, strerror, sysconf and mbrtowc.
bool IsOfTheLibrary(std::int64_t argument) {
  const char* const path =
      reinterpret_cast<const char*>(argument);  // NOLINT(performance-no-int-to-ptr)
  if (path == nullptr || std::strstr(path, "..") != nullptr) return false;
  if (std::string_view(path).starts_with("/usr/lib") && std::strstr(path, "/gconv/") != nullptr)
    return true;
  return std::ranges::any_of(
      std::array{"/proc/sys/vm/", "/sys/devices/system/cpu/", "/etc/localtime",
                 "/usr/share/zoneinfo/", "/usr/lib/locale/", "/usr/share/locale/"},
      [path](const char* folder) { return std::string_view(path).starts_with(folder); });
}

}  // namespace

bool IsHarmless(std::int64_t number, const std::int64_t* arguments) {
  switch (number) {
    case SYS_brk:
    case SYS_munmap:
    case SYS_mremap:
    case SYS_mprotect:
    case SYS_madvise:
    case SYS_futex:
    case SYS_sched_yield:
    case SYS_sched_getaffinity:
    case SYS_getpid:
    case SYS_gettid:
    case SYS_getuid:
    case SYS_geteuid:
    case SYS_getgid:
    case SYS_getegid:
    case SYS_getcwd:
    case SYS_uname:
    case SYS_sysinfo:
    case SYS_sigaltstack:
    case SYS_rt_sigprocmask:
    case SYS_exit:
    case SYS_exit_group: return true;
    case SYS_rt_sigaction: return arguments[1] == 0;
    case SYS_prlimit64: return arguments[2] == 0;
    case SYS_mmap: return (arguments[3] & MAP_ANONYMOUS) != 0;
    case SYS_tgkill: return static_cast<int>(arguments[0]) == own_process;
    case SYS_close: return RealCallWatch::AllowsClosing();
    case SYS_write:
    case SYS_writev: return IsConsole(arguments[0]) || RealCallWatch::AllowsClosing();
    case SYS_ioctl: return IsConsole(arguments[0]);
    default: return false;
  }
}

// All are made at once, because a handler of a signal must not allocate.
const char* ClaimOfSystemCall(std::int64_t number) {
  static const auto& claims = *new auto([] {
    std::array<std::string, kMostNumber + 1> all;
    for (std::size_t i = 0; i < all.size(); ++i) {
      all[i] = "hosted code makes no system call with an effect outside: " +
               NameOfSystemCall(static_cast<std::int64_t>(i));
    }
    return all;
  }());
  return claims[static_cast<std::size_t>(0 <= number && number < kMostNumber ? number
                                                                             : kMostNumber)]
      .c_str();
}

#if defined(__x86_64__) && defined(PR_SET_SYSCALL_USER_DISPATCH)

// The kernel lets all system calls between these labels pass: ours, and the return from a signal.
extern "C" {
void StampedeUntrapped();
void StampedeReturnFromSignal();
std::int64_t StampedeSystemCall(std::int64_t number, const std::int64_t* arguments);
void StampedeUntrappedEnd();
}
asm(R"(
  .pushsection .text
StampedeUntrapped:
StampedeSystemCall:
  mov %rdi, %rax
  mov %rsi, %r11
  mov (%r11), %rdi
  mov 8(%r11), %rsi
  mov 16(%r11), %rdx
  mov 24(%r11), %r10
  mov 32(%r11), %r8
  mov 40(%r11), %r9
  syscall
  ret
StampedeReturnFromSignal:
  mov $15, %rax
  syscall
  nop
StampedeUntrappedEnd:
  .popsection
)");

namespace {

enum class Trap : std::uint8_t { kUntried, kObserved, kNone, kReady };
thread_local Trap trap = Trap::kUntried;
thread_local volatile char selector = SYSCALL_DISPATCH_FILTER_ALLOW;
thread_local std::int64_t library_file = -1;  // the descriptor of a file that IsOfTheLibrary()

bool ReadsForTheLibrary(std::int64_t number, const std::int64_t* arguments) {
  const bool has_it = static_cast<int>(arguments[number == SYS_mmap ? 4 : 0]) == library_file;
  switch (number) {
    case SYS_openat:
      return (arguments[2] & (O_ACCMODE | O_CREAT | O_TRUNC)) == O_RDONLY &&
             IsOfTheLibrary(arguments[1]);
    case SYS_newfstatat: return has_it || IsConsole(arguments[0]) || IsOfTheLibrary(arguments[1]);
    case SYS_fstat: return has_it || IsConsole(arguments[0]);
    case SYS_read:
    case SYS_pread64:
    case SYS_lseek:
    case SYS_mmap:
    case SYS_close: return has_it;
    default: return false;
  }
}

// The return from this handler would undo a real sigprocmask. A blocked SIGSYS would be fatal.
std::int64_t ChangeMask(const std::int64_t* arguments, ucontext_t& context) {
  std::uint64_t mask = 0;
  std::memcpy(&mask, &context.uc_sigmask, sizeof(mask));
  // NOLINTBEGIN(performance-no-int-to-ptr)
  const auto* const given = reinterpret_cast<const std::uint64_t*>(arguments[1]);
  auto* const old = reinterpret_cast<std::uint64_t*>(arguments[2]);
  // NOLINTEND(performance-no-int-to-ptr)
  const int how = static_cast<int>(arguments[0]);
  std::uint64_t next = given == nullptr     ? mask
                       : how == SIG_BLOCK   ? mask | *given
                       : how == SIG_UNBLOCK ? mask & ~*given
                                            : *given;
  next &= ~(std::uint64_t{1} << (SIGSYS - 1));
  if (old != nullptr) *old = mask;
  std::memcpy(&context.uc_sigmask, &next, sizeof(next));
  return 0;
}

// What servers ask as they start. It gets the same answer on every machine, and changes nothing.
bool AnswersInstead(std::int64_t number, const std::int64_t* arguments) {
  // NOLINTBEGIN(performance-no-int-to-ptr)
  if (number == SYS_getrusage) *reinterpret_cast<rusage*>(arguments[1]) = {};
  if (number == SYS_sigaltstack && arguments[1] != 0)
    *reinterpret_cast<stack_t*>(arguments[1]) = {nullptr, SS_DISABLE, 0};
  if (number == SYS_prlimit64 && arguments[3] != 0) {
    const rlim_t limit = arguments[1] == RLIMIT_NOFILE  ? 1'024
                         : arguments[1] == RLIMIT_STACK ? 8 << 20
                                                        : RLIM_INFINITY;
    *reinterpret_cast<rlimit*>(arguments[3]) = {limit, limit};
  }
  // NOLINTEND(performance-no-int-to-ptr)
  return number == SYS_getrusage || number == SYS_prlimit64 || number == SYS_getppid ||
         number == SYS_sigaltstack ||
         (number == SYS_prctl && (arguments[0] == PR_SET_NAME || arguments[0] == PR_SET_PDEATHSIG));
}

// A node's handler would run outside of its steps, or swallow a crash or this very trap. So the
// node only learns the action that there is.
std::int64_t KeepAction(const std::int64_t* arguments) {
  const std::int64_t only_asking[] = {arguments[0], 0, arguments[2], arguments[3], 0, 0};
  return StampedeSystemCall(SYS_rt_sigaction, only_asking);
}

// It may have interrupted a sanitizer, and then calls nothing that one intercepts.
void OnSystemCall(int, siginfo_t* info, void* untyped) {
  auto& context = *static_cast<ucontext_t*>(untyped);
  greg_t* const registers = context.uc_mcontext.gregs;
  const std::int64_t number = info->si_syscall;
  const std::int64_t arguments[] = {registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                                    registers[REG_R10], registers[REG_R8],  registers[REG_R9]};
  if (number == SYS_rt_sigreturn) {  // of another handler
    registers[REG_RIP] = reinterpret_cast<greg_t>(&StampedeReturnFromSignal);
  } else if (number == SYS_rt_sigprocmask) {
    registers[REG_RAX] = ChangeMask(arguments, context);
  } else if (MayBeOfASanitizer(info->si_call_addr)) {
    registers[REG_RAX] = StampedeSystemCall(number, arguments);
  } else if (number == SYS_rt_sigaction) {
    registers[REG_RAX] = KeepAction(arguments);
  } else if (AnswersInstead(number, arguments)) {
    registers[REG_RAX] = number == SYS_getppid ? 1 : 0;
  } else if (IsHarmless(number, arguments) || ReadsForTheLibrary(number, arguments)) {
    registers[REG_RAX] = StampedeSystemCall(number, arguments);
    if (number == SYS_openat) library_file = std::max<std::int64_t>(registers[REG_RAX], -1);
    if (number == SYS_close) library_file = -1;
  } else {
    RealCallWatch::Refuses(ClaimOfSystemCall(number));
    registers[REG_RAX] = -EPERM;
  }
}

// A debugger would stop at each trapped call, even at those of malloc.
bool IsObserved() {
  const char* const preloaded = std::getenv("LD_PRELOAD");
  if (preloaded != nullptr && std::strstr(preloaded, "vgpreload") != nullptr) return true;
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("TracerPid:")) return line.find_first_of("123456789") != std::string::npos;
  }
  return false;
}

// sigaction() would put in the C library's way back from the handler, which is trapped.
bool HandleSystemCalls() {
  MayBeOfASanitizer(nullptr);  // so that the handler has nothing to look up
  ClaimOfSystemCall(0);
  constexpr std::uint64_t kHasRestorer = 0x04000000;
  const struct {
    void (*handler)(int, siginfo_t*, void*) = OnSystemCall;
    std::uint64_t flags = SA_SIGINFO | SA_NODEFER | kHasRestorer;
    void (*restorer)() = StampedeReturnFromSignal;
    std::uint64_t mask = 0;
  } action;
  const std::int64_t arguments[] = {
      SIGSYS, reinterpret_cast<std::int64_t>(&action), 0, sizeof(action.mask), 0, 0};
  return StampedeSystemCall(SYS_rt_sigaction, arguments) == 0;
}

}  // namespace

bool HasTrap() {
  if (trap != Trap::kUntried) return trap == Trap::kReady;
  trap = Trap::kNone;
  const AllowRealWorld to_set_it_up;
  // A child process inherits neither the trap nor, as a rule, the debugger.
  static const bool is_set_up_in_children =
      pthread_atfork(nullptr, nullptr, [] { trap = Trap::kUntried; }) == 0;
  own_process = getpid();
  if (IsObserved()) {
    trap = Trap::kObserved;
    return false;
  }
  static const bool is_handled =
      is_set_up_in_children && !HasStaticThreadSanitizer() && HandleSystemCalls();
  const auto begin = reinterpret_cast<std::uintptr_t>(&StampedeUntrapped);
  const auto end = reinterpret_cast<std::uintptr_t>(&StampedeUntrappedEnd);
  sigset_t ours;
  sigemptyset(&ours);
  sigaddset(&ours, SIGSYS);
  if (is_handled && pthread_sigmask(SIG_UNBLOCK, &ours, nullptr) == 0 &&
      prctl(PR_SET_SYSCALL_USER_DISPATCH, PR_SYS_DISPATCH_ON, begin, end - begin, &selector) == 0) {
    trap = Trap::kReady;
  }
  return trap == Trap::kReady;
}

const char* WhyNoTrap() {
  if (HasTrap()) return nullptr;
  if (trap == Trap::kObserved) return "under a debugger or Valgrind";
  return HasStaticThreadSanitizer() ? "under a ThreadSanitizer that is linked statically"
                                    : "before Linux 5.11";
}

void SetTrap(bool set) {
  selector = set && HasTrap() ? SYSCALL_DISPATCH_FILTER_BLOCK : SYSCALL_DISPATCH_FILTER_ALLOW;
}

#else

bool HasTrap() {
  return false;
}
const char* WhyNoTrap() {
  return "on this processor or system";
}
void SetTrap(bool) {}

#endif

}  // namespace stampede::hosted::internal
