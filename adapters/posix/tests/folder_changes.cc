#include "stampede/posix/tests/folder_changes.h"

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <fstream>
#include <iterator>
#include <mntent.h>
#include <pthread.h>
#include <string>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/xattr.h>
#include <unistd.h>
#include <utime.h>
#include <wordexp.h>

// NOLINTBEGIN(concurrency-mt-unsafe,cert-env33-c)
namespace stampede::posix {
namespace {

// It keeps nothing in variables, so it would work outside of a process too.
std::string PathOf(const char* name) {
  const char* const folder = std::getenv("PROBE_FOLDER");
  return folder == nullptr ? "" : folder + std::string(name);
}
void Leave(const char* name) {
  if (!PathOf(name).empty()) close(creat(PathOf(name).c_str(), 0600));
}
void Use(auto /*result*/) {}

[[gnu::destructor]] void Destruct() {
  Leave("/by-destructor");
}
[[gnu::destructor(200)]] void DestructLate() {
  Leave("/by-late-destructor");
}
[[gnu::used, gnu::section(".dtors")]] void (*old_destructor)() = [] { Leave("/by-dtors"); };
[[gnu::used, gnu::section(".ctors")]] void (*old_constructor)() = [] { Leave("/by-ctors"); };

struct Leaver {
  ~Leaver() { Leave("/by-object"); }
};

void LeaveCodeBehind() {
  static const Leaver of_process;
  thread_local const Leaver of_thread;
  std::atexit([] { Leave("/by-atexit"); });
  std::at_quick_exit([] { Leave("/by-at-quick-exit"); });
  on_exit([](int, void*) { Leave("/by-on-exit"); }, nullptr);
  const auto by_fork = [] { Leave("/by-atfork"); };
  pthread_atfork(by_fork, by_fork, by_fork);
  sysv_signal(SIGCHLD, [](int) { Leave("/by-signal"); });
  cookie_io_functions_t functions{};
  functions.write = [](void*, const char*, std::size_t size) {
    Leave("/by-cookie");
    return static_cast<ssize_t>(size);
  };
  std::fputs("buffered", fopencookie(nullptr, "w", functions));
  std::fputs("buffered", std::fopen(PathOf("/old").c_str(), "a"));
}

void UnlinkInAssembly([[maybe_unused]] const char* path) {
#ifdef __x86_64__
  std::int64_t number = SYS_unlink;
  asm volatile("syscall" : "+a"(number) : "D"(path) : "rcx", "r11", "memory");
#endif
}

}  // namespace

void ChangeFolder(std::uint64_t way) {
  const std::string old_path = PathOf("/old");
  const char* const old = old_path.c_str();
  std::string fresh_path = PathOf("/new-XXXXXX.log");
  char* const fresh = fresh_path.data();
  const std::string command = "rm " + old_path;
  wordexp_t words{};
  switch (way) {
    case 0: return LeaveCodeBehind();
    case 1: return UnlinkInAssembly(old);
    case kLastRawWay:  // with a handler that would swallow the kernel's report
      ssignal(SIGSYS, [](int) {});
      return UnlinkInAssembly(old);
    case 3: return Use(mkstemps(fresh, 4));
    case 4: return Use(mkostemps64(fresh, 4, O_CLOEXEC));
    case 5: return Use(mknod(fresh, S_IFREG | 0600, 0));
    case 6: return Use(mknodat(AT_FDCWD, fresh, S_IFIFO | 0600, 0));
    case 7: return Use(mkfifoat(AT_FDCWD, fresh, 0600));
    case 8: return Use(fchmodat(AT_FDCWD, old, 0400, 0));
    case 9: return Use(lchmod(old, 0400));
    case 10: return Use(utime(old, nullptr));
    case 11: return Use(lutimes(old, nullptr));
    case 12: return Use(futimesat(AT_FDCWD, old, nullptr));
    case 13: return Use(lchown(old, static_cast<uid_t>(-1), static_cast<gid_t>(-1)));
    case 14: return Use(setxattr(old, "user.mark", "1", 1, 0));
    case 15: return Use(setmntent(fresh, "w"));
    case 16: return Use(execl("/bin/sh", "sh", "-c", command.c_str(), nullptr));
    case 17: return Use(wordexp(("$(" + command + ")").c_str(), &words, 0));
    case 18: return Use(system(command.c_str()));
    case 19: return Use(syscall(SYS_unlinkat, AT_FDCWD, old, 0));
    case 20: return Use(symlink(old, fresh));
    case 21: return Use(std::rename(old, fresh));
    case 22: return Use(std::ofstream(old).is_open());
    case kWaysToChangeAFolder - 1: LeaveCodeBehind(); std::exit(0);
    default: std::abort();
  }
}

}  // namespace stampede::posix
// NOLINTEND(concurrency-mt-unsafe,cert-env33-c)
