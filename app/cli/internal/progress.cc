#include "stampede/cli/internal/progress.h"

#include <csignal>
#include <ctime>
#include <limits>
#include <string_view>
#include <sys/ioctl.h>
#include <sys/time.h>
#include <unistd.h>

#include "stampede/cli/internal/log.h"
#include "stampede/cli/internal/text.h"
#include "stampede/replay/process/child_process.h"

namespace stampede {
namespace {

std::atomic<bool> was_interrupted{false};
std::atomic<std::int64_t> interrupted_at{std::numeric_limits<std::int64_t>::max()};
std::atomic<bool> takes_time_to_end{false};

// Sets a timer that ends the process in 850 ms. The sender of SIGTERM usually kills the process
// soon after, and a step that hangs in this process never checks the flag.
void ArmTheEnd() {
  itimerval soon{};
  soon.it_value.tv_usec = 850'000;
  setitimer(ITIMER_REAL, &soon, nullptr);
}

// A second interrupt ends the process, unless it comes at once: timeout(1) signals the process and
// then its group.
void OnInterrupt(int signal) {
  constexpr std::int64_t kAtOnce = 100'000'000;  // nanoseconds
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  const std::int64_t at = now.tv_sec * 1'000'000'000 + now.tv_nsec;
  if (!was_interrupted.exchange(true)) {
    interrupted_at = at;
    if (signal == SIGTERM && !takes_time_to_end) ArmTheEnd();
  } else if (at - interrupted_at > kAtOnce && signal != SIGHUP) {
    _exit(internal::kWasInterrupted);
  }
}

void OnTheEnd(int) {
  constexpr std::string_view kText = "ended by SIGTERM before the report was complete\n";
  [[maybe_unused]] const ssize_t written = write(STDERR_FILENO, kText.data(), kText.size());
  _exit(internal::kWasInterrupted);
}

// A line that wraps cannot be overwritten. Cuts at a comma if there is one.
std::string Fitted(std::string text) {
  winsize size{};
  const bool knows = ioctl(VisibleStandardError(), TIOCGWINSZ, &size) == 0 && size.ws_col > 0;
  const std::size_t most = (knows ? size.ws_col : 80u) - 1;
  if (text.size() > most) text.resize(std::min(most, text.rfind(", ", most)));
  return text;
}

// Ignores write errors: the command can continue without showing progress.
void PrintProgress(std::string_view text) {
  while (!text.empty()) {
    const ssize_t size = write(VisibleStandardError(), text.data(), text.size());
    if (size <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(size));
  }
}

}  // namespace

const std::atomic<bool>& ListenForInterrupts() {
  std::signal(SIGINT, OnInterrupt);
  std::signal(SIGTERM, OnInterrupt);
  std::signal(SIGALRM, OnTheEnd);
  return was_interrupted;
}

void TakeTimeToEnd() {
  takes_time_to_end = true;
  if (std::signal(SIGHUP, OnInterrupt) == SIG_IGN) std::signal(SIGHUP, SIG_IGN);  // as under nohup
  std::signal(SIGXFSZ, SIG_IGN);  // the write fails instead
}

ProgressLine::ProgressLine()
    : terminal_(IsTerminal(STDERR_FILENO)), start_(Clock::now()), last_(start_) {}

void ProgressLine::Update(
    const std::function<std::string(std::chrono::duration<double> elapsed)>& line) {
  const auto interval = std::chrono::milliseconds(terminal_ ? 100 : 10'000);
  const auto now = Clock::now();
  if (now - last_ < interval) return;
  last_ = now;
  const std::string text = line(now - start_);
  PrintProgress(terminal_ ? "\r\x1b[K" + Fitted(text) : text + "\n");
}

void ProgressLine::Clear() const {
  if (terminal_) PrintProgress("\r\x1b[K");
}

ShrinkLimits ShrinkLimitsOf(std::optional<std::chrono::milliseconds> time, ProgressLine& line) {
  ShrinkLimits limits;
  limits.time = time;
  limits.stop = &ListenForInterrupts();
  limits.progress = [&line](std::size_t steps_before, const ShrinkProgress& progress) {
    line.Update([&](auto) {
      return "shrinking a scenario of " + std::to_string(steps_before) + " actions: now " +
             std::to_string(progress.steps) + ", " + WithCommas(progress.runs) + " runs";
    });
  };
  return limits;
}

}  // namespace stampede
