// The system calls that are not simulated, by what a program gets instead.
#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {
namespace {

template <int kError>
Result RefuseAsLinuxMay(Machine& machine) {
  return machine.Refuse(machine.latest_call(), kError);
}
Result ForbidThoughUsual(Machine& machine) {
  machine.NoteDoubt(machine.latest_call());
  return machine.Refuse(machine.latest_call(), EPERM);
}
Result RefuseHarmlessly(Machine& machine) {
  machine.Note(CaveatKind::kRefusedCall, machine.latest_call());
  return -ENOSYS;
}
Result RefuseAttributes(Machine& machine) {
  return machine.Refuse("extended attributes", EOPNOTSUPP);
}
Result Lack(Machine& machine) {
  return machine.Lacks("", ENOSYS);
}

template <auto kHandler>
void AddAll(CallTable& calls, std::initializer_list<CallName> names) {
  for (const CallName name : names) calls.Add<kHandler>().Is(name);
}

}  // namespace

void AddAbsentCalls(CallTable& calls) {
#define X STAMPEDE_CALL
  // clang-format off
  // glibc tries them in every program.
  AddAll<Answer<-ENOSYS>>(calls, {X(rseq), X(clone3)});
  // As on a file system without extended attributes. Programs do not expect ENOSYS.
  AddAll<RefuseAttributes>(calls, {
      X(setxattr), X(lsetxattr), X(fsetxattr), X(getxattr), X(lgetxattr), X(fgetxattr), X(listxattr), X(llistxattr),
      X(flistxattr), X(removexattr), X(lremovexattr), X(fremovexattr)});
  // Only root may make these.
  AddAll<RefuseAsLinuxMay<EPERM>>(calls, {
      X(chroot), X(mount), X(umount2), X(pivot_root), X(swapon), X(swapoff), X(reboot), X(sethostname),
      X(setdomainname), X(iopl), X(ioperm), X(init_module), X(finit_module), X(delete_module), X(acct),
      X(settimeofday), X(clock_settime), X(vhangup), X(syslog), X(setns), X(bpf), X(userfaultfd), X(kexec_load),
      X(kexec_file_load), X(quotactl), X(open_by_handle_at), X(fanotify_init), X(fanotify_mark), X(lookup_dcookie)});
  // Containers may forbid these, but stock Linux allows some uses.
  AddAll<ForbidThoughUsual>(calls, {
      X(adjtimex), X(clock_adjtime), X(ptrace), X(unshare), X(process_vm_readv), X(process_vm_writev), X(kcmp),
      X(personality), X(keyctl), X(add_key), X(request_key)});
  // glibc falls back by itself.
  AddAll<RefuseHarmlessly>(calls, {X(statx), X(faccessat2), {452, "fchmodat2"}});
  // Older kernels lack these, or some that are built with other options, or all.
  AddAll<RefuseAsLinuxMay<ENOSYS>>(calls, {
      X(preadv2), X(pwritev2), X(copy_file_range), X(membarrier), X(seccomp), X(perf_event_open), X(mlock2),
      X(io_setup), X(io_destroy), X(io_getevents), X(io_pgetevents), X(io_submit), X(io_cancel), X(pkey_alloc),
      X(pkey_free), X(pkey_mprotect), X(get_mempolicy), X(set_mempolicy), X(mbind), X(migrate_pages), X(move_pages),
      X(sched_getattr), X(sched_setattr), X(name_to_handle_at), X(modify_ldt), X(set_thread_area), X(get_thread_area),
      X(restart_syscall), X(uselib), X(ustat), X(sysfs), X(_sysctl), X(create_module), X(get_kernel_syms),
      X(query_module), X(nfsservctl), X(getpmsg), X(putpmsg), X(afs_syscall), X(tuxcall), X(security), X(vserver),
      X(epoll_ctl_old), X(epoll_wait_old), X(pidfd_send_signal), X(io_uring_setup), X(io_uring_enter),
      X(io_uring_register), X(open_tree), X(move_mount), X(fsopen), X(fsconfig), X(fsmount), X(fspick), X(pidfd_open),
      X(openat2), X(pidfd_getfd), X(process_madvise), X(epoll_pwait2)});
  // The headers of older systems lack their numbers.
  AddAll<RefuseAsLinuxMay<ENOSYS>>(calls, {
      {442, "mount_setattr"}, {443, "quotactl_fd"}, {444, "landlock_create_ruleset"}, {445, "landlock_add_rule"},
      {446, "landlock_restrict_self"}, {447, "memfd_secret"}, {448, "process_mrelease"}, {449, "futex_waitv"},
      {450, "set_mempolicy_home_node"}, {451, "cachestat"}, {453, "map_shadow_stack"},
      {454, "futex_wake"}, {455, "futex_wait"}, {456, "futex_requeue"}, {457, "statmount"}, {458, "listmount"},
      {462, "mseal"}});
  // Every Linux has these, but most programs can do without.
  AddAll<RefuseAsLinuxMay<ENOSYS>>(calls, {
      X(sendmmsg), X(recvmmsg), X(inotify_init), X(inotify_init1), X(inotify_add_watch),
      X(inotify_rm_watch), X(mincore), X(ioprio_get), X(ioprio_set), X(readahead)});
  // Every Linux has these.
  AddAll<Lack>(calls, {
      X(msgget), X(msgsnd), X(msgrcv), X(msgctl), X(mq_open), X(mq_unlink), X(mq_timedsend), X(mq_timedreceive),
      X(mq_notify), X(mq_getsetattr), X(tee), X(vmsplice), X(remap_file_pages), X(getdents)});
  // clang-format on
#undef X
}

}  // namespace stampede::kernel
