// Asks whether a verdict rests on what the reader had to guess, by reading the file in other ways.
#ifndef STAMPEDE_HISTORIES_GUESSES_H_
#define STAMPEDE_HISTORIES_GUESSES_H_

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "stampede/histories/history_check.h"
#include "stampede/histories/history_reader.h"

namespace stampede {

// Returns an error if a column that was skipped looks as if it held the answers, the statuses or
// the keys, and the verdict is another one if it does. Otherwise it adds a warning to the report of
// a violation for each other guess without which the history is ok, with the flag that changes it.
// It also adds the sentences of origins.h.
// REQUIRES: `recorded` was read from `text` with `options`, and `report` is its check.
absl::Status QuestionGuesses(std::string_view text, const ReadOptions& options,
                             const RecordedHistory& recorded, const CheckSettings& settings,
                             CheckReport& report);

// The reader of transactions asks the same questions.
namespace internal {

bool IsTable(const RecordedHistory& file);
// The errors that may be how the client says "nothing there", and how many reads have each. Errors
// have too many names to list. But no write has such an error, and no read is ok without an answer.
// They stand in `column`, or in the column of errors if that is "".
std::map<std::string, std::size_t> ErrorsOfReadsAlone(std::string_view text,
                                                      const ReadOptions& options,
                                                      const std::string& column);
// So many reads with an error that no write has are hardly there by chance.
inline constexpr std::size_t kMoreThanChance = 3;

// Whether a skipped column may say how the operations of the file ended.
bool MayHoldStatuses(const RecordedHistory& file, std::string_view column);
// The options if the column has that meaning, and the flags that give them.
ReadOptions WithMeaning(ReadOptions options, const std::string& column, ColumnMeaning meaning);
std::string FlagsForMeaning(const std::string& column, ColumnMeaning meaning);
// The ways to read the column as statuses that its words suggest. Each gives that outcome to the
// words that may stand for an error.
struct UnknownStatuses {
  std::vector<ReadOptions> readings = {};
  std::string warning = {};  // without readings, if the column may hold statuses all the same
};
UnknownStatuses WithUnknownStatuses(std::string_view text, const ReadOptions& options,
                                    const std::string& column, Outcome outcome);
// The options if an operation that failed may have happened where the column speaks of a timeout;
// "" is the column of errors. Nothing if the file has no such operation.
std::optional<ReadOptions> WithTimeouts(std::string_view text, const RecordedHistory& file,
                                        ReadOptions options, const std::string& column);
absl::Status RefusalOfTimeouts(const std::string& column);
// With these, the key of each record shows what the column holds.
ReadOptions WithColumnAsKeys(ReadOptions options, const std::string& column);
ReadOptions WithEmptyStatus(ReadOptions options, Outcome outcome);
absl::Status RefusalOfEmptyStatuses();

}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_GUESSES_H_
