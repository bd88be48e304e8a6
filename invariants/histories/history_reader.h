// Reads recorded histories of clients. The formats are described in docs/history-format.md.
#ifndef STAMPEDE_HISTORIES_HISTORY_READER_H_
#define STAMPEDE_HISTORIES_HISTORY_READER_H_

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_checker.h"

namespace stampede {

enum class HistoryFormat : std::uint8_t {
  kJsonLines,   // Stampede's own
  kJepsen,      // logs of Jepsen's tests
  kPorcupine,   // histories of key-value stores, as in Porcupine's test data
  kEdn,         // Jepsen's history.edn
  kHistoryTxt,  // Jepsen's history.txt
  kJson,        // an array of the objects that kJsonLines has as lines
  kCsv,         // one operation per line, with the times of call and return
  kOperations,  // like kCsv, in JSON: Porcupine's Operation, etcd's reports
  kTipocket,    // TiPocket's recorder
};
constexpr auto EnumNames(HistoryFormat) {
  return std::array<std::string_view, 9>{"jsonl", "jepsen", "porcupine",  "edn",     "history.txt",
                                         "json",  "csv",    "operations", "tipocket"};
}

// What `fail` means for a compare-and-set.
enum class FailedCas : std::uint8_t {
  kByLine,    // decided by the line's error and the file's format
  kUnknown,   // only that it did not happen
  kCompared,  // it compared the values and they differed
};
constexpr auto EnumNames(FailedCas) {
  return std::array<std::string_view, 3>{"by-line", "unknown", "compared"};
}

// The field that determines the order of a history's events.
enum class HistoryOrder : std::uint8_t {
  kIndex,  // the field `index`
  kLine,   // the order of the lines
  kTime,   // the field `time`
};
constexpr auto EnumNames(HistoryOrder) {
  return std::array<std::string_view, 3>{"index", "line", "time"};
}

// How an operation ended: answered, not executed, or unknown.
enum class Outcome : std::uint8_t { kOk, kFail, kInfo };
constexpr auto EnumNames(Outcome) {
  return std::array<std::string_view, 3>{"ok", "fail", "info"};
}

// The initial value of every object.
struct InitialValue {
  enum class Kind : std::uint8_t { kNull, kNumber, kText, kAny };
  Kind kind = Kind::kNull;
  std::int64_t number = 0;
  std::string text;
};
// Parses "null", "any", an integer, or a text in quotes.
absl::StatusOr<InitialValue> ParseInitialValue(std::string_view text);

// What the user says that a column, or a key of JSON, means.
enum class ColumnMeaning : std::uint8_t {
  kSkip,
  kOp,
  kClient,
  kKey,
  kValue,
  kOutput,
  kStatus,
  kError,
  kCall,
  kReturn,
  kDuration,  // instead of kCall or kReturn
  kFrom,      // the operands of a compare-and-set; kTo defaults to kValue
  kTo,
  kSwapped,  // whether a compare-and-set found the expected value; empty means false
  kEvent,    // whether a row is a call or a return
  kTime,     // the time of such a row
  kId,       // joins a return to its call, if a client has several open
  kDetail,   // a further status, whose words ReadOptions::outcomes names as COLUMN:WORD
};
constexpr auto EnumNames(ColumnMeaning) {
  return std::array<std::string_view, 18>{
      "skip",   "op",       "client", "key", "value",   "output", "status", "error", "call",
      "return", "duration", "from",   "to",  "swapped", "event",  "time",   "id",    "detail"};
}

struct OwnType;  // own_model.h

// Among which events of one time a reading orders the calls of only one client (read/ties.h).
enum class TieScope : std::uint8_t { kTime, kKey, kClient };

struct ReadOptions {
  std::optional<HistoryFormat> format;              // default: guessed from the text
  std::optional<linearizability::ModelKind> model;  // default: from the header or the operations
  FailedCas failed_cas = FailedCas::kByLine;
  std::optional<InitialValue> initial;  // default: from the header or the model
  std::optional<HistoryOrder> order;    // default: depends on the format (docs/history-format.md)
  // Maps custom error and status words to outcomes. The key "*" matches any other unknown word.
  std::map<std::string, Outcome, std::less<>> outcomes;
  // The same, where `outcomes` is silent. It applies to statuses and errors, but not to answers.
  std::map<std::string, Outcome, std::less<>> outcomes_of_statuses = {};
  // A user-defined object type, which must outlive the call. If set, leave `model` and `initial`
  // unset.
  const OwnType* own = nullptr;
  bool strict = false;  // lines out of order are an error
  std::map<std::string, ColumnMeaning, std::less<>> columns = {};  // by name, in any case
  // If set, an unknown word is not an error. It has the outcome that this map gives it. Otherwise
  // it has its most likely one, and is listed in RecordedHistory::Guesses::words.
  std::optional<std::map<std::string, Outcome, std::less<>>> assumed = std::nullopt;
  // The words of `outcomes` with which a compare-and-set has compared the value, and failed. If
  // there are any, it has not compared with the others.
  std::map<std::string, Outcome, std::less<>> compared = {};
  // "_s", "_ms", "_us" or "_ns". Default: the suffix of the column's name.
  std::string time_unit = {};
  std::string duration_unit = {};
  std::optional<std::string> absent = {};  // the value that stands for an absent key
  std::map<std::string, std::string, std::less<>> operations = {};  // other names, in any case
  // How events with equal times are ordered: see read/ties.h. Default: their operations overlap.
  std::optional<std::uint32_t> tie_order = {};
  bool shortens_untimed = false;  // see read/ties.h
  TieScope tie_scope = TieScope::kTime;
};

// A status or error whose meaning is open, and the operations that end with it.
struct OpenWord {
  std::uint64_t count = 0;
  std::uint64_t reads = 0;
  std::uint64_t answers = 0;  // reads with a value
  std::uint64_t writes = 0;   // not those that can miss their key, as a delete can
  // The outcomes that the word may have, apart from a read that found nothing.
  bool may_be_ok = false;
  bool may_be_fail = false;
  bool may_be_info = false;
};

// An operation that was to change an object, and did not.
struct FailedCall {
  linearizability::Event call;  // its invocation; only the function and the values are valid
  std::string key;
  std::uint32_t line = 0;           // where it failed
  std::uint32_t events_before = 0;  // how many events of the history precede its invocation
};

struct RecordedHistory {
  HistoryFormat format = HistoryFormat::kJsonLines;
  linearizability::ModelKind model = linearizability::ModelKind::kRegister;
  linearizability::History history;
  // Counts of skipped input, by description: "lines of the nemesis", "key node".
  std::map<std::string, std::uint64_t, std::less<>> passed_over;
  // Sentences that tell the user how ambiguous input was interpreted.
  std::vector<std::string> notes;
  // The number of lines that were out of order by `order`. If not 0, the history was sorted.
  std::uint64_t out_of_order = 0;
  HistoryOrder order = HistoryOrder::kLine;
  // The file is a list with several events on a line. All numbers of lines then count its elements.
  bool counts_elements = false;

  // What the reader had to guess; `stampede check` asks whether the verdict depends on it.
  struct Guesses {
    bool model = false;
    bool initial = false;
    bool failed_cas = false;           // some failed compare-and-set counts as a comparison
    bool has_status = false;           // some operation is not ok
    bool has_answers = false;          // some read, dequeue or pop returns a value
    std::vector<std::string> columns;  // those that were skipped without the user's word
    bool has_keys = false;
    bool has_empty_answer = false;  // some read is ok, and found nothing
    bool omits_answers = false;     // some read has no field for its answer
    bool has_silent_cas = false;    // a cas has a status that says no more than `fail`
    std::uint64_t ok_writes = 0;
    std::map<std::string, OpenWord, std::less<>> words = {};
    bool lacks_outputs = false;  // some read has only the field that writes have for their value
    // See read/ties.h.
    std::uint64_t ties = 0;
    std::uint64_t unordered_ties = 0;
    std::uint64_t client_orders = 0;
  };
  Guesses guesses = {};
  std::vector<FailedCall> failed = {};  // in the order in which they failed
  std::uint64_t skipped_reads = 0;  // of a table or an etcd report: no answer of theirs is checked
};

std::string_view ModelName(const RecordedHistory& recorded);

// Sentences about input that was skipped, sorted or ambiguous.
std::vector<std::string> WarningsOf(const RecordedHistory& recorded);

// "line", or "element" if the history counts those.
constexpr std::string_view PlaceWord(bool counts_elements) {
  return counts_elements ? "element" : "line";
}

// Whether `text` begins like a history in one of the known formats.
bool LooksLikeHistory(std::string_view text);

// Reads a history. Operations that are known not to have happened, and reads without an answer, are
// left out; other operations without an answer are abandoned.
//
// The text may come from an untrusted source. Errors name the line (from 1), what was expected
// there and what was found. Time and memory are linear in the length of the text.
absl::StatusOr<RecordedHistory> ReadHistory(std::string_view text, const ReadOptions& options);
absl::StatusOr<RecordedHistory> ReadHistory(
    std::string_view text, std::optional<HistoryFormat> format = std::nullopt,
    std::optional<linearizability::ModelKind> model = std::nullopt);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_HISTORY_READER_H_
