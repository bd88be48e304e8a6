// Lets a person stop the program of --node in a debugger.
//
// The program has a process group of its own, so the kernel stops it when it reads the terminal. We
// then do what a shell does for `fg`, and take the terminal back when the program has answered.
#ifndef STAMPEDE_REPLAY_PROCESS_DEBUGGERS_H_
#define STAMPEDE_REPLAY_PROCESS_DEBUGGERS_H_

#include <chrono>
#include <optional>
#include <span>
#include <string_view>
#include <sys/types.h>
#include <termios.h>

namespace stampede::internal {

// For the commands that show single runs. Call it before any fork or thread.
void AllowDebuggers(std::string_view node_command);
bool AreDebuggersAllowed();
// Whether they are, and the command of the node is itself one, such as `dlv debug`.
bool NodeIsDebugger();
// The descriptor of the terminal that programs may borrow, or -1.
int TerminalForDebuggers();
// How long debuggers have held programs, in all processes of this command.
std::chrono::nanoseconds TimeInDebuggers();

// Lives while we wait for one answer of a program. REQUIRES: AreDebuggersAllowed().
class DebuggerWatch {
 public:
  // `group` is the program's first process and its group. `members` must outlive this object.
  DebuggerWatch(pid_t group, std::span<const pid_t> members) : group_(group), members_(members) {}
  DebuggerWatch(const DebuggerWatch&) = delete;
  DebuggerWatch& operator=(const DebuggerWatch&) = delete;
  ~DebuggerWatch();

  // Call it every few milliseconds. Returns whether a debugger holds the program. That time counts
  // against no limit of a step.
  bool Look();

 private:
  void LendTerminal();

  const pid_t group_;
  const std::span<const pid_t> members_;
  std::optional<termios> lent_;  // the terminal's settings before that
  std::chrono::steady_clock::time_point looked_at_ = std::chrono::steady_clock::now();
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_PROCESS_DEBUGGERS_H_
