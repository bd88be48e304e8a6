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
  X(signalfd, kDescriptor) X(syscall, kRaw) X(drand48, kRandom) X(__ppoll_chk, kDescriptor) \
  X(epoll_pwait2, kDescriptor) X(preadv2, kDescriptor) X(preadv64v2, kDescriptor) \
  X(pwritev2, kDescriptor) X(pwritev64v2, kDescriptor) X(fstatvfs, kDescriptor) \
  X(fstatvfs64, kDescriptor) X(__readlink_chk, kFile) X(eaccess, kFile) X(euidaccess, kFile) \
  X(canonicalize_file_name, kFilePointer) X(__xstat, kFile) X(__xstat64, kFile) \
  X(__lxstat, kFile) X(__lxstat64, kFile) X(__fxstat, kDescriptor) X(__fxstat64, kDescriptor) \
  X(__fxstatat, kFile) X(__fxstatat64, kFile) X(thrd_sleep, kSleep) X(statfs, kFile) \
  X(statfs64, kFile) X(fstatfs, kDescriptor) X(fstatfs64, kDescriptor) \
  STAMPEDE_CHANGING_CALLS(X) STAMPEDE_LOOKUP_CALLS(X) STAMPEDE_LEAVING_CALLS(X)

// The other calls that change files or the machine. The kernel would report them, but not under a
// debugger.
#define STAMPEDE_CHANGING_CALLS(X) \
  X(mkstemps, kFile) X(mkstemps64, kFile) X(mkostemps, kFile) X(mkostemps64, kFile) \
  X(mknod, kFile) X(mknodat, kFile) X(mkfifoat, kFile) X(lchmod, kFile) X(fchmodat, kFile) \
  X(lchown, kFile) X(fchownat, kFile) X(utime, kFile) X(lutimes, kFile) X(futimesat, kFile) \
  X(futimes, kDescriptor) X(futimens, kDescriptor) X(setxattr, kFile) X(lsetxattr, kFile) \
  X(removexattr, kFile) X(lremovexattr, kFile) X(fsetxattr, kDescriptor) \
  X(fremovexattr, kDescriptor) X(copy_file_range, kDescriptor) X(fchdir, kDescriptor) \
  X(close_range, kDescriptor) X(closefrom, kDescriptor) X(aio_write, kDescriptor) \
  X(aio_write64, kDescriptor) X(open_by_handle_at, kFile) X(setmntent, kFilePointer) \
  X(updwtmp, kFile) X(updwtmpx, kFile) X(pututline, kFilePointer) X(pututxline, kFilePointer) \
  X(lckpwdf, kFile) X(shm_unlink, kFile) X(sem_open, kFilePointer) X(sem_unlink, kFile) \
  X(mq_open, kFile) X(__mq_open_2, kFile) X(mq_unlink, kFile) X(shmget, kFile) X(semget, kFile) \
  X(msgget, kFile) X(mount, kFile) X(umount, kFile) X(umount2, kFile) X(chroot, kFile) \
  X(settimeofday, kClock) X(clock_settime, kClock) X(_Fork, kProcess) X(clone, kProcess) \
  X(forkpty, kProcess) X(execvpe, kProcess) X(execveat, kProcess) X(fexecve, kProcess) \
  X(wordexp, kProcess) X(killpg, kProcess) X(sigqueue, kProcess)

// These read files below /etc. The C library remembers a failure, so the kernel would report it in
// the first run only.
#define STAMPEDE_LOOKUP_CALLS(X) \
  X(getprotobyname, kFilePointer) X(getprotobynumber, kFilePointer) X(getprotobyname_r, kFile) \
  X(getprotobynumber_r, kFile) X(getservbyname, kFilePointer) X(getservbyport, kFilePointer) \
  X(getservbyname_r, kFile) X(getservbyport_r, kFile) X(getpwnam, kFilePointer) \
  X(getpwuid, kFilePointer) X(getpwent, kFilePointer) X(getpwnam_r, kFile) X(getpwuid_r, kFile) \
  X(getgrnam, kFilePointer) X(getgrgid, kFilePointer) X(getgrent, kFilePointer) \
  X(getgrnam_r, kFile) X(getgrgid_r, kFile) X(getgrouplist, kFile) X(initgroups, kFile) \
  X(getlogin, kFilePointer) X(getlogin_r, kFile) X(gethostbyname2, kNetworkPointer) \
  X(gethostbyaddr, kNetworkPointer) X(gethostbyname_r, kNetwork) X(gethostbyname2_r, kNetwork) \
  X(gethostbyaddr_r, kNetwork) X(__getlogin_r_chk, kFile)

// These leave code behind, which would run when the hunt forks or ends.
#define STAMPEDE_LEAVING_CALLS(X) \
  X(__cxa_atexit, kLeaves) X(__cxa_thread_atexit_impl, kLeaves) X(on_exit, kLeaves) \
  X(__cxa_at_quick_exit, kLeaves) X(__register_atfork, kLeaves)

// X(name, call): other names of watched calls. The child of a real vfork could not return through
// an override. The forms of exec with a list are in calls.cc.
#define STAMPEDE_WATCHED_ALIASES(X) \
  X(__open, open) X(__open64, open64) X(__read, read) X(__write, write) X(__close, close) \
  X(__lseek, lseek) X(__pread64, pread64) X(__pwrite64, pwrite64) X(__fcntl, fcntl) \
  X(__dup2, dup2) X(__pipe, pipe) X(__poll, poll) X(__select, select) X(__connect, connect) \
  X(__send, send) X(__nanosleep, nanosleep) X(__gettimeofday, gettimeofday) X(__fork, fork) \
  X(_IO_fopen, fopen) X(_IO_fdopen, fdopen) X(_IO_popen, popen) X(vfork, fork) X(execl, execl) \
  X(execlp, execlp) X(execle, execle)

// These do no harm outside, or end the process. Only the simulated libc overrides them.
#define STAMPEDE_HARMLESS_CALLS(X) \
  X(exit, kHarmless) X(_exit, kHarmless) X(_Exit, kHarmless) X(abort, kHarmless) \
  X(__assert_fail, kHarmless) X(raise, kHarmless) X(pthread_kill, kHarmless) \
  X(__sysv_signal, kHarmless) X(sigset, kHarmless) X(sigignore, kHarmless) X(sighold, kHarmless) \
  X(sigrelse, kHarmless) X(sigblock, kHarmless) X(sigsetmask, kHarmless) \
  X(siginterrupt, kHarmless) X(signal, kHarmless) X(sigaction, kHarmless) \
  X(sigprocmask, kHarmless) X(pthread_sigmask, kHarmless) X(getpid, kHarmless) \
  X(gettid, kHarmless) X(gethostname, kHarmless) X(getcwd, kHarmless) X(__getcwd_chk, kHarmless) \
  X(umask, kHarmless) X(isatty, kHarmless) X(srand, kHarmless) X(srandom, kHarmless) \
  X(srand48, kHarmless) X(clock_getres, kHarmless) X(sched_yield, kHarmless) \
  X(localtime, kHarmless) X(localtime_r, kHarmless) X(mktime, kHarmless) X(tzset, kHarmless) \
  X(readdir, kHarmless) X(readdir64, kHarmless) X(closedir, kHarmless) X(dirfd, kHarmless) \
  X(rewinddir, kHarmless) X(freeaddrinfo, kHarmless) X(munmap, kHarmless) X(mremap, kHarmless) \
  X(strdup, kHarmless) X(strndup, kHarmless) X(setenv, kHarmless) X(putenv, kHarmless) \
  X(pthread_key_create, kHarmless) X(pthread_key_delete, kHarmless) \
  X(pthread_getspecific, kHarmless) X(pthread_setspecific, kHarmless) \
  X(pthread_cond_wait, kHarmless) X(pthread_cond_timedwait, kHarmless) \
  X(pthread_cond_clockwait, kHarmless) X(quick_exit, kHarmless) X(openlog, kHarmless) \
  X(closelog, kHarmless) X(seed48, kHarmless) X(lcong48, kHarmless) X(initstate, kHarmless) \
  X(setstate, kHarmless) X(fclose, kHarmless) X(fcloseall, kHarmless) \
  X(fflush_unlocked, kHarmless) X(setvbuf, kHarmless) X(setbuf, kHarmless) X(setbuffer, kHarmless) \
  X(setlinebuf, kHarmless) X(uname, kHarmless) X(sysconf, kHarmless) X(sysinfo, kHarmless) \
  X(get_nprocs, kHarmless) X(get_nprocs_conf, kHarmless) X(get_phys_pages, kHarmless) \
  X(get_avphys_pages, kHarmless) X(sched_getaffinity, kHarmless) X(sched_getcpu, kHarmless) \
  X(getuid, kHarmless) X(geteuid, kHarmless) X(getgid, kHarmless) X(getegid, kHarmless) \
  X(fflush, kHarmless) X(_ZNSt8ios_base15sync_with_stdioEb, kHarmless) X(fmemopen, kHarmless) \
  X(__gethostname_chk, kHarmless) X(readdir_r, kHarmless) X(readdir64_r, kHarmless) \
  X(telldir, kHarmless) X(seekdir, kHarmless) X(thrd_yield, kHarmless) X(tss_create, kHarmless) \
  X(tss_delete, kHarmless) X(tss_get, kHarmless) X(tss_set, kHarmless) \
  STAMPEDE_REMEMBERING_CALLS(X) STAMPEDE_STARTING_CALLS(X)

// Daemons make these as they start. In a hosted class the kernel reports them.
#define STAMPEDE_STARTING_CALLS(X) \
  X(setsid, kHarmless) X(setuid, kHarmless) X(seteuid, kHarmless) X(setgid, kHarmless) \
  X(setegid, kHarmless) X(mlockall, kHarmless) X(pathconf, kHarmless) X(fpathconf, kHarmless)

// These keep something in variables of the C or C++ library, of which each process needs its own.
#define STAMPEDE_REMEMBERING_CALLS(X) \
  X(setlocale, kHarmless) X(uselocale, kHarmless) X(duplocale, kHarmless) X(localeconv, kHarmless) \
  X(strtok, kHarmless) X(getopt, kHarmless) X(__posix_getopt, kHarmless) X(getopt_long, kHarmless) \
  X(getopt_long_only, kHarmless) X(gmtime, kHarmless) X(asctime, kHarmless) X(ctime, kHarmless) \
  X(ctime_r, kHarmless) X(inet_ntoa, kHarmless) X(ether_ntoa, kHarmless) X(ether_aton, kHarmless) \
  X(l64a, kHarmless) X(hcreate, kHarmless) X(hsearch, kHarmless) X(hdestroy, kHarmless) \
  X(mallopt, kHarmless) X(register_printf_function, kHarmless) \
  X(register_printf_specifier, kHarmless) X(register_printf_type, kHarmless) \
  X(_ZNSt8ios_base6xallocEv, kHarmless) X(_ZSt15set_new_handlerPFvvE, kHarmless) \
  X(_ZSt15get_new_handlerv, kHarmless)

#define STAMPEDE_HARMLESS_ALIASES(X) \
  X(bsd_signal, signal) X(ssignal, signal) X(sysv_signal, __sysv_signal) \
  X(__sigaction, sigaction) X(gsignal, raise) X(timelocal, mktime) X(__sysconf, sysconf) \
  X(__getpid, getpid) X(__strdup, strdup) X(__strndup, strndup) X(_IO_fclose, fclose) \
  X(_IO_fflush, fflush) X(__pthread_key_create, pthread_key_create)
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
