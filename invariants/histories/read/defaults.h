// The column names and outcome words that need no flag. The table is frozen: it exists so that
// files keep their verdicts. Any other word is read in each possible way (../ask/questions.h).
#ifndef STAMPEDE_HISTORIES_READ_DEFAULTS_H_
#define STAMPEDE_HISTORIES_READ_DEFAULTS_H_

#include <cstdint>
#include <string_view>

namespace stampede {

// The rows of the table. The first ones are column names, in the order of CallField.
enum class Words : std::uint8_t {
  kCall,
  kReturn,
  kClient,
  kFunction,
  kKey,
  kInput,
  kOutput,
  kStatus,
  kOkFlag,
  kError,
  kFrom,
  kTo,
  kVersion,
  kFailedFlag,
  // Names of skipped columns that deserve a question.
  kKeyName,
  kAmountName,
  kStatusName,
  kNoFailureName,
  // Cells.
  kNull,  // case-sensitive
  kNothing,
  kTrue,
  kFalse,
  kOk,
  kPassed,
  kEnded,
  kFail,
  kInfo,
  kCommitted,
  kAborted,
  kTimeout,
  kAnswerLost,
  kAbsent,
  kNotAbsent,
  kUnreachable,
};

// Whether `text` matches a word of that row, ignoring case.
bool IsOneOf(Words row, std::string_view text);
// The same for a list of words that are separated by '|'. A word may begin or end with '*'.
bool Matches(std::string_view words, std::string_view text);
// The same, ignoring '_', '-', '?' and spaces in `text`.
bool Resembles(Words row, std::string_view text);

// Many clients report an error if a read finds nothing. That is how a lost write shows.
bool SaysAbsent(std::string_view error);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_DEFAULTS_H_
