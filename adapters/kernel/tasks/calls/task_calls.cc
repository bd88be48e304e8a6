// The calls about processes and threads, and what they know of themselves.
#include <algorithm>
#include <asm/prctl.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/times.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {
namespace {

// --- Beginning and ending ------------------------------------------------------------------------

// The child of vfork gets a copy of the memory too, so its parent need not wait.
Result CloneThread(Machine& machine, std::uint64_t flags, Address stack, Pointer<int> for_parent,
                   Address for_child, Address tls) {
  const bool is_thread = (flags & CLONE_THREAD) != 0;
  if (!is_thread && (flags & (CLONE_VM | CLONE_VFORK)) == CLONE_VM)
    return machine.Lacks("for a process that shares memory");
  constexpr std::uint64_t kShared = CLONE_FILES | CLONE_FS;
  if ((flags & kShared) != (is_thread ? kShared : 0))
    return machine.Lacks("that shares descriptors or a directory otherwise than threads do");
  if ((flags & (CLONE_NEWNS | CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET)) != 0) return -EPERM;
  Thread* const copy = machine.Clone(is_thread ? machine.thread().task : nullptr);
  if (copy == nullptr) return -EAGAIN;
  if (stack != 0) copy->general(REG_RSP) = stack;
  if (is_thread) copy->context.signal_stack = Thread::Context().signal_stack;
  if ((flags & CLONE_SETTLS) != 0) copy->context.registers.tls = tls;
  if ((flags & CLONE_CHILD_CLEARTID) != 0) copy->context.clears = for_child;
  if ((flags & CLONE_CHILD_SETTID) != 0)
    Pointer<int>{copy->task->guest.get(), for_child}.Set(copy->id);
  if ((flags & CLONE_PARENT_SETTID) != 0) for_parent.Set(copy->id);
  return copy->id;
}
Result ForkTask(Machine& machine) {
  return CloneThread(machine, 0, 0, {}, 0, 0);
}

std::vector<std::string> TextsAt(Pointer<Address> list) {
  std::vector<std::string> texts;
  for (; list && list.Get() != 0; list.address += sizeof(Address))
    texts.push_back(TextAt(*list.guest, list.Get()));
  return texts;
}
Result Execute(Machine& machine, Address path, Pointer<Address> arguments,
               Pointer<Address> environment) {
  return machine.Exec(
      {TextAt(machine.guest(), path), TextsAt(arguments), TextsAt(environment), ""});
}

// The program's own /proc leads to the file of a descriptor.
Result ExecuteAt(Machine& machine, int folder, Address at, Pointer<Address> arguments,
                 Pointer<Address> environment) {
  std::string path = TextAt(machine.guest(), at);
  if (folder != AT_FDCWD && !path.starts_with('/'))
    path.insert(0, "/dev/fd/" + std::to_string(folder) + (path.empty() ? "" : "/"));
  return machine.Exec({path, TextsAt(arguments), TextsAt(environment), ""});
}

Result ExitThread(Machine& machine, int status) {
  machine.EndThread(W_EXITCODE(status & 255, 0));
}
Result ExitTask(Machine& machine, int status) {
  machine.EndTask(machine.task(), W_EXITCODE(status & 255, 0));
  return 0;
}

// `which` is as in waitpid. Returns the child's id, 0 if none has ended, or minus an errno.
Result AwaitChild(Machine& machine, int which, int options, int& status) {
  const Task& self = machine.task();
  const auto fits = [&](const auto& one) {
    return one->parent == self.id &&
           (which == -1 || which == one->id || (which == 0 ? self.group : -which) == one->group);
  };
  auto& tasks = machine.tasks();
  const auto ended = [&] {
    return std::ranges::find_if(tasks,
                                [&](const auto& one) { return fits(one) && one->has_ended(); });
  };
  const bool waits = (options & WNOHANG) == 0;
  if (!machine.Await([&] { return ended() != tasks.end() || std::ranges::none_of(tasks, fits); },
                     waits))
    return waits ? -EAGAIN : 0;
  const auto child = ended();
  if (child == tasks.end()) return -ECHILD;
  status = (*child)->status;
  const int id = (*child)->id;
  if ((options & WNOWAIT) == 0) tasks.erase(child);
  return id;
}
Result Wait4(Machine& machine, int which, Pointer<int> told, int options, Pointer<rusage> usage) {
  int status = 0;
  const Result child = AwaitChild(machine, which, options, status);
  if (child > 0) told.Set(status);
  if (child > 0) usage.Set({});
  return child;
}
Result WaitId(Machine& machine, int type, int which, Pointer<siginfo_t> told, int options) {
  if (type != P_ALL && type != P_PID && type != P_PGID)
    return machine.Refuse("waitid for a pidfd", EINVAL);
  int status = 0;
  const Result child = AwaitChild(machine,
                                  type == P_ALL   ? -1
                                  : type == P_PID ? which
                                                  : -which,
                                  options, status);
  if (child < 0) return child;
  siginfo_t info{};
  info.si_signo = child > 0 ? SIGCHLD : 0;
  info.si_pid = static_cast<pid_t>(child);
  info.si_code = WIFEXITED(status) ? CLD_EXITED : CLD_KILLED;
  info.si_status = WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status);
  told.Set(info);
  return 0;
}

// --- Ids -----------------------------------------------------------------------------------------

Result TaskId(Machine& machine) {
  return machine.task().id;
}
Result ThreadId(Machine& machine) {
  return machine.thread().id;
}
Result ParentId(Machine& machine) {
  return std::max(machine.task().parent, 1);
}
Result GroupId(Machine& machine) {
  return machine.task().group;
}
Result SetGroup(Machine& machine, int which, int group) {
  for (const auto& one : machine.tasks()) {
    if (one->id != (which == 0 ? machine.task().id : which)) continue;
    one->group = group == 0 ? one->id : group;
    return 0;
  }
  return -ESRCH;
}
Result NewSession(Machine& machine) {
  return machine.task().group = machine.task().id;
}
Result SetClearedId(Machine& machine, Address at) {
  machine.thread().context.clears = at;
  return machine.thread().id;
}
Result SetRobustList(Machine& machine, Address head) {
  machine.thread().context.robust_list = head;
  return 0;
}

Result GetRobustList(Machine& machine, int, Pointer<Address> head, Pointer<std::size_t> size) {
  head.Set(machine.thread().context.robust_list);
  size.Set(3 * sizeof(Address));
  return 0;
}

Result Users(Machine&, Pointer<uid_t> real, Pointer<uid_t> effective, Pointer<uid_t> saved) {
  for (const Pointer<uid_t>& each : {real, effective, saved}) each.Set(Machine::kUser);
  return 0;
}
template <std::size_t kIds>
Result SetUser(Machine& machine) {
  const auto stays = [](std::int64_t id) {
    return static_cast<uid_t>(id) == Machine::kUser || static_cast<int>(id) == -1;
  };
  return std::ranges::all_of(std::span(machine.thread().arguments).first(kIds), stays) ? 0 : -EPERM;
}

// The user has no capability, and can only keep it so. `ip` insists on both calls.
using Capabilities = std::array<std::uint32_t, 6>;
Result GetCapabilities(Machine&, Pointer<std::uint32_t> version, Pointer<Capabilities> told) {
  if (version.Get() == _LINUX_CAPABILITY_VERSION_3) {
    told.Set({});
    return 0;
  }
  version.Set(_LINUX_CAPABILITY_VERSION_3);
  return told ? -EINVAL : 0;
}
Result SetCapabilities(Machine&, Address, Pointer<Capabilities> given) {
  return std::ranges::max(given.Get()) == 0 ? 0 : -EPERM;
}

// --- Settings ------------------------------------------------------------------------------------

Result SetTls(Machine& machine, int what, Address address) {
  std::uint64_t& tls = machine.thread().context.registers.tls;
  if (what == ARCH_SET_FS) tls = address;
  if (what == ARCH_GET_FS) Pointer<Address>{&machine.guest(), address}.Set(tls);
  if (what == ARCH_SET_GS || what == ARCH_GET_GS) return machine.Lacks("for the register GS");
  return what == ARCH_SET_FS || what == ARCH_GET_FS ? 0 : -EINVAL;
}

Result ControlTask(Machine& machine, int what, Address argument) {
  constexpr int kSetVma = 0x53564D41;  // older headers lack PR_SET_VMA
  std::string& name = machine.thread().id == machine.task().id ? machine.task().program.name
                                                               : machine.thread().name;
  std::array<char, 16> letters{};
  if (what == PR_SET_NAME) name = TextAt(machine.guest(), argument).substr(0, letters.size() - 1);
  (name.empty() ? machine.task().program.name : name).copy(letters.data(), letters.size() - 1);
  if (what == PR_GET_NAME) Pointer<std::array<char, 16>>{&machine.guest(), argument}.Set(letters);
  if (what == PR_SET_PDEATHSIG) {
    if (argument > kLastSignal) return -EINVAL;
    machine.task().parent_death_signal = static_cast<int>(argument);
  }
  const bool is_known = what == PR_GET_NAME || what == PR_SET_NAME || what == PR_SET_PDEATHSIG ||
                        what == PR_SET_DUMPABLE || what == PR_SET_THP_DISABLE ||
                        what == PR_SET_TIMERSLACK || what == PR_SET_KEEPCAPS;
  if (is_known || what == PR_SET_NO_NEW_PRIVS) return 0;
  // libcap-ng asks for these when it is loaded, as by psql. No process has any of them.
  if (what == PR_GET_SECUREBITS || what == PR_GET_NO_NEW_PRIVS ||
      (what == PR_CAP_AMBIENT && argument == PR_CAP_AMBIENT_IS_SET))
    return 0;
  // libcap counts the capabilities so, and Go names its memory where Linux can.
  if (what == PR_CAPBSET_READ || what == kSetVma)
    return what == PR_CAPBSET_READ && argument <= CAP_AUDIT_READ ? 0 : -EINVAL;
  return machine.Refuse("prctl " + std::to_string(what), EINVAL);
}

// Only the limit of descriptors acts.
Result Limit(Machine& machine, int which, int what, Pointer<rlimit> given, Pointer<rlimit> old) {
  if (what < 0 || what >= RLIM_NLIMITS) return -EINVAL;
  const auto task = std::ranges::find(machine.tasks(), which, &Task::id);
  if (which != 0 && task == machine.tasks().end()) return -ESRCH;
  Process::Own& own = which == 0 ? machine.own() : (*task)->own;
  rlimit before = {what == RLIMIT_STACK ? kStackSize : RLIM_INFINITY, RLIM_INFINITY};
  if (what == RLIMIT_NOFILE)
    before = {static_cast<rlim_t>(own.most_descriptors),
              static_cast<rlim_t>(machine.MostDescriptors())};
  if (own.limits.contains(what)) before = own.limits.at(what);
  const rlimit wanted = given ? given.Get() : before;
  old.Set(before);
  if (!given) return 0;
  if (wanted.rlim_max > before.rlim_max) return -EPERM;
  if (wanted.rlim_cur > wanted.rlim_max) return -EINVAL;
  if (what == RLIMIT_NOFILE) own.most_descriptors = static_cast<int>(wanted.rlim_cur);
  own.limits[what] = wanted;
  const bool is_noticed =
      what == RLIMIT_FSIZE || what == RLIMIT_CPU || what == RLIMIT_AS || what == RLIMIT_DATA;
  if (is_noticed && wanted.rlim_cur != RLIM_INFINITY)
    machine.Ignore("with the resource " + std::to_string(what));
  return 0;
}
Result GetLimit(Machine& machine, int what, Pointer<rlimit> old) {
  return Limit(machine, 0, what, {}, old);
}
Result SetLimit(Machine& machine, int what, Pointer<rlimit> given) {
  return Limit(machine, 0, what, given, {});
}

Result Usage(Machine& machine, int who, Pointer<rusage> told) {
  const std::int64_t used = who == RUSAGE_SELF     ? machine.task().processor_time
                            : who == RUSAGE_THREAD ? machine.thread().processor_time
                                                   : 0;
  rusage usage{};
  usage.ru_utime = {used / 1'000'000'000, used / 1'000 % 1'000'000};
  told.Set(usage);
  return 0;
}
Result Times(Machine& machine, Pointer<tms> times) {
  constexpr std::int64_t kTick = 10'000'000;
  times.Set({machine.task().processor_time / kTick, 0, 0, 0});
  return machine.ReadClock(false) / kTick;
}

std::uint64_t AllProcessors(Machine& machine) {
  return ~std::uint64_t{0} >> (64 - machine.system().traits.processors);
}
// Null if there is no thread with that id. 0 is the caller.
Thread* ThreadWithId(Machine& machine, int id) {
  if (id == 0) return &machine.thread();
  const auto found = std::ranges::find(machine.threads(), id, &Thread::id);
  return found == machine.threads().end() ? nullptr : found->get();
}
Result SetAffinity(Machine& machine, int id, std::size_t size, Pointer<std::uint64_t> set) {
  Thread* const thread = ThreadWithId(machine, id);
  if (thread == nullptr) return -ESRCH;
  const std::uint64_t given = size < 8 ? (std::uint64_t{1} << 8 * size) - 1 : ~std::uint64_t{0};
  const std::uint64_t processors = set.Get() & given & AllProcessors(machine);
  if (processors == 0) return -EINVAL;
  thread->was_moved |= std::exchange(thread->processors, processors) != processors;
  // To allow cpuid changes nothing, and fails where it cannot be made to fault: arch_prctl(2).
  static const bool is_cpuid_real = syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) != 0;
  if (is_cpuid_real && processors != AllProcessors(machine))
    machine.Note(CaveatKind::kRealCpuid, "");
  return 0;
}
Result UsableProcessors(Machine& machine, int id, std::size_t size, Pointer<std::uint64_t> set) {
  if (size < sizeof(std::uint64_t)) return -EINVAL;
  const Thread* const thread = ThreadWithId(machine, id);
  if (thread == nullptr) return -ESRCH;
  set.Set(thread->processors & AllProcessors(machine));
  return sizeof(std::uint64_t);
}
Result Processor(Machine& machine, Pointer<unsigned> core, Pointer<unsigned> node) {
  core.Set(machine.thread().processor());
  node.Set(0);
  return 0;
}
Result TimeSlice(Machine&, int, Pointer<timespec> slice) {
  slice.Set({0, 4'000'000});
  return 0;
}
Result Priority(Machine&, int, Pointer<int> priority) {
  priority.Set(0);
  return 0;
}

Result RandomBytes(Machine& machine, Address to, std::size_t size) {
  const std::span<char> bytes = BufferFor(machine.thread(), size);
  std::uint64_t bits = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    bits = i % sizeof(bits) == 0 ? machine.Random() : bits >> 8;
    bytes[i] = static_cast<char>(bits);
  }
  CopyOut(machine.guest(), to, {bytes.data(), bytes.size()});
  return std::ssize(bytes);
}

}  // namespace

void AddTaskCalls(CallTable& calls) {
  STAMPEDE_OWN_CALL(clone, CloneThread);
  STAMPEDE_OWN_CALL(fork, ForkTask);
  STAMPEDE_OWN_CALL(vfork, ForkTask);
  STAMPEDE_OWN_CALL(execve, Execute);
  STAMPEDE_OWN_CALL(execveat, ExecuteAt);
  STAMPEDE_OWN_CALL(exit, ExitThread);
  STAMPEDE_OWN_CALL(exit_group, ExitTask);
  STAMPEDE_OWN_CALL(wait4, Wait4);
  STAMPEDE_OWN_CALL(waitid, WaitId);
  STAMPEDE_OWN_CALL(getpid, TaskId);
  STAMPEDE_OWN_CALL(gettid, ThreadId);
  STAMPEDE_OWN_CALL(getppid, ParentId);
  STAMPEDE_OWN_CALL(getpgrp, GroupId);
  STAMPEDE_OWN_CALL(getpgid, GroupId);
  STAMPEDE_OWN_CALL(getsid, GroupId);
  STAMPEDE_OWN_CALL(setpgid, SetGroup);
  STAMPEDE_OWN_CALL(setsid, NewSession);
  STAMPEDE_OWN_CALL(set_tid_address, SetClearedId);
  STAMPEDE_OWN_CALL(getresuid, Users);
  STAMPEDE_OWN_CALL(getresgid, Users);
  STAMPEDE_OWN_CALL(setuid, SetUser<1>);
  STAMPEDE_OWN_CALL(setgid, SetUser<1>);
  STAMPEDE_OWN_CALL(setreuid, SetUser<2>);
  STAMPEDE_OWN_CALL(setregid, SetUser<2>);
  STAMPEDE_OWN_CALL(setresuid, SetUser<3>);
  STAMPEDE_OWN_CALL(setresgid, SetUser<3>);
  STAMPEDE_OWN_CALL(capget, GetCapabilities);
  STAMPEDE_OWN_CALL(capset, SetCapabilities);
  STAMPEDE_OWN_CALL(setgroups, Answer<-EPERM>);
  STAMPEDE_OWN_CALL(arch_prctl, SetTls);
  STAMPEDE_OWN_CALL(prctl, ControlTask);
  STAMPEDE_OWN_CALL(prlimit64, Limit);
  STAMPEDE_OWN_CALL(getrlimit, GetLimit);
  STAMPEDE_OWN_CALL(setrlimit, SetLimit);
  STAMPEDE_OWN_CALL(getrusage, Usage);
  STAMPEDE_OWN_CALL(times, Times);
  STAMPEDE_OWN_CALL(sched_getaffinity, UsableProcessors);
  STAMPEDE_OWN_CALL(getcpu, Processor);
  STAMPEDE_OWN_CALL(sched_getparam, Priority);
  STAMPEDE_OWN_CALL(getpriority, Answer<20>);
  STAMPEDE_OWN_CALL(getrandom, RandomBytes);
  STAMPEDE_OWN_CALL(getgroups, Answer<0>);
  STAMPEDE_OWN_CALL(set_robust_list, SetRobustList);
  STAMPEDE_OWN_CALL(get_robust_list, GetRobustList);
  STAMPEDE_OWN_CALL(setfsuid, Answer<Machine::kUser>);
  STAMPEDE_OWN_CALL(setfsgid, Answer<Machine::kUser>);
  STAMPEDE_OWN_CALL(sched_setparam, Answer<0>);
  STAMPEDE_OWN_CALL(sched_rr_get_interval, TimeSlice);
  STAMPEDE_OWN_CALL(setpriority, Answer<0>);
  STAMPEDE_OWN_CALL(sched_setaffinity, SetAffinity);
  STAMPEDE_OWN_CALL(sched_getscheduler, Answer<0>);
  STAMPEDE_OWN_CALL(sched_setscheduler, Answer<0>);
  STAMPEDE_OWN_CALL(sched_get_priority_min, Answer<0>);
  STAMPEDE_OWN_CALL(sched_get_priority_max, Answer<0>);
  STAMPEDE_OWN_CALL(mlock, Answer<0>);
  STAMPEDE_OWN_CALL(munlock, Answer<0>);
  STAMPEDE_OWN_CALL(mlockall, Answer<0>);
  STAMPEDE_OWN_CALL(munlockall, Answer<0>);
}

}  // namespace stampede::kernel
