// The command's exit codes and its log on standard error: errors, remarks and, with --log debug,
// every step.
#ifndef STAMPEDE_CLI_INTERNAL_LOG_H_
#define STAMPEDE_CLI_INTERNAL_LOG_H_

#include <array>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace stampede {

// The exit codes. See cli/command_line.h.
inline constexpr int kNothingFound = 0;
inline constexpr int kViolationFound = 1;
inline constexpr int kBadInput = 2;
inline constexpr int kNondeterminism = 3;
inline constexpr int kUndecided = 4;
inline constexpr int kNeverReached = 5;
inline constexpr int kWasInterrupted = 130;

// The priority of exit codes: if several apply, the first in this list wins.
inline constexpr std::array<int, 7> kExitCodeOrder = {
    kNondeterminism, kViolationFound, kWasInterrupted, kUndecided,
    kNeverReached,   kBadInput,       kNothingFound};

// Returns the exit code with the higher priority.
constexpr int FirstOf(int a, int b) {
  for (const int code : kExitCodeOrder) {
    if (code == a || code == b) return code;
  }
  return kNondeterminism;
}

// Returns the exit code with the highest priority.
template <class Codes>
constexpr int FirstOf(const Codes& codes) {
  int first = kNothingFound;
  for (const int code : codes) first = FirstOf(first, code);
  return first;
}

// Starts showing messages of `level` and above, prefixed with the program's name. For an unknown
// level, returns an error and uses "info".
absl::Status StartLog(std::string_view level, const std::string& program);

void LogError(std::string_view message);
void LogInfo(std::string_view message);
void LogDebug(std::string_view message);
bool LogsDebug();  // whether debug messages are shown

// Logs an error in the user's input, prefixed with `where` unless that is empty. Returns kBadInput.
int RefuseInput(const absl::Status& status, std::string_view where = "");
// Logs an error that is not the user's fault. Returns kNondeterminism.
int ReportFailure(const absl::Status& status);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_LOG_H_
