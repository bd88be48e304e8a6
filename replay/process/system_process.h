// What every kind of child needs: jobs, the second process, and the programs of external nodes.
#ifndef STAMPEDE_REPLAY_PROCESS_SYSTEM_PROCESS_H_
#define STAMPEDE_REPLAY_PROCESS_SYSTEM_PROCESS_H_

#include <chrono>
#include <csignal>
#include <ctime>
#include <fcntl.h>
#include <poll.h>
#include <string>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <vector>

#include "stampede/core/process/system_call.h"  // IWYU pragma: export

namespace stampede::internal {

// The machine has refused a process or a pipe; see errno.
inline absl::Status ProcessError(const std::string& what) {
  return SystemError(what, absl::StatusCode::kInternal);
}

inline bool OpenPipe(FileDescriptor& reading, FileDescriptor& writing) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return false;
  reading = FileDescriptor(ends[0]);
  writing = FileDescriptor(ends[1]);
  return true;
}

// Arguments or an environment, as execve() takes them.
inline std::vector<char*> PointersTo(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

// In a child. An interrupt goes to the whole process group, and the parent handles it. The child
// dies with the parent, even in a step that hangs.
inline void FollowParent() {
  for (const int signal : {SIGINT, SIGTERM, SIGPIPE}) std::signal(signal, SIG_IGN);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
}

// Zero if the process is gone.
inline std::chrono::nanoseconds ProcessorTimeOf(pid_t process) {
  clockid_t clock = 0;
  timespec time{};
  if (clock_getcpuclockid(process, &clock) != 0 || clock_gettime(clock, &time) != 0) return {};
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

// Gives a child that has closed its files two seconds to end. Does not reap it.
inline bool EndsSoon(pid_t child) {
  for (int waited = 0; waited < 2'000; ++waited, poll(nullptr, 0, 1)) {
    siginfo_t ended{};
    const int result = waitid(P_PID, static_cast<id_t>(child), &ended, WEXITED | WNOHANG | WNOWAIT);
    if (result != 0 || ended.si_pid != 0) return true;
  }
  return false;
}

inline pid_t ReapChild(pid_t which, int& status, int options = 0, rusage* usage = nullptr) {
  return Uninterrupted([&] { return wait4(which, &status, options, usage); });
}

inline std::string HowItEnded(int status) {
  return WIFSIGNALED(status) ? "died of signal " + std::to_string(WTERMSIG(status))
                             : "exited with code " + std::to_string(WEXITSTATUS(status));
}

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_PROCESS_SYSTEM_PROCESS_H_
