#include "stampede/kernel/calls/shared_calls.h"

#include <ctime>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/utsname.h>

namespace stampede::kernel {
namespace {

using Passed = Argument::Kind;

constexpr Argument kAny;
constexpr Argument kPath = {Passed::kPath};
constexpr Argument kPathAt = {Passed::kPathAt};
constexpr Argument kBytesIn = {Passed::kArrayIn, 1, true};
constexpr Argument kBytesOut = {Passed::kArrayOut, 1};
constexpr Argument kPartsIn = {Passed::kPartsIn};
constexpr Argument kPartsOut = {Passed::kPartsOut};
constexpr Argument kAddressOut = {Passed::kSizedOut, 0, true};
constexpr Argument kSet = {Passed::kSet, 0, true};
constexpr Argument kPolled = {Passed::kArrayInOut, sizeof(pollfd), true};
constexpr Argument kEvents = {Passed::kArrayOut, sizeof(epoll_event)};
template <class T>
constexpr Argument kIn = {Passed::kIn, sizeof(T)};
template <class T>
constexpr Argument kInOrNull = {Passed::kIn, sizeof(T), true};
template <class T>
constexpr Argument kOut = {Passed::kInOut, sizeof(T)};
template <class T>
constexpr Argument kOutOrNull = {Passed::kInOut, sizeof(T), true};

// clang-format off
#define STAMPEDE_AS(name, call, ...) SharedCall{SYS_##name, #name, hosted::internal::Call::k_##call, {__VA_ARGS__}}
#define STAMPEDE_SAME(name, ...) STAMPEDE_AS(name, name, __VA_ARGS__)
constexpr SharedCall kSharedCalls[] = {
    STAMPEDE_SAME(read, kAny, kBytesOut),
    STAMPEDE_SAME(write, kAny, kBytesIn),
    STAMPEDE_SAME(pread64, kAny, kBytesOut),
    STAMPEDE_SAME(pwrite64, kAny, kBytesIn),
    STAMPEDE_SAME(readv, kAny, kPartsOut),
    STAMPEDE_SAME(writev, kAny, kPartsIn),
    STAMPEDE_SAME(preadv, kAny, kPartsOut),
    STAMPEDE_SAME(pwritev, kAny, kPartsIn),
    STAMPEDE_SAME(sendfile, kAny, kAny, kOutOrNull<std::int64_t>),
    STAMPEDE_SAME(lseek, kAny), STAMPEDE_SAME(close, kAny), STAMPEDE_SAME(close_range, kAny),
    STAMPEDE_SAME(dup, kAny), STAMPEDE_SAME(dup3, kAny), STAMPEDE_SAME(fcntl, kAny), STAMPEDE_SAME(ioctl, kAny),
    STAMPEDE_SAME(pipe2, kOut<int[2]>),
    STAMPEDE_AS(eventfd2, eventfd, kAny), STAMPEDE_SAME(timerfd_create, kAny),
    STAMPEDE_SAME(timerfd_gettime, kAny, kOut<itimerspec>),
    STAMPEDE_SAME(timerfd_settime, kAny, kAny, kIn<itimerspec>, kOutOrNull<itimerspec>),

    STAMPEDE_SAME(openat, kAny, kPathAt),
    STAMPEDE_SAME(mkdirat, kAny, kPathAt),
    STAMPEDE_SAME(unlinkat, kAny, kPathAt),
    STAMPEDE_SAME(renameat, kAny, kPathAt, kAny, kPathAt),
    STAMPEDE_SAME(renameat2, kAny, kPathAt, kAny, kPathAt),
    STAMPEDE_SAME(faccessat, kAny, kPathAt),
    STAMPEDE_SAME(fchmodat, kAny, kPathAt),
    STAMPEDE_SAME(fchownat, kAny, kPathAt),
    STAMPEDE_SAME(utimensat, kAny, {Passed::kPathAt, 0, true}),
    STAMPEDE_AS(newfstatat, fstatat, kAny, kPathAt, kOut<struct stat>),
    STAMPEDE_SAME(fstat, kAny, kOut<struct stat>),
    STAMPEDE_SAME(statfs, kPath, kOut<struct statfs>),
    STAMPEDE_SAME(fstatfs, kAny, kOut<struct statfs>),
    STAMPEDE_SAME(chdir, kPath),
    STAMPEDE_SAME(truncate, kPath),
    STAMPEDE_SAME(fchdir, kAny), STAMPEDE_SAME(fchmod, kAny), STAMPEDE_SAME(fchown, kAny), STAMPEDE_SAME(umask, kAny),
    STAMPEDE_SAME(ftruncate, kAny), STAMPEDE_SAME(fallocate, kAny), STAMPEDE_SAME(flock, kAny),
    STAMPEDE_SAME(fsync, kAny), STAMPEDE_SAME(fdatasync, kAny), STAMPEDE_SAME(sync, kAny), STAMPEDE_SAME(syncfs, kAny),
    STAMPEDE_SAME(sync_file_range, kAny), STAMPEDE_AS(fadvise64, posix_fadvise, kAny),

    STAMPEDE_SAME(socket, kAny), STAMPEDE_SAME(listen, kAny), STAMPEDE_SAME(shutdown, kAny),
    STAMPEDE_SAME(socketpair, kAny, kAny, kAny, kOut<int[2]>),
    STAMPEDE_SAME(bind, kAny, kBytesIn),
    STAMPEDE_SAME(connect, kAny, kBytesIn),
    STAMPEDE_SAME(accept, kAny, kAddressOut),
    STAMPEDE_SAME(accept4, kAny, kAddressOut),
    STAMPEDE_SAME(sendto, kAny, kBytesIn, kAny, kAny, kBytesIn),
    STAMPEDE_SAME(recvfrom, kAny, kBytesOut, kAny, kAny, kAddressOut),
    STAMPEDE_SAME(sendmsg, kAny, {Passed::kMessageIn}),
    STAMPEDE_SAME(recvmsg, kAny, {Passed::kMessageOut}),
    STAMPEDE_SAME(getsockname, kAny, kAddressOut),
    STAMPEDE_SAME(getpeername, kAny, kAddressOut),
    STAMPEDE_SAME(setsockopt, kAny, kAny, kAny, kBytesIn),
    STAMPEDE_SAME(getsockopt, kAny, kAny, kAny, {Passed::kSizedOut}),

    STAMPEDE_SAME(ppoll, kPolled, kAny, kInOrNull<timespec>),
    STAMPEDE_AS(pselect6, pselect, kAny, kSet, kSet, kSet, kInOrNull<timespec>),
    STAMPEDE_SAME(epoll_create1, kAny),
    STAMPEDE_SAME(epoll_ctl, kAny, kAny, kAny, kInOrNull<epoll_event>),
    STAMPEDE_SAME(epoll_pwait, kAny, kEvents),

    STAMPEDE_SAME(clock_gettime, kAny, kOut<timespec>),
    STAMPEDE_SAME(clock_getres, kAny, kOutOrNull<timespec>),
    STAMPEDE_SAME(gettimeofday, kOutOrNull<timeval>),
    STAMPEDE_SAME(nanosleep, kIn<timespec>),
    STAMPEDE_SAME(sched_yield, kAny),
    STAMPEDE_SAME(getrandom, kBytesOut),
    STAMPEDE_SAME(uname, kOut<utsname>),
    STAMPEDE_SAME(sysinfo, kOut<struct sysinfo>),
    STAMPEDE_SAME(getuid, kAny), STAMPEDE_SAME(geteuid, kAny), STAMPEDE_SAME(getgid, kAny), STAMPEDE_SAME(getegid, kAny),
#ifdef __x86_64__
    STAMPEDE_SAME(open, kPath), STAMPEDE_SAME(creat, kPath), STAMPEDE_SAME(mkdir, kPath), STAMPEDE_SAME(rmdir, kPath),
    STAMPEDE_SAME(unlink, kPath), STAMPEDE_SAME(rename, kPath, kPath), STAMPEDE_SAME(access, kPath),
    STAMPEDE_SAME(chmod, kPath), STAMPEDE_SAME(chown, kPath), STAMPEDE_SAME(lchown, kPath),
    STAMPEDE_SAME(utime, kPath), STAMPEDE_SAME(utimes, kPath),
    STAMPEDE_SAME(stat, kPath, kOut<struct stat>),
    STAMPEDE_SAME(lstat, kPath, kOut<struct stat>),
    STAMPEDE_SAME(dup2, kAny), STAMPEDE_SAME(pipe, kOut<int[2]>), STAMPEDE_SAME(epoll_create, kAny),
    STAMPEDE_SAME(poll, kPolled),
    STAMPEDE_SAME(select, kAny, kSet, kSet, kSet, kOutOrNull<timeval>),
    STAMPEDE_SAME(epoll_wait, kAny, kEvents),
    STAMPEDE_SAME(time, kOutOrNull<time_t>),
#endif
};
#undef STAMPEDE_SAME
#undef STAMPEDE_AS
// clang-format on

}  // namespace

const SharedCall* FindSharedCall(std::int64_t number) {
  static constexpr auto kByNumber = [] {
    std::array<const SharedCall*, 512> all{};
    for (const SharedCall& call : kSharedCalls) all[static_cast<std::size_t>(call.number)] = &call;
    return all;
  }();
  return 0 <= number && number < std::ssize(kByNumber) ? kByNumber[static_cast<std::size_t>(number)]
                                                       : nullptr;
}

}  // namespace stampede::kernel
