// Checks a recorded history and reports the result with the lines of its file.
#ifndef STAMPEDE_HISTORIES_HISTORY_CHECK_H_
#define STAMPEDE_HISTORIES_HISTORY_CHECK_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "stampede/histories/consistency.h"
#include "stampede/histories/explanation.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/offline_checker.h"

namespace stampede {

// A line of the file. Its text is cut after 100 bytes, and control characters are shown as spaces.
struct SourceLine {
  std::uint32_t number = 0;  // from 1; 0: there is no such line
  std::string text;
};

// The possible states of one object after the longest linearizable prefix.
struct KeyReport {
  std::string key;  // "" if the history has a single unnamed object
  linearizability::FinalStates finals;
};

struct CheckSettings {
  consistency::Level level = consistency::Level::kLinearizable;
  linearizability::Limits limits;   // `bytes` covers the text, the history and the search
  std::size_t jobs = 1;             // the number of threads that check objects
  std::function<bool()> must_stop;  // polled from any thread; may be empty
  // Report only the verdict: no first violating answer, explanation or final states. Any violation
  // ends the check.
  bool verdict_only = false;
};

// How far the check got if its verdict is kUnknown.
struct ReachedReport {
  linearizability::HitLimit limit = linearizability::HitLimit::kNone;
  std::string key;
  SourceLine line;  // the answer that was not explained yet
  std::uint64_t configurations = 0;
  bool has_own_reason = false;  // no limit was reached: a warning says why there is no verdict
};

struct CheckReport {
  std::string file;
  HistoryFormat format = HistoryFormat::kJsonLines;
  std::string model;  // the model's name
  std::size_t operations = 0;
  consistency::Level level = consistency::Level::kLinearizable;  // the level checked
  linearizability::Finding finding;
  bool verdict_only = false;          // as in CheckSettings
  bool observed = false;              // some answer reveals an object's state
  std::vector<std::string> warnings;  // sentences about skipped input, sorting and the like

  bool counts_elements = false;  // as in RecordedHistory

  // Set if the verdict is kViolation, unless `verdict_only`:
  // The first answer after which the history is not linearizable. Weaker levels have no first
  // violation; there it is one of the contradicting answers.
  SourceLine answered;
  SourceLine invoked;  // the invocation of the operation that was answered there
  // The answers that contradict each other, in the order of the file; empty where the history is
  // too long to find them.
  std::vector<SourceLine> conflict;
  std::string key;  // the key of the object in `answered`
  std::optional<Explanation> explanation;

  // Set if the verdict is kUnknown:
  ReachedReport reached;

  // Set for linearizability if the verdict is kOk or kViolation, unless `verdict_only`:
  SourceLine last_explained;    // the last line of the longest linearizable prefix
  std::vector<KeyReport> keys;  // sorted by name

  std::uint64_t skipped_reads = 0;  // as in RecordedHistory
};

// Returns OK if `recorded` can be checked for `level`, else an error with the reason.
absl::Status CanCheck(consistency::Level level, const RecordedHistory& recorded);

// Checks `recorded`, which was read from `text`. `file` is its name in the report. After a
// violation, also searches for the contradicting answers. REQUIRES: CanCheck.
CheckReport CheckRecorded(std::string file, std::string_view text, const RecordedHistory& recorded,
                          const CheckSettings& settings);
CheckReport CheckRecorded(std::string file, std::string_view text, const RecordedHistory& recorded,
                          const linearizability::Limits& limits = {});

// The report as one line of JSON, without a line break (docs/history-format.md). Bytes that are not
// UTF-8 are replaced.
std::string CheckReportToJson(const CheckReport& report);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_HISTORY_CHECK_H_
