// The command's exit codes and its log on standard error: errors, remarks and, with --log debug,
// every step.
#ifndef STAMPEDE_CLI_INTERNAL_LOG_H_
#define STAMPEDE_CLI_INTERNAL_LOG_H_

#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede {

// The exit code of work that judges something. See replay/internal/verdict.h.
inline int ExitCodeOf(internal::Evidence evidence) {
  return internal::Decide(std::move(evidence)).code;
}
// The exit code of a command that only shows or writes, and has done so.
inline constexpr int kDone = internal::kNothingFound;

// Starts showing messages of `level` and above, prefixed with the program's name. For an unknown
// level, returns an error and uses "info".
absl::Status StartLog(std::string_view level, const std::string& program);

void LogError(std::string_view message);
void LogInfo(std::string_view message);
void LogDebug(std::string_view message);
bool LogsDebug();  // whether debug messages are shown

// Logs an error in the user's input, prefixed with `where` unless that is empty. Returns its exit
// code.
int RefuseInput(const absl::Status& status, std::string_view where = "");
// Logs an error that is not the user's fault. Returns its exit code.
int ReportFailure(const absl::Status& status);
int ReportFailure(std::string_view message);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_LOG_H_
