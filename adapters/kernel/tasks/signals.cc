// How signals reach threads: signal(7). A handler gets the frame that Linux builds on x86-64.
#include <algorithm>
#include <climits>
#include <cstdio>
#include <cstring>

#include "stampede/kernel/tasks/dispatch.h"
#include "stampede/kernel/tasks/machine.h"
#include "stampede/kernel/tasks/stacks.h"
#include "stampede/replay/process/helpers.h"

namespace stampede::kernel {
namespace {

struct Frame {
  Address restorer = 0;
  // The kernel's ucontext_t.
  std::uint64_t flags = 0;
  Address link = 0;
  stack_t stack = {};
  mcontext_t registers = {};
  Signals blocked = 0;

  siginfo_t info = {};
};

// No terminal stops a process here, and no SIGCONT would come.
bool IsIgnored(int signal, const Action& action) {
  constexpr Signals kByDefault = SignalBit(SIGCHLD) | SignalBit(SIGURG) | SignalBit(SIGWINCH) |
                                 SignalBit(SIGCONT) | SignalBit(SIGTSTP) | SignalBit(SIGTTIN) |
                                 SignalBit(SIGTTOU) | SignalBit(SIGSTOP);
  return action.handler == Action::kIgnores ||
         (action.handler == Action::kDefault && (kByDefault & SignalBit(signal)) != 0);
}

bool IsCrash(int signal) {
  return (kFaultSignals & SignalBit(signal)) != 0 || signal == SIGABRT || signal == SIGTRAP;
}

bool IsFromAnother(const siginfo_t& info, const Task& receiver) {
  return info.si_code <= 0 && info.si_code != SI_TIMER && info.si_pid != receiver.id;
}

}  // namespace

Signals Machine::PendingFor(const Thread& one) {
  Signals all = 0;
  for (const auto* pending : {&one.pending, &std::as_const(one.task->pending)}) {
    for (const auto& [signal, info] : *pending) all |= SignalBit(signal);
  }
  return all;
}

// Linux prefers the first thread, and Python relies on that.
void Machine::Signal(Task& target, Thread* to, const siginfo_t& info) {
  const int signal = info.si_signo;
  if (target.has_ended()) return;
  if (signal == SIGKILL) return EndTask(target, SIGKILL);
  if (signal == SIGSTOP ||
      ((signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU) &&
       target.program.actions[static_cast<std::size_t>(signal)].handler == Action::kDefault))
    NoteLack("kill", "signals that stop a process", 0);
  const auto takes = [signal](const Thread& one) {
    return (one.context.blocked & SignalBit(signal)) == 0;
  };
  for (const auto& one : threads_) {
    if (to == nullptr && !one->has_ended && one->task.get() == &target && takes(*one))
      to = one.get();
  }
  if (to != nullptr && takes(*to) &&
      IsIgnored(signal, target.program.actions[static_cast<std::size_t>(signal)]))
    return;
  auto& pending = to != nullptr ? to->pending : target.pending;
  if (signal >= kFirstRealTimeSignal || !pending.contains(signal)) {
    siginfo_t& queued = pending.emplace(signal, info)->second;
    // A handler that logs a fatal signal raises it again. It still comes from its first sender.
    if (thread_ != nullptr && &target == &task() && thread_->foreign_signal == signal)
      queued.si_pid = 0;
  }
  ++changes_;
}

std::optional<siginfo_t> Machine::TakeSignal(Signals wanted) {
  for (auto* const pending : {&thread_->pending, &task().pending}) {
    const auto first = std::ranges::find_if(
        *pending, [wanted](const auto& one) { return (wanted & SignalBit(one.first)) != 0; });
    if (first != pending->end()) return pending->extract(first).mapped();
  }
  return std::nullopt;
}

Result Machine::BrokenPipe() {
  siginfo_t info{};
  info.si_signo = SIGPIPE;
  Signal(task(), thread_, info);
  return -EPIPE;
}

siginfo_t* Machine::QueuedBy(Task& owner, int timer) const {
  std::vector queues = {&owner.pending};
  for (const auto& one : threads_) {
    if (one->task.get() == &owner) queues.push_back(&one->pending);
  }
  for (auto* const queue : queues) {
    for (auto& [signal, info] : *queue) {
      if (info.si_code == SI_TIMER && info.si_timerid == timer) return &info;
    }
  }
  return nullptr;
}

// A signal may end a process, and so change the list.
void Machine::RingAlarms() {
  for (const auto& one : std::vector(tasks_)) {
    for (auto& [number, timer] : one->timers) {
      if (!timer.at.has_value() || env().Now() < *timer.at) continue;
      const std::int64_t missed =
          timer.interval == Duration()
              ? 0
              : (env().Now() - *timer.at).microseconds() / timer.interval.microseconds();
      timer.at = timer.interval == Duration()
                     ? std::nullopt
                     : std::optional(*timer.at + timer.interval * (missed + 1));
      const auto to =
          std::ranges::find(threads_, timer.thread, [](const auto& each) { return each->id; });
      // A timer has one signal queued at most, and counts the others: timer_getoverrun(2).
      siginfo_t* const queued = number < 0 ? nullptr : QueuedBy(*one, number);
      const std::int64_t overrun =
          missed + (queued != nullptr ? queued->si_overrun + std::int64_t{1} : 0);
      if (number >= 0)
        timer.info.si_overrun = static_cast<int>(std::min<std::int64_t>(overrun, INT_MAX));
      if (queued != nullptr) {
        *queued = timer.info;
      } else if (timer.info.si_signo != 0) {
        Signal(*one, to == threads_.end() ? nullptr : to->get(), timer.info);
      }
    }
  }
}

// A fault can be neither blocked nor ignored.
void Machine::Fault(const Trap& trap) {
  if (trap.signal == SIGKILL) {
    HostLacks("memory or CPU time (the host killed a process: check ulimit -t and free memory)", 0);
    Fail("the host lets the program's processes live");
  }
  Action& action = task().program.actions[static_cast<std::size_t>(trap.signal)];
  if (action.handler == Action::kIgnores ||
      (thread_->context.blocked & SignalBit(trap.signal)) != 0)
    action = {};
  thread_->context.blocked &= ~SignalBit(trap.signal);
  thread_->pending.erase(trap.signal);
  siginfo_t& info = thread_->pending.emplace(trap.signal, siginfo_t{})->second;
  info.si_signo = trap.signal;
  info.si_code = trap.code;
  info.si_addr = reinterpret_cast<void*>(trap.address);  // NOLINT(performance-no-int-to-ptr)
}

// Linux raises SIGBUS at the store. Here it comes before the thread's next call, so nothing that
// the thread did since has left its process. A handler might have recovered from the real signal.
void Machine::DieOfStoreWithoutRoom() {
  if (!shared_mappings_.UndoStoresWithoutRoom()) return;
  const Action old = std::exchange(task().program.actions[SIGBUS], {});
  if (old.handler != Action::kDefault && old.handler != Action::kIgnores)
    NoteLack("mmap", "handlers of SIGBUS for a mapped file on a full disk", 0);
  Fault({SIGBUS, BUS_ADRERR, 0});
  thread_->context.blocked = ~SignalBit(SIGBUS);
  DeliverSignals(/*restarts=*/false);
}

void Machine::DeliverSignals(bool restarts) {
  Thread& self = *thread_;
  const auto repeat_call = [&] {
    if (!std::exchange(restarts, false)) return;
    self.general(REG_RAX) = static_cast<std::uint64_t>(self.number);
    self.general(REG_RIP) -= 2;
  };
  while (const std::optional<siginfo_t> info = TakeSignal(~self.context.blocked)) {
    const int signal = info->si_signo;
    Action& action = task().program.actions[static_cast<std::size_t>(signal)];
    if (IsIgnored(signal, action)) continue;
    // A handler of SIGABRT may print a stack trace, and then exit like any other program.
    if ((signal == SIGABRT || (signal == SIGTRAP && action.handler == Action::kDefault)) &&
        !IsFromAnother(*info, task()))
      NoteAbort(task(), std::string("SIG") + sigabbrev_np(signal));
    if (action.handler != Action::kDefault && (action.flags & SA_RESTART) != 0) repeat_call();
    restarts = false;
    const Signals blocked =
        std::exchange(self.blocked_afterwards, std::nullopt).value_or(self.context.blocked);
    if (action.handler == Action::kDefault || !EnterHandler(*info, action, blocked)) {
      const int cause = action.handler == Action::kDefault ? signal : SIGSEGV;
      if (IsCrash(cause) && env().Logs()) {
        for (const std::string& frame :
             Backtrace(task(), self.general(REG_RIP), self.general(REG_RSP), self.general(REG_RBP)))
          env().Log("{}", Tagged(LineKind::kStackFrame, frame));
      }
      if (const auto stack = own().limits.find(RLIMIT_STACK);
          cause == SIGSEGV && stack != own().limits.end() && stack->second.rlim_cur > kStackSize)
        NoteLack("prlimit64", "a main stack above the usual limit", 0);
      if (task().id != id) JudgeEndOfChild(cause, *info);
      EndTask(task(), cause);
    }
    self.foreign_signal = IsCrash(signal) && IsFromAnother(*info, task()) ? signal : 0;
    self.context.blocked |=
        (action.mask | ((action.flags & SA_NODEFER) != 0 ? 0 : SignalBit(signal))) & ~kUnblockable;
    if ((action.flags & SA_RESETHAND) != 0) action = {};
  }
  repeat_call();
  self.context.blocked =
      std::exchange(self.blocked_afterwards, std::nullopt).value_or(self.context.blocked);
}

// Without `may_exit` the abort is a violation.
void Machine::NoteAbort(const Task& aborted, const std::string& how) {
  if (aborted.group < id || !settings_.may_exit || settings_.may_abort ||
      allowed_exits.AllowAt(env().Now()))
    return;
  Note(CaveatKind::kAborts, "");
  env().Log("{} aborts with {}", aborted.program.path, how);
}

// A master that replaces its workers, or a shell around the server, would hide their crashes. The
// commands of the setup have the group `id - 1`, and may fail in any way.
void Machine::JudgeEndOfChild(int signal, const siginfo_t& info) {
  if (!IsCrash(signal) || IsFromAnother(info, task()) || task().group < id) return;
  const bool may_abort = settings_.may_exit || allowed_exits.AllowAt(env().Now());
  if (may_abort && (kFaultSignals & SignalBit(signal)) == 0) return;
  WeighDoubt();
  Fail(std::string("the program keeps running: SIG") + sigabbrev_np(signal) +
       " ends a child process");
}

// Returns false if the stack has no room.
bool Machine::EnterHandler(const siginfo_t& info, const Action& action, Signals blocked) {
  constexpr Address kRedZone = 128;
  Thread& self = *thread_;
  const Registers& registers = self.context.registers;
  const stack_t& other = self.context.signal_stack;
  const auto other_begin = reinterpret_cast<Address>(other.ss_sp);
  Address top = self.general(REG_RSP) - kRedZone;
  if ((action.flags & SA_ONSTACK) != 0 && other.ss_size != 0 &&
      self.general(REG_RSP) - other_begin >= other.ss_size)
    top = other_begin + other.ss_size;
  const Address vectors = (top - registers.vector_bytes) & -Address{64};
  const Address at = ((vectors - sizeof(Frame)) & -Address{16}) - sizeof(Address);

  Frame frame = {.restorer = action.restorer, .stack = other, .blocked = blocked, .info = info};
  std::memcpy(frame.registers.gregs, registers.general, sizeof(registers.general));
  frame.registers.fpregs =
      reinterpret_cast<fpregset_t>(vectors);  // NOLINT(performance-no-int-to-ptr)
  if (guest().Write(vectors, {registers.vectors, registers.vector_bytes}) !=
          registers.vector_bytes ||
      guest().Write(at, {reinterpret_cast<const char*>(&frame), sizeof(frame)}) != sizeof(frame))
    return false;
  constexpr std::uint64_t kDirectionFlag = 0x400;
  self.general(REG_EFL) &= ~kDirectionFlag;
  self.general(REG_RAX) = 0;
  self.general(REG_RDI) = static_cast<std::uint64_t>(info.si_signo);
  self.general(REG_RSI) = at + offsetof(Frame, info);
  self.general(REG_RDX) = at + offsetof(Frame, flags);
  self.general(REG_RSP) = at;
  self.general(REG_RIP) = action.handler;
  return true;
}

// A handler may have changed the frame: Go preempts a goroutine that way.
void Machine::ReturnFromHandler() {
  Registers& registers = thread_->context.registers;
  const Frame frame = Pointer<Frame>{&guest(), thread_->general(REG_RSP) - sizeof(Address)}.Get();
  std::memcpy(registers.general, frame.registers.gregs, sizeof(registers.general));
  guest().Read(reinterpret_cast<Address>(frame.registers.fpregs),
               {registers.vectors, registers.vector_bytes});
  thread_->context.blocked = frame.blocked & ~kUnblockable;
  thread_->foreign_signal = 0;
}

void Machine::TellWhereItHangs(Address instruction, Address stack) {
  constexpr std::size_t kMostFrames = 8;
  std::string text(internal::kHangReport);
  const std::vector<std::string> frames = Backtrace(task(), instruction, stack, 0);
  for (const std::string& frame : std::span(frames).first(std::min(frames.size(), kMostFrames)))
    text += frame + "\n";
  if (thread_->spin.in_vain > Duration() && IsEndless(*thread_))
    text += "the other threads have run for many timeouts, and none has ever released this loop\n";
  for (const std::string& line : last_lines_) text += "it printed: " + line + "\n";
  std::fputs(text.c_str(), stderr);
}

}  // namespace stampede::kernel
