// The calls about signals.
#include <bit>
#include <cstring>
#include <sys/signalfd.h>
#include <sys/syscall.h>

#include "stampede/kernel/clocks.h"
#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {
namespace {

Result SetAction(Machine& machine, int signal, Pointer<Action> given, Pointer<Action> old) {
  if (signal < 1 || signal > kLastSignal || (given && (SignalBit(signal) & kUnblockable) != 0))
    return -EINVAL;
  Action& action = machine.task().program.actions[static_cast<std::size_t>(signal)];
  old.Set(std::exchange(action, given ? given.Get() : action));
  if (given && action.handler == Action::kIgnores) {
    machine.task().pending.erase(signal);
    for (const auto& one : machine.threads()) {
      if (one->task.get() == &machine.task()) one->pending.erase(signal);
    }
  }
  return 0;
}

Result SetBlocked(Machine& machine, int how, Pointer<Signals> given, Pointer<Signals> old) {
  Signals& blocked = machine.thread().context.blocked;
  const Signals before = blocked;
  if (given && how != SIG_BLOCK && how != SIG_UNBLOCK && how != SIG_SETMASK) return -EINVAL;
  if (given) {
    const Signals named = given.Get() & ~kUnblockable;
    blocked = how == SIG_BLOCK ? before | named : how == SIG_UNBLOCK ? before & ~named : named;
  }
  old.Set(before);
  return 0;
}

Result SetSignalStack(Machine& machine, Pointer<stack_t> given, Pointer<stack_t> old) {
  stack_t& stack = machine.thread().context.signal_stack;
  stack_t before = stack;
  if (machine.thread().general(REG_RSP) - reinterpret_cast<Address>(stack.ss_sp) < stack.ss_size)
    before.ss_flags = SS_ONSTACK;
  if (given) stack = given.Get();
  if (given && (stack.ss_flags & ~(SS_DISABLE | SS_ONSTACK)) != 0)
    machine.Ignore("with SS_AUTODISARM");
  if ((stack.ss_flags & SS_DISABLE) != 0) stack = Thread::Context().signal_stack;
  old.Set(before);
  return 0;
}

Result Pending(Machine& machine, Pointer<Signals> pending) {
  pending.Set(Machine::PendingFor(machine.thread()));
  return 0;
}

Result Return(Machine& machine) {
  machine.ReturnFromHandler();
  return static_cast<Result>(machine.thread().general(REG_RAX));
}

// --- Sending -------------------------------------------------------------------------------------

siginfo_t InfoOf(Machine& machine, int signal, int code) {
  if (signal < 0 || signal > kLastSignal) throw BadCall{EINVAL};
  siginfo_t info{};
  info.si_signo = signal;
  info.si_code = code;
  info.si_pid = machine.task().id;
  info.si_uid = Machine::kUser;
  return info;
}

// A signal may end a process, and so change the list. The caller's own comes last.
Result SendSignal(Machine& machine, int which, const siginfo_t& info) {
  const int signal = info.si_signo;
  Task& self = machine.task();
  const auto fits = [&](const Task& one) {
    return which == one.id || (which == -1 && &one != &self) ||
           (which <= 0 && (which == 0 ? self.group : -which) == one.group);
  };
  bool has_found = fits(self);
  for (const auto& one : std::vector(machine.tasks())) {
    if (one.get() == &self || !fits(*one)) continue;
    has_found = true;
    if (signal != 0) machine.Signal(*one, nullptr, info);
  }
  if (signal != 0 && fits(self)) machine.Signal(self, nullptr, info);
  return has_found ? 0 : -ESRCH;
}
Result Kill(Machine& machine, int which, int signal) {
  return SendSignal(machine, which, InfoOf(machine, signal, SI_USER));
}

Result SendToThread(Machine& machine, int which, const siginfo_t& info) {
  const int signal = info.si_signo;
  for (const auto& one : machine.threads()) {
    if (one->has_ended || one->id != which) continue;
    if (signal != 0) machine.Signal(*one->task, one.get(), info);
    return 0;
  }
  return -ESRCH;
}
Result KillThread(Machine& machine, int which, int signal) {
  return SendToThread(machine, which, InfoOf(machine, signal, SI_TKILL));
}
Result KillThreadOf(Machine& machine, int, int which, int signal) {
  return KillThread(machine, which, signal);
}

// As rt_sigqueueinfo(2).
siginfo_t QueuedInfo(Machine& machine, int signal, Pointer<siginfo_t> given) {
  siginfo_t info = given.Get();
  info.si_signo = InfoOf(machine, signal, 0).si_signo;
  return info;
}
Result QueueSignal(Machine& machine, int which, int signal, Pointer<siginfo_t> given) {
  return which <= 0 ? -ESRCH : SendSignal(machine, which, QueuedInfo(machine, signal, given));
}
Result QueueSignalForThread(Machine& machine, int, int which, int signal,
                            Pointer<siginfo_t> given) {
  return SendToThread(machine, which, QueuedInfo(machine, signal, given));
}

// --- Waiting -------------------------------------------------------------------------------------

void BlockDuringCall(Machine& machine, Pointer<Signals> mask) {
  Thread& thread = machine.thread();
  if (mask)
    thread.blocked_afterwards = std::exchange(thread.context.blocked, mask.Get() & ~kUnblockable);
}

Result Pause(Machine& machine) {
  machine.WaitUntil([] { return false; }, std::nullopt);
  return 0;
}
Result Suspend(Machine& machine, Pointer<Signals> mask) {
  BlockDuringCall(machine, mask);
  return Pause(machine);
}

// The argument at `kPlace` is the mask. pselect6 has a pointer to it there.
template <std::size_t kPlace>
Result PollWithMask(Machine& machine) {
  auto at = static_cast<Address>(machine.thread().arguments[kPlace]);
  if (machine.thread().number == SYS_pselect6 && at != 0)
    at = Pointer<Address>{&machine.guest(), at}.Get();
  BlockDuringCall(machine, {&machine.guest(), at});
  return CallShared(machine);
}

// glibc's select makes this call, and hands the rest of the time to the program.
Result SelectWithMask(Machine& machine, int, Address, Address, Address, Pointer<timespec> timeout) {
  const LocalTime begin = machine.env().Now();
  const Result ready = PollWithMask<5>(machine);
  if (!timeout || ready < 0) return ready;
  const timespec left =
      TimespecOf(std::max(SpanOf(timeout.Get()) - (machine.env().Now() - begin), Duration()));
  // A timeout in read-only memory is no error.
  machine.guest().Write(timeout.address, {reinterpret_cast<const char*>(&left), sizeof(left)});
  return ready;
}

Result AwaitSignal(Machine& machine, Pointer<Signals> set, Pointer<siginfo_t> told,
                   Pointer<timespec> timeout) {
  const Signals wanted = set.Get() & ~kUnblockable;
  std::optional<LocalTime> deadline;
  if (timeout) deadline = machine.env().Now() + SpanOf(timeout.Get());
  std::optional<siginfo_t> info;
  machine.NotePolling();
  if (!machine.WaitUntil([&] { return (info = machine.TakeSignal(wanted)).has_value(); }, deadline))
    return machine.thread().was_interrupted ? -EINTR : -EAGAIN;
  told.Set(*info);
  return info->si_signo;
}

// signalfd(2)
class SignalReader final : public Description {
 public:
  SignalReader(Machine& machine, int given)
      : Description(machine, O_RDWR | (given & O_NONBLOCK)), machine_(machine) {}

  Result Read(std::span<char> bytes) override {
    if (bytes.size() < sizeof(signalfd_siginfo)) return -EINVAL;
    std::optional<siginfo_t> info;
    if (!machine_.Await([&] { return (info = machine_.TakeSignal(wanted)).has_value(); }, blocks()))
      return -EAGAIN;
    ++taken_;
    signalfd_siginfo told{};
    told.ssi_signo = static_cast<std::uint32_t>(info->si_signo);
    told.ssi_code = info->si_code;
    told.ssi_pid = static_cast<std::uint32_t>(info->si_pid);
    told.ssi_status = info->si_status;
    std::memcpy(bytes.data(), &told, sizeof(told));
    return sizeof(told);
  }
  std::uint32_t Events(std::uint32_t) override {
    return (Machine::PendingFor(machine_.thread()) & wanted) != 0 ? POLLIN : 0u;
  }
  Edges edges() override {
    const int pending = std::popcount(Machine::PendingFor(machine_.thread()) & wanted);
    return {taken_ + static_cast<std::uint64_t>(pending), 0};
  }

  Signals wanted = 0;

 private:
  Machine& machine_;
  std::uint64_t taken_ = 0;
};

Result OpenSignalReader(Machine& machine, int number, Pointer<Signals> set, std::size_t,
                        int flags) {
  const Signals wanted = set.Get() & ~kUnblockable;
  const Result opened = number != -1 ? number
                                     : machine.Open(std::make_shared<SignalReader>(machine, flags),
                                                    (flags & O_CLOEXEC) != 0);
  auto* const reader = machine.Find<SignalReader>(static_cast<int>(opened));
  if (reader == nullptr) return number == -1 ? opened : -EINVAL;
  reader->wanted = wanted;
  return opened;
}

Result OpenOldSignalReader(Machine& machine, int number, Pointer<Signals> set) {
  return OpenSignalReader(machine, number, set, 0, 0);
}

}  // namespace

void AddSignalCalls(CallTable& calls) {
  STAMPEDE_OWN_CALL(rt_sigaction, SetAction);
  STAMPEDE_OWN_CALL(rt_sigprocmask, SetBlocked);
  STAMPEDE_OWN_CALL(sigaltstack, SetSignalStack);
  STAMPEDE_OWN_CALL(rt_sigpending, Pending);
  STAMPEDE_OWN_CALL(rt_sigreturn, Return);
  STAMPEDE_OWN_CALL(kill, Kill);
  STAMPEDE_OWN_CALL(tkill, KillThread);
  STAMPEDE_OWN_CALL(tgkill, KillThreadOf);
  STAMPEDE_OWN_CALL(rt_sigqueueinfo, QueueSignal);
  STAMPEDE_OWN_CALL(rt_tgsigqueueinfo, QueueSignalForThread);
  STAMPEDE_OWN_CALL(pause, Pause);
  STAMPEDE_OWN_CALL(rt_sigsuspend, Suspend);
  STAMPEDE_OWN_CALL(ppoll, PollWithMask<3>);
  STAMPEDE_OWN_CALL(epoll_pwait, PollWithMask<4>);
  STAMPEDE_OWN_CALL(pselect6, SelectWithMask);
  STAMPEDE_OWN_CALL(rt_sigtimedwait, AwaitSignal);
  STAMPEDE_OWN_CALL(signalfd4, OpenSignalReader);
  STAMPEDE_OWN_CALL(signalfd, OpenOldSignalReader);
}

}  // namespace stampede::kernel
