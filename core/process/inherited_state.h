// Undoes what a process inherits from its parent and cannot work with.
#ifndef STAMPEDE_CORE_PROCESS_INHERITED_STATE_H_
#define STAMPEDE_CORE_PROCESS_INHERITED_STATE_H_

#include <csignal>
#include <fcntl.h>
#include <unistd.h>

namespace stampede::internal {

// Call it before the process opens a file or starts a child.
inline void ResetInheritedState() {
  // A file or pipe would get the number of a closed standard stream, and then receive its text.
  // Standard output is opened for reading, so that a lost result is still an error.
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (fcntl(stream, F_GETFD) < 0)
      open("/dev/null", stream == STDERR_FILENO ? O_WRONLY : O_RDONLY);
  }
  // While SIGCHLD is ignored, Linux discards the exit status of each child (see waitpid(2)).
  struct sigaction on_child = {};
  if (sigaction(SIGCHLD, nullptr, &on_child) == 0 && on_child.sa_handler == SIG_IGN)
    std::signal(SIGCHLD, SIG_DFL);
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PROCESS_INHERITED_STATE_H_
