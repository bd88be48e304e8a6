// Progress output and Ctrl-C handling for long-running commands.
#ifndef STAMPEDE_CLI_INTERNAL_PROGRESS_H_
#define STAMPEDE_CLI_INTERNAL_PROGRESS_H_

#include <atomic>
#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "stampede/hunt/findings/shrink_within.h"

namespace stampede {

// Installs handlers for SIGINT and SIGTERM and returns the flag that they set. The first signal
// asks the command to stop and keep its results; the second ends the process. After SIGTERM, the
// process ends within a second even if the command has not finished.
const std::atomic<bool>& ListenForInterrupts();
// For a command that has work to save: SIGTERM sets no deadline, and SIGHUP is an interrupt too.
void TakeTimeToEnd();

// Shows progress on standard error: one updating line on a terminal, else a new line every 10 s.
class ProgressLine {
 public:
  ProgressLine();

  // Shows a new line, unless the last one was shown only a moment ago.
  void Update(const std::function<std::string(std::chrono::duration<double> elapsed)>& line);
  void Clear() const;

 private:
  using Clock = std::chrono::steady_clock;

  const bool terminal_;
  const Clock::time_point start_;
  Clock::time_point last_;
};

// Returns shrink limits that also stop at Ctrl-C and show progress in `line`. `line` must outlive
// the limits.
ShrinkLimits ShrinkLimitsOf(std::optional<std::chrono::milliseconds> time, ProgressLine& line);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_PROGRESS_H_
