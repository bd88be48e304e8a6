// Converts whole operations to invocation and answer records. Used for the formats with one
// operation per line or object: tables, Porcupine's, and JSON with the fields of a table.
#ifndef STAMPEDE_HISTORIES_READ_RECORDED_CALL_H_
#define STAMPEDE_HISTORIES_READ_RECORDED_CALL_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "stampede/histories/datum.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/read/record.h"
#include "stampede/histories/read/ties.h"

namespace stampede {

// The meaning of a column or JSON key.
enum class CallField : std::uint8_t {
  kCall,  // time of the call
  kReturn,
  kClient,
  kFunction,
  kKey,
  kInput,   // the argument
  kOutput,  // the answer
  kStatus,
  kOk,  // the status as true or false
  kError,
  kFrom,  // the expected value of a compare-and-set, if it has its own field
  kTo,
  kVersion,      // the version that a put expects
  kFailed,       // the opposite of kOk
  kSeenVersion,  // the version that a get returned
  kExists,       // false: a read found nothing
  kUnknown,      // true: there was no answer
  kCompared,     // whether a compare-and-set found the expected value
  kSwapped,      // the same, but an empty cell means false
  kDuration,
  kDetail,
  kEvent,  // whether the row is a call or a return; kCall is then the time of the row
  kId,     // joins a return to its call
};
inline constexpr std::size_t kCallFields = static_cast<std::size_t>(CallField::kId) + 1;

// The field for a column name or JSON key, or nullopt if the name is unknown. Ignores case and a
// unit suffix: call_ns is call.
std::optional<CallField> CallFieldOf(std::string_view name);
// The same, unless the user has said what the name means.
std::optional<CallField> CallFieldOf(std::string_view name, const ReadOptions& options);
std::optional<CallField> CallFieldOf(ColumnMeaning meaning);
// A column that the user names as the error replaces the one with the default name.
std::optional<CallField> UnlessReplaced(std::optional<CallField> field, const ReadOptions& options);
bool NamesColumn(const ReadOptions& options, ColumnMeaning meaning);
std::optional<ColumnMeaning> MeaningOf(std::string_view name, const ReadOptions& options);
// With these options, the key of each record shows its cell in the column.
ReadOptions WithColumnAsKeys(ReadOptions options, const std::string& column);
// The columns and keys among `passed_over` of which the user has said nothing.
std::vector<std::string> SkippedColumns(const PassedOver& passed_over, const ReadOptions& options);
// Moves the values of keys that the user has named from `record.others` to their fields.
absl::Status ApplyMeanings(const ReadOptions& options, Record& record);
// The unit suffix of a field name, such as "_ns", or "".
std::string_view UnitOf(std::string_view name);
// How many nanoseconds the unit of a column has, or 0 if nothing says so. `given` overrides its
// name. A `time` of the column may be a date or count from 1970.
std::int64_t NanosOf(std::string_view name, std::string_view given, const RecordTime& time = {});

// The key that several columns form. `parts` has their cells by their names.
std::string JoinKey(const std::map<std::string, std::string>& parts);
// The name that the user has given the operation, or null.
const std::string* RenamedOperation(std::string_view name, const ReadOptions& options);

class OutputColumn;

// The fields of one operation. A missing field is null.
struct CallFields {
  std::array<const Datum*, kCallFields> at{};
  std::array<std::string_view, kCallFields> names{};  // of the columns
  const OutputColumn* outputs = nullptr;              // what the file's first operations have shown
  std::vector<std::string> details = {};              // COLUMN:WORD for each kDetail
  std::map<std::string, std::string> key_parts = {};  // only if there are several
  std::shared_ptr<const Datum> joined_key = {};

  void Set(CallField field, std::string_view column, const Datum& value);
  std::string_view name(CallField field) const { return names[static_cast<std::size_t>(field)]; }
  const Datum*& operator[](CallField field) { return at[static_cast<std::size_t>(field)]; }
  const Datum* operator[](CallField field) const { return at[static_cast<std::size_t>(field)]; }
};

// Decides from a file's first operations whether its outputs are statuses, as in `get,x,7,OK`.
class OutputColumn {
 public:
  // Returns false when it has seen enough.
  bool Examine(const CallFields& fields, const ReadOptions& options);
  bool is_status() const {
    return has_inputs_ && says_ok_ && !ok_is_written_ && (reads_ok_ || !says_other_);
  }
  // If is_status(), makes the output the status. A read then has its answer as its value.
  void Apply(CallFields& fields) const;
  // Whether the output is a value, although `--outcome` names it: `200=ok` is meant for the
  // statuses, and a read may still return 200.
  bool HasValue(const CallFields& fields) const;
  // Whether the word is an unknown status. If a write is answered with one, as in a column of
  // Redis's replies, then so is every word that nobody writes.
  bool IsUnknownStatus(const std::string& word) const {
    return !replies_.empty() && !appends_ && IsUnknownWord(word);
  }

 private:
  bool IsUnknownWord(const std::string& word) const;

  std::set<std::string> written_;
  std::set<std::string> replies_;  // unknown words that answer writes
  bool appends_ = false;           // reads may return words that nobody writes
  unsigned kinds_of_statuses_ = 0;
  std::size_t examined_ = 0;
  bool has_inputs_ = false;
  bool says_ok_ = false;
  bool says_other_ = false;  // some output is no status
  bool reads_ok_ = false;
  bool ok_is_written_ = false;
};

// An operation: its invocation and its end.
struct RecordedCall {
  Record invocation;  // its time is that of the call
  Record end;         // its time is that of the return; its type is "" if unanswered
  // Why it counts as ok, if it is no compare-and-set.
  enum class Status : std::uint8_t { kOther, kSaysOk, kEmpty } status = Status::kOther;
};

// What RecordedCalls::Give() counts as passed over.
inline constexpr std::string_view kEmptyStatuses = "empty statuses among others, taken for ok";
// Reads whose answers are not checked. RecordedHistory::skipped_reads is their sum.
inline constexpr std::string_view kRangeReads = "reads of several keys";
inline constexpr std::string_view kOldReads = "reads of an older revision";
// Set only if no read of the history has an answer. It could then not show a lost write.
inline constexpr std::string_view kBlindReads = "all reads, since none has an answer";
// These counts only reach RecordedHistory::guesses and skipped_reads, and no warning.
inline constexpr std::string_view kUnansweredReads = "reads without an answer";
inline constexpr std::string_view kReadsWithoutValue = "reads without a field for the answer";
inline constexpr std::string_view kReadsWithoutOutput = "reads with only a field for the value";
inline constexpr std::string_view kSilentFailures = "compare-and-sets that failed without an error";

// Whether the function returns a value, as a read does, and whether `end` has one.
bool IsAnswered(std::string_view function);
bool HasAnswer(const Record& end);
// The text of a cell; "" if it is missing or null.
std::string CellText(const Datum* cell);

// Fills in `call`, except for its line numbers.
absl::Status ReadCall(const CallFields& fields, const ReadOptions& options, RecordedCall& call,
                      PassedOver& passed_over);

// The operations of a whole file.
class RecordedCalls {
 public:
  std::size_t size() const { return count_; }
  absl::Status Add(RecordedCall& call);
  // Removes the operations for which `is_out` returns true. Returns their number.
  std::size_t RemoveIf(absl::FunctionRef<bool(const Record& invocation)> is_out);
  // Passes all records to `sink` in time order.
  absl::Status Give(const ReadOptions& options, RecordSink sink, PassedOver& passed_over);

 private:
  PackedRecords records_;
  std::vector<TimedEvent> order_;
  std::map<std::string, std::uint32_t> clients_ = {{"", 0}};
  TimeKinds kinds_;
  std::size_t count_ = 0;
  // Of other operations and of reads: how many have each RecordedCall::Status.
  std::array<std::array<std::uint64_t, 3>, 2> statuses_{};
};

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_RECORDED_CALL_H_
