// Decides how an operation ended, from its status, its flags and its error. A word whose meaning is
// open gets its most likely meaning, and is recorded as the record's doubt.
#ifndef STAMPEDE_HISTORIES_READ_OUTCOME_H_
#define STAMPEDE_HISTORIES_READ_OUTCOME_H_

#include <optional>
#include <string_view>

#include "absl/status/status.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/read/record.h"
#include "stampede/histories/read/recorded_call.h"

namespace stampede {

// For `--outcome`: the word of an operation that is not ok, and has neither status nor error.
inline constexpr std::string_view kNoError = "no-error";

// What `--outcome` says of the word. It ignores "*".
std::optional<Outcome> GivenOutcome(std::string_view word, const ReadOptions& options);
// Whether `--outcome` says that a compare-and-set with this word has compared the value.
bool IsComparison(std::string_view word, const ReadOptions& options);
// What the word means by `options`, or else by default.
std::optional<Outcome> OutcomeOf(std::string_view word, const ReadOptions& options = {});

// Whether the row has a status or a flag, and whether its answer shows that it is ok. The result of
// a transaction or a write may be recorded before its end, or repeat its input.
bool HasStatus(const CallFields& fields);
bool ShowsSuccess(const Record& end);
// What a true-or-false field holds instead, such as "timeout"; "" for counts and dashes.
std::string OtherWordIn(const Datum* field);

// Each of these updates `end.type`. `versions`: puts are conditional on a version.
// By all fields of a row:
absl::Status SetOutcome(const CallFields& fields, const ReadOptions& options, bool versions,
                        Record& end);
// By a word that is the only sign of the outcome. `is_status`: it may also mean success.
absl::Status ApplyWord(std::string_view word, bool is_status, const ReadOptions& options,
                       Record& end);
// By an error that accompanies `end.type`:
absl::Status ApplyReason(std::string_view reason, const ReadOptions& options, bool versions,
                         Record& end);
// By a further status. If it says `fail` of a row that is `info`, the word is WORD+info.
void ApplyDetail(const std::string& word, const ReadOptions& options, Record& end);
// By an error code of MIT's 6.5840 key-value stores. Returns false for other errors.
bool SetLabAnswer(std::string_view error, bool reads, bool versions, Record& end);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_OUTCOME_H_
