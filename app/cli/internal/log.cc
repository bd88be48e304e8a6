#include "stampede/cli/internal/log.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "spdlog/sinks/stdout_color_sinks.h"
#include "spdlog/spdlog.h"
#include "stampede/cli/internal/text.h"
#include "stampede/core/text/suggest.h"

namespace stampede {
namespace {

constexpr std::array<std::string_view, 6> kLevels = {"trace", "debug", "info",
                                                     "warn",  "error", "off"};

// Indents continuation lines, so that a file name with a line break cannot fake a log message.
std::string Shown(std::string_view message) {
  return Replaced(Printable(message, false), {{"\n", "\n  "}});
}

}  // namespace

absl::Status StartLog(std::string_view level, const std::string& program) {
  const bool known = std::find(kLevels.begin(), kLevels.end(), level) != kLevels.end();
  spdlog::drop(program);  // a process may run the command more than once
  auto log = spdlog::stderr_color_mt(
      program, ColorsAreOff() ? spdlog::color_mode::never : spdlog::color_mode::automatic);
  log->set_pattern("%^%n%$: %v");
  log->set_level(spdlog::level::from_str(known ? std::string(level) : "info"));
  spdlog::set_default_logger(std::move(log));
  if (known) return absl::OkStatus();
  return absl::InvalidArgumentError("there is no log level '" + std::string(level) + "'" +
                                    Suggestion(level, kLevels));
}

void LogError(std::string_view message) {
  spdlog::error("{}", Shown(message));
}
void LogInfo(std::string_view message) {
  spdlog::info("{}", Shown(message));
}
void LogDebug(std::string_view message) {
  spdlog::debug("{}", Shown(message));
}
bool LogsDebug() {
  return spdlog::should_log(spdlog::level::debug);
}

int RefuseInput(const absl::Status& status, std::string_view where) {
  const std::string message(status.message());
  LogError(where.empty() ? message : std::string(where) + ": " + message);
  return ExitCodeOf({.refused = 1});
}
int ReportFailure(const absl::Status& status) {
  return ReportFailure(std::string(status.message()));
}
int ReportFailure(std::string_view message) {
  LogError(message);
  return ExitCodeOf({.contradictions = 1});
}

}  // namespace stampede
