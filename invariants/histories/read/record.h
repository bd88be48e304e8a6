// Record: one invocation or answer of a client, independent of the file's format.
#ifndef STAMPEDE_HISTORIES_READ_RECORD_H_
#define STAMPEDE_HISTORIES_READ_RECORD_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/histories/datum.h"
#include "stampede/histories/read/notation.h"

namespace stampede {

// A timestamp. Times are only compared, so any unit works if the whole file uses it. They are
// stored exactly, because nanoseconds since 1970 do not fit in a double.
struct RecordTime {
  // A number in the file's unit, or seconds since 1970 of a date with or without a time zone.
  enum class Kind : std::uint8_t { kNumber, kDate, kLocalDate };

  std::int64_t whole = 0;
  std::uint64_t fraction = 0;  // in 10^-18
  Kind kind = Kind::kNumber;

  friend bool operator==(const RecordTime& a, const RecordTime& b) {
    return a.whole == b.whole && a.fraction == b.fraction;
  }
  friend std::strong_ordering operator<=>(const RecordTime& a, const RecordTime& b) {
    if (const auto order = a.whole <=> b.whole; order != 0) return order;
    return a.fraction <=> b.fraction;
  }
};

// Parses a number (it may have a fraction, an exponent or quotes) or a date with a time of day:
// 2026-10-01T09:00:00.5Z, "2026-10-01 09:00:00,5 +0200". Anything else is an error.
absl::StatusOr<RecordTime> ReadTime(const Datum& datum);

// Checks that all times of a file have the same kind: a number and a date cannot be compared.
class TimeKinds {
 public:
  absl::Status Add(const RecordTime& time);

 private:
  bool any_ = false;
  RecordTime::Kind kind_ = RecordTime::Kind::kNumber;
};

// Which other meanings the word that ends an operation may have.
enum class Doubt : std::uint8_t {
  kNone,
  kMayBeAbsent,      // a read may have found nothing
  kMayHaveHappened,  // that, and a failed write may have happened
  kUnknownError,     // both, and a write that counts as `info` may have failed
  kAnyOutcome,       // the operation may also have succeeded
};

struct Record {
  std::uint32_t line = 0;  // from 1
  std::string process;
  bool nemesis = false;    // not a client
  std::uint32_t call = 0;  // the operation's number in files with one operation per line; else 0
  std::string type;        // invoke, ok, fail, info
  std::string function;    // "" if an answer does not repeat it
  bool has_key = false;
  std::string key;
  bool has_value = false;
  Datum value;
  bool has_error = false;
  std::string error;
  bool has_time = false;
  RecordTime time;
  bool has_index = false;  // `index` is the line's position in the history
  std::int64_t index = 0;
  bool has_version = false;  // `version` belongs to the value put or read
  std::int64_t version = 0;
  bool is_step = false;                               // it was the only step of a transaction
  std::vector<std::pair<std::string, Datum>> others;  // unknown keys; PackedRecords leaves them out

  Doubt doubt = Doubt::kNone;
  std::string doubted;  // the word

  void SetDoubt(Doubt kind, std::string_view word) {
    doubt = kind;
    doubted = word;
  }
  // Resets the record and keeps its allocated memory.
  void Clear() {
    line = 0;
    call = 0;
    nemesis = has_key = has_value = has_error = has_time = has_index = has_version = false;
    is_step = false;
    doubt = Doubt::kNone;
    for (std::string* text : {&process, &type, &function, &key, &error, &doubted}) text->clear();
    value.Clear();
    others.clear();
  }
};

// Whether the word says no more than that an operation went well: "OK", "success".
bool SaysOk(std::string_view word);
// Whether the error says that a compare-and-set compared the values, and they differed.
bool SaysCompared(std::string_view error);
// Messages show so many bytes of a word.
inline constexpr std::size_t kShownOfWord = 60;
// Advice that a shell reads as it stands, whatever the file has: --column 'NAME=MEANING'.
std::string Advice(std::string_view option, std::string_view name, std::string_view meaning);

// Counts of skipped input, by description.
using PassedOver = std::map<std::string, std::uint64_t, std::less<>>;
void Count(std::string_view what, PassedOver& passed_over);

// Receives a file's records one by one, and may modify them. An error stops the reader.
using RecordSink = absl::FunctionRef<absl::Status(Record&)>;

// The fields of a record that a file may name. docs/history-format.md defines them.
enum RecordField : unsigned {
  kProcessField = 1,
  kTypeField = 2,
  kFunctionField = 4,
  kKeyField = 8,
  kValueField = 16,
  kTimeField = 32,
  kIndexField = 64,
  kErrorField = 128,
  kVersionField = 256,
  kOtherField = 0,
};
// Ignores case, because Go writes field names capitalized as in the program.
RecordField RecordFieldOf(std::string_view name);
// The name of a field other than kOtherField.
std::string_view NameOfField(RecordField field);

// Sets a field of the record; `datum` may be moved from. An unknown field is counted in
// `passed_over` under `name`, its name in the file.
absl::Status SetField(RecordField field, std::string_view name, Datum& datum, Record& record,
                      PassedOver& passed_over);

// Whether a line with the fields in the mask `had` describes an operation. The readers count the
// other lines as kNoOperation.
constexpr bool IsOperation(unsigned had) {
  return (had & (kProcessField | kFunctionField)) != 0;
}
inline constexpr std::string_view kNoOperation = "lines with neither a process nor an operation";
// Elle takes transactions without a process or a function. This lets them pass. The process is "".
void CompleteTransaction(unsigned& had, Record& record);
// The name of a required field that `had` lacks, or "".
std::string_view MissingField(unsigned had);

// Fills `record` from a map {process, type, f, value, ...}. False if the map is not an operation.
// It takes the values out of the map.
absl::StatusOr<bool> RecordFromMap(Datum& map, Record& record, PassedOver& passed_over);
// Fills `record` from a list [process type f value], in the order of Jepsen's history.txt.
absl::Status RecordFromList(const Datum& list, Record& record);

// Stores records compactly until the whole file is read and can be sorted. A Record takes about 350
// bytes, but one with a few short fields packs into 50. Millions of operations thus fit in memory.
class PackedRecords {
 public:
  PackedRecords() = default;
  PackedRecords(const PackedRecords&) = delete;
  PackedRecords& operator=(const PackedRecords&) = delete;

  std::size_t size() const { return places_.size(); }
  void Add(const Record& record);
  // Unpacks record `number` (from 0) into `record`.
  void Read(std::size_t number, Record& record) const;

 private:
  std::vector<std::string> blocks_;  // none of them grows beyond its capacity, so none moves
  std::vector<const char*> places_;
  std::string packed_;  // scratch space for Add
};

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_RECORD_H_
