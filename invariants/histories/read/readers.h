// The readers of the formats: each turns a text into records. Errors name the line.
#ifndef STAMPEDE_HISTORIES_READ_READERS_H_
#define STAMPEDE_HISTORIES_READ_READERS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/read/record.h"

namespace stampede {

// Calls `visit` with every line that is not blank, and its number from 1. Lines longer than 16 MiB
// are refused.
absl::Status ForEachLine(std::string_view text,
                         absl::FunctionRef<absl::Status(std::string_view, std::uint32_t)> visit);

// Reads one JSON object per line, starting at line `first_line`.
absl::Status ReadJsonLines(std::string_view text, std::uint32_t first_line, RecordSink sink,
                           PassedOver& passed_over);
// Reads JSON objects or [process, type, f, value] lists, in an array or concatenated. Skips the
// first `header` bytes of the text.
absl::Status ReadJsonArray(std::string_view text, std::size_t header, RecordSink sink,
                           PassedOver& passed_over);
// Reads EDN maps or vectors, in sequence or in a list.
absl::Status ReadEdnHistory(std::string_view text, RecordSink sink, PassedOver& passed_over);
// Reads the log lines that describe operations, and skips the others.
absl::Status ReadJepsenLog(std::string_view text, RecordSink sink, PassedOver& passed_over);
// Reads lines of process, type, function and value, separated by tabs or spaces.
absl::Status ReadHistoryTxt(std::string_view text, RecordSink sink, PassedOver& passed_over);
absl::Status ReadCsv(std::string_view text, const ReadOptions& options, RecordSink sink,
                     PassedOver& passed_over);
absl::Status ReadOperations(std::string_view text, const ReadOptions& options, RecordSink sink,
                            PassedOver& passed_over);
// Also sets `initial` if the file determines the initial value.
absl::Status ReadTipocket(std::string_view text, RecordSink sink, PassedOver& passed_over,
                          std::optional<InitialValue>& initial);

// Reads a file of any format for a caller who knows what its records mean. `take` gets them in the
// order of their events. `begin` comes before the first, and again if the file turns out to need
// sorting. The result has no operations. history_reader.cc has this.
using RecordTaker = absl::FunctionRef<absl::Status(const Record&, PassedOver&)>;
absl::StatusOr<RecordedHistory> ReadRecords(std::string_view text, const ReadOptions& options,
                                            absl::FunctionRef<void(const InitialValue&)> begin,
                                            RecordTaker take);

// Calls `visit` with the name and the text of each cell in the first rows of a table or of JSON
// objects, whatever columns they lack.
using CellVisitor = absl::FunctionRef<void(const std::string& column, const std::string& cell)>;
inline constexpr int kSampledRows = 2'000;
void SampleCsv(std::string_view text, CellVisitor visit);
void SampleJson(std::string_view text, CellVisitor visit);

// Whether `line` contains "PROCESS :TYPE :F". If `whole`, it must have no prefix (history.txt).
bool TellsOfOperation(std::string_view line, bool whole);
// Whether one of the first lines of `text` names columns of a history, perhaps not all that ReadCsv
// needs.
bool HasTable(std::string_view text, const ReadOptions& options);
// Whether a file's first object holds both call and return, as ReadOperations expects.
bool IsWholeOperation(const Datum& first, const ReadOptions& options);

// The error for a file whose columns or keys lack `what`, such as "the operation". It names those
// that are `unknown`, and the flag that gives one the `meaning`.
absl::Status NoColumnFor(std::string_view what, ColumnMeaning meaning,
                         const std::vector<std::string>& unknown);

// Guesses the format from the start of `text`. A blank text is kJsonLines. Errors name the line.
absl::StatusOr<HistoryFormat> GuessFormat(std::string_view text, const ReadOptions& options = {});

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_READERS_H_
