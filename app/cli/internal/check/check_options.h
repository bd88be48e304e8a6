// The options of `stampede check`, and the functions that its source files share.
#ifndef STAMPEDE_CLI_INTERNAL_CHECK_CHECK_OPTIONS_H_
#define STAMPEDE_CLI_INTERNAL_CHECK_CHECK_OPTIONS_H_

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "stampede/cli/internal/text.h"
#include "stampede/histories/ask/column_names.h"
#include "stampede/histories/ask/questions.h"
#include "stampede/histories/history_check.h"
#include "stampede/histories/history_reader.h"
#include "stampede/isolation/checker.h"

namespace stampede {

struct CheckOptions {
  bool json() const { return output == "json"; }

  std::vector<std::string> paths;
  std::string model;
  std::string format = "auto";
  std::string output;
  std::string memory = std::to_string(linearizability::Limits().bytes >> 20) + "MiB";
  std::string max_memory;
  std::string failed_cas = "by-line";
  std::string absent;
  std::string initial;
  std::string order;
  std::vector<std::string> outcomes;
  std::vector<std::string> columns;
  std::vector<std::string> operations;
  std::string consistency = "linearizable";
  std::string timeout;
  std::string convert;
  std::string page;
  std::uint64_t jobs = 1;
  bool require_observations = false;
  bool merge = false;
  bool separate = false;
  std::string command;  // as it was typed, for the command that a question suggests
  // Parsed from the options above. Some options write here directly.
  ReadOptions read;
  CheckSettings check;
  std::optional<isolation::Level> isolation;           // instead of `check.level`
  std::optional<std::chrono::milliseconds> most_time;  // for one file
};

// Where `read` keeps the unit of such a column, or null if it has none.
template <class Options>
auto* UnitFor(std::optional<ColumnMeaning> meaning, Options& read) {
  if (meaning == ColumnMeaning::kDuration) return &read.duration_unit;
  return meaning == ColumnMeaning::kCall || meaning == ColumnMeaning::kReturn ? &read.time_unit
                                                                              : nullptr;
}

// Returns an error if --report is given for a level that has no page.
absl::Status CanDrawPage(const CheckOptions& options);

// Checks the histories that `options` names, prints the results, and returns the exit code.
int CheckHistories(const CheckOptions& options);

std::string_view ColorOf(linearizability::Verdict verdict, const Style& style);

// The report as several lines. `brief` omits the states of the keys and the picture, so that a
// linearizable history takes one line. `settings` are the settings that the check used.
std::string ShowCheck(const CheckReport& report, const CheckSettings& settings, const Style& style,
                      bool brief);

// The questions, and for each reading `command` with the flags that it adds to `given`.
std::string ShowQuestions(const internal::Inquiry& inquiry, const ReadOptions& given,
                          const std::string& command);

// The question whether `files` are one run. `are_all`: `command` names no other history.
std::string AskAboutMerging(const std::vector<std::string>& files, const std::string& command,
                            bool are_all);

std::string ShowPassedOver(const std::vector<std::string>& files);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_CHECK_CHECK_OPTIONS_H_
