#include "stampede/replay/process/debuggers.h"

#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdint>
#include <fcntl.h>
#include <string>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_split.h"
#include "stampede/core/process/run_position.h"
#include "stampede/replay/process/helpers.h"
#include "stampede/replay/process/shared_memory.h"

namespace stampede::internal {
namespace {

struct DebuggersOfCommand {
  std::atomic<pid_t> borrower{0};  // of the terminal; the programs of several jobs take turns
  std::atomic<std::int64_t> nanoseconds{0};
};

// Never freed, because programs end after main() has returned.
SharedMemory<DebuggersOfCommand>* debuggers = nullptr;
bool node_is_debugger = false;
int terminal_for_debuggers = -1;

bool NamesDebugger(std::string_view command) {
  for (const absl::string_view word : absl::StrSplit(std::string(command), ' ')) {
    const absl::string_view name = word.substr(word.rfind('/') + 1);  // npos + 1 is 0
    if (name == "dlv" || name == "gdb") return true;
  }
  return false;
}

// Under a test runner or in the background, nobody would answer a prompt.
int OpenAttendedTerminal() {
  if (isatty(STDIN_FILENO) == 0 && isatty(STDERR_FILENO) == 0) return -1;
  const int terminal = open("/dev/tty", O_RDWR | O_CLOEXEC);
  if (terminal < 0 || tcgetpgrp(terminal) == getpgrp()) return terminal;
  close(terminal);
  return -1;
}

// The kernel would stop a process in the background that does this.
void GiveTerminalTo(pid_t group, const termios& settings) {
  sigset_t stop;
  sigset_t before;
  sigemptyset(&stop);
  sigaddset(&stop, SIGTTOU);
  pthread_sigmask(SIG_BLOCK, &stop, &before);
  tcsetpgrp(terminal_for_debuggers, group);
  tcsetattr(terminal_for_debuggers, TCSANOW, &settings);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace

void AllowDebuggers(std::string_view node_command) {
  node_is_debugger = NamesDebugger(node_command);
  if (debuggers != nullptr) return;
  debuggers = new SharedMemory<DebuggersOfCommand>();
  terminal_for_debuggers = OpenAttendedTerminal();
}

bool AreDebuggersAllowed() {
  return debuggers != nullptr;
}

bool NodeIsDebugger() {
  return node_is_debugger;
}

int TerminalForDebuggers() {
  return terminal_for_debuggers;
}

std::chrono::nanoseconds TimeInDebuggers() {
  return std::chrono::nanoseconds(debuggers == nullptr ? 0 : (*debuggers)->nanoseconds.load());
}

DebuggerWatch::~DebuggerWatch() {
  if (!lent_.has_value()) return;
  GiveTerminalTo(getpgrp(), *lent_);
  (*debuggers)->borrower = 0;
}

bool DebuggerWatch::Look() {
  const bool wants_terminal = terminal_for_debuggers >= 0 && StatOf(group_).starts_with('T');
  if (wants_terminal) LendTerminal();
  const auto now = std::chrono::steady_clock::now();
  const std::chrono::nanoseconds passed = now - std::exchange(looked_at_, now);
  // In state t of proc(5), a debugger that has attached itself holds the process.
  if (!node_is_debugger && !wants_terminal && !lent_.has_value() &&
      std::ranges::none_of(members_, [](pid_t member) { return StatOf(member).starts_with('t'); }))
    return false;
  (*debuggers)->nanoseconds += passed.count();
  NoteSearching();
  return true;
}

void DebuggerWatch::LendTerminal() {
  if (!lent_.has_value()) {
    // A job that was killed has not given the terminal back.
    pid_t earlier = (*debuggers)->borrower;
    const bool is_free =
        earlier == 0 ? tcgetpgrp(terminal_for_debuggers) == getpgrp() : kill(-earlier, 0) != 0;
    if (!is_free || !(*debuggers)->borrower.compare_exchange_strong(earlier, group_)) return;
    tcgetattr(terminal_for_debuggers, &lent_.emplace());
    GiveTerminalTo(group_, *lent_);
  }
  kill(-group_, SIGCONT);
}

}  // namespace stampede::internal
