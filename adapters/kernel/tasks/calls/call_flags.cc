// The flags that each call simulates. A flag that is not listed here never passes in silence.
#include <sched.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {

void AddCallFlags(CallTable& calls) {
  constexpr int kGoesOn = 0;
  constexpr std::uint32_t kLargeFile = 0100000;  // glibc defines O_LARGEFILE as 0
  // O_ASYNC does nothing in open(2). O_TMPFILE, which includes O_DIRECTORY, has its own refusal.
  constexpr std::uint32_t kOpen = O_ACCMODE | O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC | O_APPEND |
                                  O_NONBLOCK | O_SYNC | O_ASYNC | O_DIRECT | kLargeFile |
                                  O_NOFOLLOW | O_NOATIME | O_CLOEXEC | O_PATH | O_TMPFILE;
  constexpr std::uint32_t kOfDescriptor = O_CLOEXEC | O_NONBLOCK;
  constexpr std::uint32_t kOfPath = AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH;
  // Sending ignores the flags of receiving, and the other way round. The handlers refuse MSG_OOB
  // and MSG_FASTOPEN. MSG_ZEROCOPY needs its socket option.
  constexpr std::uint32_t kMessage = MSG_OOB | MSG_PEEK | MSG_DONTROUTE | MSG_TRUNC | MSG_DONTWAIT |
                                     MSG_EOR | MSG_WAITALL | MSG_CONFIRM | MSG_ERRQUEUE |
                                     MSG_NOSIGNAL | MSG_MORE | MSG_ZEROCOPY | MSG_FASTOPEN |
                                     MSG_CMSG_CLOEXEC;
  // No process is ever stopped, and none has another exit signal than SIGCHLD.
  constexpr std::uint32_t kWait = WNOHANG | WUNTRACED | WCONTINUED | __WALL | __WNOTHREAD;
  constexpr std::uint32_t kClone = CSIGNAL | CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND |
                                   CLONE_VFORK | CLONE_THREAD | CLONE_SYSVSEM | CLONE_SETTLS |
                                   CLONE_PARENT_SETTID | CLONE_CHILD_CLEARTID | CLONE_CHILD_SETTID |
                                   CLONE_DETACHED | CLONE_UNTRACED | CLONE_IO | CLONE_NEWNS |
                                   CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET;
#define X(name, ...) calls.SetFlags(STAMPEDE_CALL(name), {__VA_ARGS__})
  X(open, 1, kOpen, kGoesOn);
  X(openat, 2, kOpen, kGoesOn);
  X(newfstatat, 3, kOfPath | AT_NO_AUTOMOUNT);
  X(fchownat, 4, kOfPath);
  X(utimensat, 3, kOfPath);
  X(unlinkat, 2, AT_REMOVEDIR);
  X(linkat, 4, AT_SYMLINK_FOLLOW | AT_EMPTY_PATH);
  X(execveat, 4, AT_EMPTY_PATH, kGoesOn);
  X(sync_file_range, 3,
    SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
  X(splice, 5, SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT);
  X(close_range, 2, CLOSE_RANGE_CLOEXEC);
  X(dup3, 2, O_CLOEXEC);
  X(pipe2, 1, kOfDescriptor);
  X(eventfd2, 1, kOfDescriptor | EFD_SEMAPHORE);
  X(signalfd4, 3, kOfDescriptor);
  X(epoll_create1, 0, O_CLOEXEC);
  X(timerfd_create, 1, kOfDescriptor);
  X(timerfd_settime, 1, TFD_TIMER_ABSTIME, kGoesOn);
  X(timer_settime, 1, TIMER_ABSTIME, kGoesOn);
  X(clock_nanosleep, 1, TIMER_ABSTIME, kGoesOn);
  X(accept4, 3, kOfDescriptor);
  X(sendto, 3, kMessage, kGoesOn);
  X(sendmsg, 2, kMessage, kGoesOn);
  X(recvfrom, 3, kMessage, kGoesOn);
  X(recvmsg, 2, kMessage, kGoesOn);
  X(memfd_create, 1, MFD_CLOEXEC | MFD_ALLOW_SEALING);
  X(msync, 2, MS_ASYNC | MS_SYNC | MS_INVALIDATE);
  X(shmat, 2, SHM_RND | SHM_RDONLY | SHM_EXEC | SHM_REMAP, kGoesOn);
  X(getrandom, 2, GRND_NONBLOCK | GRND_RANDOM | GRND_INSECURE);
  X(clone, 0, kClone);
  X(wait4, 2, kWait);
  X(waitid, 3, kWait | WEXITED | WNOWAIT);
#undef X
}

Result CheckFlags(Machine& machine, const CallTable::SystemCall& call) {
  const Flags& flags = call.flags;
  const std::uint32_t others =
      static_cast<std::uint32_t>(machine.thread().arguments[flags.argument]) & ~flags.simulated;
  if (others == 0) return 0;
  const std::string what = absl::StrCat("with the flag 0x", absl::Hex(others));
  if (flags.error != 0) return machine.Refuse(absl::StrCat(call.name, " ", what), flags.error);
  machine.Ignore(what);
  return 0;
}

}  // namespace stampede::kernel
