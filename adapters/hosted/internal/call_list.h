// The calls of the C library that a program with hosted nodes overrides.
#ifndef STAMPEDE_HOSTED_INTERNAL_CALL_LIST_H_
#define STAMPEDE_HOSTED_INTERNAL_CALL_LIST_H_

// clang-format off
// X(name, kind). A step may not make these for real. Names with 64 or _chk are what the headers
// choose under _FILE_OFFSET_BITS and _FORTIFY_SOURCE.
#define STAMPEDE_WATCHED_CALLS(X) \
  X(clock_gettime, kClock) X(gettimeofday, kClock) X(time, kClock) X(clock, kClock) \
  X(timespec_get, kClock) X(times, kClock) X(rand, kRandom) X(random, kRandom) \
  X(lrand48, kRandom) X(mrand48, kRandom) X(getrandom, kRandom) X(getentropy, kRandom) \
  X(arc4random, kRandom) X(arc4random_buf, kRandom) X(arc4random_uniform, kRandom) \
  X(pthread_create, kThread) X(thrd_create, kThread) X(timer_create, kThread) X(sleep, kSleep) \
  X(usleep, kSleep) X(nanosleep, kSleep) X(clock_nanosleep, kSleep) X(pause, kSleep) \
  X(sigwait, kSleep) X(sigwaitinfo, kSleep) X(sigtimedwait, kSleep) X(sigsuspend, kSleep) \
  X(alarm, kSleep) X(setitimer, kSleep) X(fork, kProcess) X(execv, kProcess) X(execve, kProcess) \
  X(execvp, kProcess) X(system, kProcess) X(posix_spawn, kProcess) X(posix_spawnp, kProcess) \
  X(kill, kProcess) X(wait, kProcess) X(waitpid, kProcess) X(daemon, kProcess) \
  X(popen, kProcessPointer) X(open, kFile) X(open64, kFile) X(__open_2, kFile) \
  X(__open64_2, kFile) X(openat, kFile) X(openat64, kFile) X(__openat_2, kFile) \
  X(__openat64_2, kFile) X(creat, kFile) X(creat64, kFile) X(stat, kFile) X(stat64, kFile) \
  X(lstat, kFile) X(lstat64, kFile) X(fstatat, kFile) X(fstatat64, kFile) X(statx, kFile) \
  X(statvfs, kFile) X(statvfs64, kFile) X(access, kFile) X(faccessat, kFile) X(mkdir, kFile) \
  X(mkdirat, kFile) X(rmdir, kFile) X(unlink, kFile) X(unlinkat, kFile) X(remove, kFile) \
  X(rename, kFile) X(renameat, kFile) X(renameat2, kFile) X(link, kFile) X(linkat, kFile) \
  X(symlink, kFile) X(symlinkat, kFile) X(readlink, kFile) X(truncate, kFile) \
  X(truncate64, kFile) X(chdir, kFile) X(chmod, kFile) X(chown, kFile) X(utimes, kFile) \
  X(utimensat, kFile) X(mkstemp, kFile) X(mkstemp64, kFile) X(mkostemp, kFile) \
  X(mkostemp64, kFile) X(mkfifo, kFile) X(sync, kFile) X(shm_open, kFile) X(memfd_create, kFile) \
  X(inotify_init1, kFile) X(fopen, kFilePointer) X(fopen64, kFilePointer) \
  X(freopen, kFilePointer) X(freopen64, kFilePointer) X(fdopen, kFilePointer) \
  X(tmpfile, kFilePointer) X(tmpfile64, kFilePointer) X(opendir, kFilePointer) \
  X(fdopendir, kFilePointer) X(realpath, kFilePointer) X(__realpath_chk, kFilePointer) \
  X(mkdtemp, kFilePointer) X(socket, kNetwork) X(socketpair, kNetwork) X(bind, kNetwork) \
  X(listen, kNetwork) X(accept, kNetwork) X(accept4, kNetwork) X(connect, kNetwork) \
  X(shutdown, kNetwork) X(send, kNetwork) X(sendto, kNetwork) X(sendmsg, kNetwork) \
  X(sendmmsg, kNetwork) X(recv, kNetwork) X(__recv_chk, kNetwork) X(recvfrom, kNetwork) \
  X(__recvfrom_chk, kNetwork) X(recvmsg, kNetwork) X(recvmmsg, kNetwork) X(getsockopt, kNetwork) \
  X(setsockopt, kNetwork) X(getsockname, kNetwork) X(getpeername, kNetwork) \
  X(getaddrinfo, kNetwork) X(getnameinfo, kNetwork) X(getifaddrs, kNetwork) \
  X(gethostbyname, kNetworkPointer) X(read, kDescriptor) X(__read_chk, kDescriptor) \
  X(readv, kDescriptor) X(pread, kDescriptor) X(pread64, kDescriptor) \
  X(__pread_chk, kDescriptor) X(__pread64_chk, kDescriptor) X(preadv, kDescriptor) \
  X(preadv64, kDescriptor) X(write, kDescriptor) X(writev, kDescriptor) X(pwrite, kDescriptor) \
  X(pwrite64, kDescriptor) X(pwritev, kDescriptor) X(pwritev64, kDescriptor) \
  X(close, kDescriptor) X(lseek, kDescriptor) X(lseek64, kDescriptor) X(fstat, kDescriptor) \
  X(fstat64, kDescriptor) X(fsync, kDescriptor) X(fdatasync, kDescriptor) X(syncfs, kDescriptor) \
  X(sync_file_range, kDescriptor) X(ftruncate, kDescriptor) X(ftruncate64, kDescriptor) \
  X(fallocate, kDescriptor) X(fallocate64, kDescriptor) X(posix_fallocate, kDescriptor) \
  X(posix_fallocate64, kDescriptor) X(posix_fadvise, kDescriptor) \
  X(posix_fadvise64, kDescriptor) X(fchmod, kDescriptor) X(fchown, kDescriptor) \
  X(fcntl, kDescriptor) X(fcntl64, kDescriptor) X(flock, kDescriptor) X(lockf, kDescriptor) \
  X(lockf64, kDescriptor) X(ioctl, kDescriptor) X(dup, kDescriptor) X(dup2, kDescriptor) \
  X(dup3, kDescriptor) X(pipe, kDescriptor) X(pipe2, kDescriptor) X(sendfile, kDescriptor) \
  X(sendfile64, kDescriptor) X(splice, kDescriptor) X(mmap, kDescriptor) X(mmap64, kDescriptor) \
  X(poll, kDescriptor) X(__poll_chk, kDescriptor) X(ppoll, kDescriptor) X(select, kDescriptor) \
  X(pselect, kDescriptor) X(epoll_create, kDescriptor) X(epoll_create1, kDescriptor) \
  X(epoll_ctl, kDescriptor) X(epoll_wait, kDescriptor) X(epoll_pwait, kDescriptor) \
  X(eventfd, kDescriptor) X(eventfd_read, kDescriptor) X(eventfd_write, kDescriptor) \
  X(timerfd_create, kDescriptor) X(timerfd_settime, kDescriptor) X(timerfd_gettime, kDescriptor) \
  X(signalfd, kDescriptor) X(syscall, kRaw) X(drand48, kRandom)

// These do no harm outside, or end the process. Only the simulated libc overrides them.
#define STAMPEDE_HARMLESS_CALLS(X) \
  X(exit, kHarmless) X(_exit, kHarmless) X(_Exit, kHarmless) X(abort, kHarmless) \
  X(__assert_fail, kHarmless) X(raise, kHarmless) X(__cxa_atexit, kHarmless) \
  X(__cxa_thread_atexit_impl, kHarmless) X(signal, kHarmless) X(sigaction, kHarmless) \
  X(sigprocmask, kHarmless) X(pthread_sigmask, kHarmless) X(getpid, kHarmless) \
  X(gettid, kHarmless) X(gethostname, kHarmless) X(getcwd, kHarmless) X(__getcwd_chk, kHarmless) \
  X(umask, kHarmless) X(isatty, kHarmless) X(srand, kHarmless) X(srandom, kHarmless) \
  X(srand48, kHarmless) X(clock_getres, kHarmless) X(sched_yield, kHarmless) \
  X(localtime, kHarmless) X(localtime_r, kHarmless) X(mktime, kHarmless) X(tzset, kHarmless) \
  X(readdir, kHarmless) X(readdir64, kHarmless) \
  X(closedir, kHarmless) X(dirfd, kHarmless) X(rewinddir, kHarmless) X(freeaddrinfo, kHarmless) \
  X(munmap, kHarmless) X(mremap, kHarmless) X(strdup, kHarmless) X(strndup, kHarmless) \
  X(setenv, kHarmless) X(putenv, kHarmless) \
  X(pthread_key_create, kHarmless) X(pthread_key_delete, kHarmless) \
  X(pthread_getspecific, kHarmless) X(pthread_setspecific, kHarmless) \
  X(pthread_cond_wait, kHarmless) X(pthread_cond_timedwait, kHarmless) \
  X(pthread_cond_clockwait, kHarmless) \
  X(quick_exit, kHarmless) X(openlog, kHarmless) X(closelog, kHarmless) X(seed48, kHarmless) \
  X(lcong48, kHarmless) X(initstate, kHarmless) X(setstate, kHarmless) X(fclose, kHarmless) \
  X(fcloseall, kHarmless) X(fflush_unlocked, kHarmless) X(setvbuf, kHarmless) \
  X(setbuf, kHarmless) X(setbuffer, kHarmless) X(setlinebuf, kHarmless) \
  X(uname, kHarmless) X(sysconf, kHarmless) X(sysinfo, kHarmless) X(get_nprocs, kHarmless) \
  X(get_nprocs_conf, kHarmless) X(get_phys_pages, kHarmless) X(get_avphys_pages, kHarmless) \
  X(sched_getaffinity, kHarmless) X(sched_getcpu, kHarmless) X(getuid, kHarmless) \
  X(geteuid, kHarmless) X(getgid, kHarmless) X(getegid, kHarmless) \
  X(fflush, kHarmless) X(_ZNSt8ios_base15sync_with_stdioEb, kHarmless)
// clang-format on

// Defines the symbol `name` as a jump to `target`, in assembly: a definition in C++ would need the
// headers of the C library, and would bring all their names into the source of the user.
#if defined(__x86_64__)
#define STAMPEDE_JUMP "jmp "
#elif defined(__aarch64__)
#define STAMPEDE_JUMP "b "
#endif
#define STAMPEDE_OVERRIDE(binding, name, target)                                           \
  ".ifndef " #name "\n.pushsection .text\n.p2align 2\n" binding " " #name "\n.type " #name \
  ", %function\n" #name ": " STAMPEDE_JUMP #target "\n.popsection\n.endif\n"

#endif  // STAMPEDE_HOSTED_INTERNAL_CALL_LIST_H_
