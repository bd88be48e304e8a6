#include "stampede/histories/history_reader.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/text/plain_text.h"
#include "stampede/core/text/suggest.h"
#include "stampede/histories/models/own_calls.h"
#include "stampede/histories/read/elements.h"
#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/line_order.h"
#include "stampede/histories/read/notation.h"
#include "stampede/histories/read/outcome.h"
#include "stampede/histories/read/readers.h"
#include "stampede/histories/read/record.h"
#include "stampede/histories/read/record_interpreter.h"
#include "stampede/histories/read/recorded_call.h"
#include "stampede/histories/read/transactions.h"
#include "stampede/histories/shipped_types.h"

namespace stampede {
namespace {

using linearizability::Function;
using linearizability::ModelKind;
using linearizability::ValueTable;

// The header of our own format: {"stampede_history": 1, "model": ..., "initial": ...}.
struct Header {
  std::uint32_t first_line = 1;  // the first line after the header
  std::size_t end = 0;           // the offset in the text just after the header
  std::optional<ModelKind> model;
  const OwnType* own = nullptr;  // instead of `model`
  std::optional<InitialValue> initial;
};

absl::Status ReadInitial(const Datum& value, std::optional<InitialValue>& initial) {
  InitialValue read;
  if (value.is_number()) {
    read.kind = InitialValue::Kind::kNumber;
    read.number = value.number;
  } else if (value.is_text()) {
    read.kind = value.text == "any" ? InitialValue::Kind::kAny : InitialValue::Kind::kText;
    read.text = value.text;
  } else if (!value.is_nil()) {
    return Expected("null, a whole number or a text", ShowDatum(value), "/initial: ");
  }
  initial = std::move(read);
  return absl::OkStatus();
}

absl::Status ReadModel(const Datum& value, const OwnType* own, Header& header) {
  if (own != nullptr) {
    if (value.text == own->name) return absl::OkStatus();
    return absl::InvalidArgumentError("/model: the history is of '" + value.text.substr(0, 64) +
                                      "', and what is checked here is '" + std::string(own->name) +
                                      "'");
  }
  header.own = FindShippedType(value.text);
  header.model = ParseEnum<ModelKind>(value.text);
  if (header.model.has_value() || header.own != nullptr) return absl::OkStatus();
  return absl::InvalidArgumentError("/model: there is no '" + value.text.substr(0, 64) + "'" +
                                    Suggestion(value.text, NamesOfTypes()));
}

absl::Status ReadHeader(std::string_view text, const OwnType* own, Header& header) {
  TextScanner scanner(text);
  SkipJsonBlanks(scanner);
  if (scanner.peek() == '[') {  // `jq -s` wraps the lines in an array
    scanner.Skip();
    SkipJsonBlanks(scanner);
  }
  if (scanner.peek() != '{') return absl::OkStatus();
  const std::uint32_t line = scanner.line();
  Datum json;
  if (!ReadJson(scanner, json).ok() || json.Find("stampede_history") == nullptr) {
    return absl::OkStatus();
  }
  header.first_line = scanner.line() + 1;
  header.end = scanner.place();
  for (std::size_t i = 0; i + 1 < json.items.size(); i += 2) {
    const std::string& key = json.items[i].text;
    const Datum& value = json.items[i + 1];
    absl::Status status;
    if (key == "stampede_history") {
      if (value.number != 1) {
        status = absl::InvalidArgumentError("/stampede_history: expected version 1, found " +
                                            ShowDatum(value));
      }
    } else if (key == "model") {
      status = ReadModel(value, own, header);
    } else if (key == "initial" && own != nullptr && !value.is_nil()) {
      status = absl::InvalidArgumentError("/initial: the model '" + std::string(own->name) +
                                          "' defines its own initial state");
    } else if (key == "initial") {
      status = ReadInitial(value, header.initial);
    } else {
      status = absl::InvalidArgumentError("unknown key '" + key.substr(0, 64) +
                                          "' in the header; one of stampede_history, model, "
                                          "initial");
    }
    if (!status.ok()) return InLine(line, status);
  }
  return absl::OkStatus();
}

Dialect DialectOf(HistoryFormat format) {
  switch (format) {
    case HistoryFormat::kEdn:
    case HistoryFormat::kHistoryTxt:
    case HistoryFormat::kJepsen:
    case HistoryFormat::kPorcupine: return {.silent_fail_is_compared = false};
    default: return {.silent_fail_is_compared = true};
  }
}

// Only Stampede's own formats have a header.
bool MayHaveHeader(HistoryFormat format) {
  return format == HistoryFormat::kJsonLines || format == HistoryFormat::kJson;
}

// Whether the format's `time` is when the line was written. In Jepsen's formats it may instead be
// the planned time of an invocation.
bool HasTimes(HistoryFormat format) {
  return MayHaveHeader(format) || format == HistoryFormat::kCsv;
}

// Decides whether the maps in reads and writes without a key are single values or {KEY: VALUE}.
class ObjectValues {
 public:
  void Add(const Datum& value, Function function, bool invokes) {
    if (!value.is_map()) return;
    any_ = true;
    std::set<std::string> keys;
    for (std::size_t i = 0; i + 1 < value.items.size(); i += 2) keys.insert(NameOf(value.items[i]));
    if (function == Function::kRead) {
      asks_ = asks_ || invokes;
      read_.insert(std::move(keys));
    } else {
      written_.insert(std::move(keys));
    }
  }
  bool any() const { return any_; }
  // True if a read names keys in its invocation, or returns a set of keys that no write has.
  bool are_keys() const {
    return asks_ || !std::includes(written_.begin(), written_.end(), read_.begin(), read_.end());
  }

 private:
  bool any_ = false;
  bool asks_ = false;
  std::set<std::set<std::string>> read_;
  std::set<std::set<std::string>> written_;
};

// Decides whether `add` and `append` are those of a set and a list, or of a counter and a string.
class ListSigns {
 public:
  void Add(const Record& record, Function function, bool invokes) {
    const Datum& value = record.value;
    const bool is_pair =
        !record.has_key && value.is_list() && value.items.size() == 2 && !value.items[0].is_list();
    const bool reads = function == Function::kRead;
    if (invokes && is_pair) names_keys_ = true;
    // A read may be answered with [KEY VALUE].
    const bool has_key =
        is_pair && (names_keys_ || value.items[1].is_list() || value.items[1].is_nil());
    const Datum& own = has_key ? value.items[1] : value;
    reads_lists_ = reads_lists_ || (reads && !invokes && own.is_list());
    reads_others_ = reads_others_ || (reads && !invokes && !own.is_list() && !own.is_nil());
    if (invokes && function == Function::kAppend)
      fits_only_lists_ = fits_only_lists_ || own.is_number();
    if (invokes && function == Function::kAdd) fits_only_lists_ = fits_only_lists_ || own.is_text();
  }
  // The steps of a transaction: [[:r KEY LIST] ...].
  void AddSteps(const Datum& value) {
    for (const Datum& step : value.items) {
      if (step.is_list() && step.items.size() == 3 && step.items[0].is_word() &&
          ParseFunction(step.items[0].text) == Function::kRead)
        steps_read_lists_ = steps_read_lists_ || step.items[2].is_list();
    }
    reads_lists_ = reads_lists_ || steps_read_lists_;
  }
  bool steps_read_lists() const { return steps_read_lists_; }
  // Whether a value that is no list could still change has_lists().
  bool is_open() const { return fits_only_lists_ && !reads_others_ && !reads_lists_; }
  bool has_lists() const { return reads_lists_ || (fits_only_lists_ && !reads_others_); }

 private:
  bool names_keys_ = false;
  bool reads_lists_ = false;
  bool steps_read_lists_ = false;
  bool reads_others_ = false;
  bool fits_only_lists_ = false;
};

// Counts the reads, until one has an answer.
class UnansweredReads {
 public:
  void Add(const Record& record) {
    if (has_answer_ || record.nemesis) return;
    const bool reads = IsAnswered(record.function) || record.function == "drain" ||
                       ParseFunction(record.function) == Function::kContains ||
                       HasReadStep(record.value);
    const std::string thread = record.call == 0 ? record.process : std::to_string(record.call);
    const bool invokes = SameWord(record.type, "invoke");
    // An answer need not repeat its function or its steps.
    const bool ends_read = open_.erase(thread) > 0 && !invokes;
    if (reads && invokes) open_.insert(thread);
    count_ += reads && !ends_read ? 1 : 0;
    has_answer_ = SameWord(record.type, "ok") && (reads || ends_read);
  }
  std::uint64_t count() const { return has_answer_ ? 0 : count_; }

 private:
  static bool HasReadStep(const Datum& steps) {
    return std::ranges::any_of(steps.items, [](const Datum& step) {
      return step.is_list() && !step.items.empty() &&
             (ParseFunction(step.items[0].text) == Function::kRead || HasReadStep(step));
    });
  }

  std::set<std::string> open_;  // the processes, or the rows of a table, with an open read
  std::uint64_t count_ = 0;
  bool has_answer_ = false;
};

// Nothing can tell a key that holds this value from an absent one, so writing it is a delete.
void ClearAbsent(const std::string& absent, Record& record) {
  const auto clear = [&absent](Datum& value) {
    if (!value.is_list() && !value.is_map() && CellText(&value) == absent) value.Clear();
  };
  const auto function = ParseFunction(record.function);
  if (function == Function::kWrite || record.function.empty() || IsAnswered(record.function))
    clear(record.value);
  for (Datum& item : record.value.items) {
    if (function == Function::kCas) clear(item);
    if (item.is_list() && item.items.size() == 3) clear(item.items[2]);  // a transaction's step
  }
}

// Reads one text, possibly several times. Holds its header, skipped input and notes.
class Reading {
 public:
  Reading(std::string_view text, HistoryFormat format, const ReadOptions& options)
      : text_(text), format_(format), options_(options) {}

  absl::Status Records(RecordSink sink) {
    passed_over_.clear();
    some_ = false;
    guesses_ = {};
    reads_ = {};
    const auto notice = [&](Record& record) {
      some_ = true;
      if (options_.columns.size() + options_.operations.size() > 0 && record.call == 0 &&
          format_ != HistoryFormat::kCsv) {
        if (MeaningOf("key", options_) == ColumnMeaning::kSkip) record.has_key = false;
        if (auto status = ApplyMeanings(options_, record); !status.ok()) return status;
      }
      if (record.has_error && record.call == 0) ReadError(record);
      if (!options_.compared.empty() && record.type == "fail" && !record.error.empty()) {
        record.has_error = true;
        if (IsComparison(record.error, options_)) record.error = "compared";
      }
      if (options_.assumed.has_value() && MayHaveHeader(format_) && !record.has_value &&
          SameWord(record.type, "ok") && IsAnswered(record.function)) {
        record.has_value = true;  // Go and serde omit a value that was not found
        Count(kReadsWithoutValue, passed_over_);
      }
      if (options_.absent.has_value()) ClearAbsent(*options_.absent, record);
      if (!record.nemesis && !SameWord(record.type, "invoke")) NoteEnd(record);
      reads_.Add(record);
      return sink(record);
    };
    switch (format_) {
      case HistoryFormat::kJsonLines:
        return ReadJsonLines(text_, header_.first_line, notice, passed_over_);
      case HistoryFormat::kJepsen: return ReadJepsenLog(text_, notice, passed_over_);
      case HistoryFormat::kPorcupine:
      case HistoryFormat::kEdn: return ReadEdnHistory(text_, notice, passed_over_);
      case HistoryFormat::kHistoryTxt: return ReadHistoryTxt(text_, notice, passed_over_);
      case HistoryFormat::kJson: return ReadJsonArray(text_, header_.end, notice, passed_over_);
      case HistoryFormat::kCsv: return ReadCsv(text_, options_, notice, passed_over_);
      case HistoryFormat::kOperations: return ReadOperations(text_, options_, notice, passed_over_);
      case HistoryFormat::kTipocket: break;
    }
    return ReadTipocket(text_, notice, passed_over_, header_.initial);
  }

  // Whether the text has data, but no line with an operation.
  bool is_other() const { return !some_ && passed_over_.contains(kNoOperation); }

  // Infers the model from the names of all operations.
  absl::Status FindModel() {
    PassedOver names;
    ListSigns shapes;
    bool several = false;  // some operation is a `txn`
    ObjectValues objects;
    bool versions = false;  // some write names a version
    auto status = Records([&](Record& line) {
      if (line.nemesis) return absl::OkStatus();
      // Fast path: most lines have a known function name and a scalar value.
      const bool simple = !line.value.is_list() && !line.value.is_map() && !line.has_version;
      if (simple && names.contains(line.function) && (line.value.is_nil() || !shapes.is_open()))
        return absl::OkStatus();
      shapes.AddSteps(line.value);
      const auto plain = WithoutSteps(line);
      const Record& record = plain.has_value() ? *plain : line;
      if (record.function.empty()) return absl::OkStatus();
      Count(record.function, names);
      const auto function = ParseFunction(record.function);
      const bool invokes = SameWord(record.type, "invoke");
      versions = versions || (invokes && record.has_version && function == Function::kWrite);
      several = several || function == Function::kTxn;
      if (function.has_value() && IsTransaction(record, *function)) {
        objects.Add(record.value, *function, invokes);
      }
      if (function.has_value()) shapes.Add(record, *function, invokes);
      return absl::OkStatus();
    });
    if (!status.ok()) return status;
    if (versions) {
      header_.own = FindShippedType(kVersionedStore);
      return absl::OkStatus();
    }
    header_.model = *ModelOfFunctions(names, shapes.has_lists());
    if (shapes.steps_read_lists() && names.size() == 1 &&
        ParseFunction(names.begin()->first) == Function::kRead)
      header_.model = ModelKind::kList;
    if (header_.model != ModelKind::kCasRegister) return absl::OkStatus();
    if (several || objects.are_keys()) header_.model = ModelKind::kKv;
    if (!several && objects.any()) {
      notes_.emplace_back(
          objects.are_keys()
              ? "values that are objects are several keys at once, {KEY: VALUE}; with "
                "--model cas-register each is one value"
              : "values that are objects are each one value; with --model kv they "
                "are several keys at once, {KEY: VALUE}");
    }
    return absl::OkStatus();
  }

  // Copies what is known after the last pass over the records.
  void Describe(RecordedHistory& recorded) {
    const auto take = [this](std::string_view what, bool erases) -> std::uint64_t {
      const auto found = passed_over_.find(what);
      const std::uint64_t count = found == passed_over_.end() ? 0 : found->second;
      if (erases && found != passed_over_.end()) passed_over_.erase(found);
      return count;
    };
    guesses_.model = recorded.guesses.model;
    guesses_.columns = SkippedColumns(passed_over_, options_);
    guesses_.ties = take(kTies, true);
    guesses_.unordered_ties = take(kUnorderedTies, true);
    guesses_.client_orders = take(kClientOrders, true);
    guesses_.omits_answers = take(kReadsWithoutValue, true) > 0;
    guesses_.lacks_outputs = take(kReadsWithoutOutput, true) > 0;
    guesses_.has_silent_cas = take(kSilentFailures, true) > 0 && options_.compared.empty();
    if (const std::uint64_t empty = take(kEmptyStatuses, false); empty > 0)
      guesses_.words[""] = {empty, 0, 0, empty, true, true, true};
    recorded.guesses = guesses_;
    recorded.skipped_reads =
        take(kUnansweredReads, true) + take(kRangeReads, false) + take(kOldReads, false);
    if (reads_.count() > 0) passed_over_[std::string(kBlindReads)] = reads_.count();
    recorded.passed_over = passed_over_;
    for (const auto& named : options_.columns) {
      std::erase_if(recorded.passed_over, [&](const auto& entry) {
        return SameWord(entry.first, "key " + named.first) ||
               SameWord(entry.first, "column " + named.first);
      });
    }
  }

  const ReadOptions& options() const { return options_; }
  Header& header() { return header_; }
  PassedOver& passed_over() { return passed_over_; }
  std::vector<std::string>& notes() { return notes_; }

 private:
  // Applies the error of an answer, which can override its type (see SetLabAnswer).
  void ReadError(Record& record) const {
    const bool reads = ParseFunction(record.function) == Function::kRead;
    const bool versions = header_.own != nullptr && header_.own->takes_version;
    const bool ends = SameWord(record.type, "ok") || SameWord(record.type, "fail");
    if (SameWord(record.error, "ok")) record.has_error = false;
    if (ends && SetLabAnswer(record.error, reads, versions, record)) {
      record.has_error = record.error == "ErrVersion";  // ErrVersion means that it compared
    } else if (SameWord(record.type, "ok") && !SameWord(record.error, "false")) {
      ApplyReason(record.error, options_, versions, record).IgnoreError();  // none beside ok
    }
  }

  void NoteEnd(const Record& end) {
    const bool is_ok = SameWord(end.type, "ok");
    guesses_.has_status = guesses_.has_status || !is_ok;
    if (end.call == 0 && end.doubt == Doubt::kNone) return;
    const auto function = ParseFunction(end.function);
    const bool reads = IsAnswered(end.function);
    if (end.doubt == Doubt::kNone) {
      if (is_ok && reads && !HasAnswer(end) && end.error.empty()) guesses_.has_empty_answer = true;
      guesses_.ok_writes += is_ok && !reads ? 1 : 0;
      return;
    }
    OpenWord& word = guesses_.words[end.doubted];
    ++word.count;
    word.reads += reads ? 1 : 0;
    word.answers += reads && HasAnswer(end) && end.value.AsNumber() != 0 ? 1 : 0;
    word.writes += reads || function == Function::kCas || function == Function::kDelete ? 0 : 1;
    word.may_be_ok = word.may_be_ok || end.doubt == Doubt::kAnyOutcome;
    word.may_be_fail = word.may_be_fail || end.doubt >= Doubt::kUnknownError;
    word.may_be_info = word.may_be_info || end.doubt >= Doubt::kMayHaveHappened;
  }

  std::string_view text_;
  HistoryFormat format_;
  const ReadOptions& options_;
  Header header_;
  PassedOver passed_over_;
  std::vector<std::string> notes_;
  bool some_ = false;
  RecordedHistory::Guesses guesses_;
  UnansweredReads reads_;
};

using MakeInterpreter = absl::FunctionRef<std::unique_ptr<RecordInterpreter>(const Dialect&)>;

// Reads the file again, sorts its records by `order`, and interprets them.
absl::Status InterpretSorted(Reading& reading, LineOrder& order, RecordTaker take) {
  PackedRecords records;
  std::vector<PlacedRecord> places;
  ByName<std::uint32_t> processes;
  auto status = reading.Records([&](Record& record) {
    if (record.nemesis) {
      Count("lines of the nemesis", reading.passed_over());
      return absl::OkStatus();
    }
    PlacedRecord& place = places.emplace_back();
    place.record = static_cast<std::uint32_t>(records.size());
    const auto number = static_cast<std::uint32_t>(processes.size());
    place.process = processes.try_emplace(record.process, number).first->second;
    place.call = record.call;
    place.invokes = SameWord(record.type, "invoke");
    if (record.has_index) place.index = record.index;
    if (record.has_time || record.call != 0) place.time = record.time;
    records.Add(record);
    return absl::OkStatus();
  });
  if (!status.ok()) return status;
  if (status = order.CheckFields(places); !status.ok()) return status;
  if (order.sorts()) {
    if (status = order.Sort(records, reading.options(), places, reading.passed_over());
        !status.ok())
      return status;
  }
  Record record;
  for (const PlacedRecord& place : places) {
    records.Read(place.record, record);
    record.call = place.call;
    record.time = place.time.value_or(record.time);
    if (auto added = take(record, reading.passed_over()); !added.ok()) {
      return InLine(record.line, added);
    }
  }
  return absl::OkStatus();
}

// Gives `take` the records in the order of their events. Calls `begin` before the first, and again
// if the file turns out to need sorting. Adds what it has to say about that order to `recorded`.
absl::Status TakeInOrder(Reading& reading, const ReadOptions& options,
                         absl::FunctionRef<void()> begin, RecordTaker take,
                         RecordedHistory& recorded) {
  LineOrder order(options.order, HasTimes(recorded.format));
  begin();
  absl::Status refused;  // the first error in line order; sorting may resolve it
  auto status = reading.Records([&](Record& record) {
    order.Add(record);
    if (refused.ok()) {
      auto added = take(record, reading.passed_over());
      if (!added.ok()) refused = InLine(record.line, added);
    }
    // Keep reading after an error: a later line may show that the file needs sorting.
    return refused.ok() || record.has_time || record.has_index ? absl::OkStatus() : refused;
  });
  if (!refused.ok() && !order.may_sort()) return refused;
  if (!status.ok()) return status;
  if (reading.is_other()) {
    return absl::InvalidArgumentError(
        "no line of it has a process and an operation (\"process\" and \"f\")");
  }
  if (status = order.Decide(); !status.ok()) return status;
  if (order.late() > 0 && options.strict) {
    return InLine(order.first_late(),
                  absl::InvalidArgumentError("its " + std::string(EnumName(order.order())) +
                                             " is before that of a line above it"));
  }
  if (order.sorts()) {
    begin();
    status = InterpretSorted(reading, order, take);
  } else {
    status = refused;
  }
  recorded.order = order.order();
  recorded.out_of_order = order.late();
  recorded.notes = order.Notes();
  order.CountDoubts(reading.passed_over());
  return status;
}

// Builds `recorded.history` from the records. `make` creates the interpreter.
absl::Status Interpret(Reading& reading, const ReadOptions& options, Dialect dialect,
                       MakeInterpreter make, RecordedHistory& recorded) {
  std::unique_ptr<RecordInterpreter> interpreter;
  const auto take = [&](const Record& record, PassedOver& passed_over) {
    return interpreter->Add(record, passed_over);
  };
  absl::Status status = TakeInOrder(
      reading, options, [&] { interpreter = make(dialect); }, take, recorded);
  if (!status.ok()) return status;
  if (interpreter->mixes_keys() && dialect.values_name_keys) {
    dialect.values_name_keys = false;
    reading.notes().emplace_back(
        "values such as [1, 2] are lists, not [KEY, VALUE], because some operations have no key");
    return Interpret(reading, options, dialect, make, recorded);
  }
  auto history = interpreter->Finish();
  if (!history.ok()) return history.status();
  recorded.history = *std::move(history);
  recorded.failed = interpreter->TakeFailed();
  for (const std::string& note : interpreter->notes()) reading.notes().push_back(note);
  recorded.notes.insert(recorded.notes.begin(), reading.notes().begin(), reading.notes().end());
  return absl::OkStatus();
}

void SetInitial(const InitialValue& initial, RecordedHistory& recorded) {
  linearizability::History& history = recorded.history;
  switch (initial.kind) {
    case InitialValue::Kind::kAny: history.any_initial = true; break;
    case InitialValue::Kind::kNull:
      history.initial = recorded.model == ModelKind::kKv ? ValueTable::kEmpty : ValueTable::kNil;
      break;
    case InitialValue::Kind::kNumber:
      history.initial = history.values.Number(initial.number);
      break;
    case InitialValue::Kind::kText: history.initial = history.values.Text(initial.text); break;
  }
}

}  // namespace

absl::StatusOr<InitialValue> ParseInitialValue(std::string_view text) {
  if (text == "null") return InitialValue{};
  if (text == "any") return InitialValue{InitialValue::Kind::kAny, 0, ""};
  if (const auto number = ParseInteger(text); number.has_value()) {
    return InitialValue{InitialValue::Kind::kNumber, *number, ""};
  }
  if (text.size() >= 2 && text.front() == '"' && text.back() == '"') {
    return InitialValue{InitialValue::Kind::kText, 0, std::string(text.substr(1, text.size() - 2))};
  }
  return Expected("null, any, a whole number or a text in quotes", text);
}

std::string_view ModelName(const RecordedHistory& recorded) {
  return recorded.history.own != nullptr ? std::string_view(recorded.history.own->name())
                                         : EnumName(recorded.model);
}

bool LooksLikeHistory(std::string_view text) {
  const std::optional<std::string> unwrapped = Unwrapped(text);
  if (unwrapped.has_value()) text = *unwrapped;
  const auto format = GuessFormat(text);
  if (!format.ok()) return false;
  // Any JSON or EDN passes GuessFormat, so try to read one record.
  const ReadOptions options;
  Reading reading(text, *format, options);
  if (MayHaveHeader(*format)) ReadHeader(text, nullptr, reading.header()).IgnoreError();
  if (reading.header().end > 0) return true;
  bool some = false;
  const auto status = reading.Records([&](Record&) {
    some = true;
    return absl::CancelledError();
  });
  return some || (!absl::IsInvalidArgument(status) && !reading.is_other());
}

namespace {

bool TakesValue(Function function) {
  return function == Function::kWrite || function == Function::kAppend ||
         function == Function::kAdd || function == Function::kEnqueue ||
         function == Function::kPush;
}

// Fills in `recorded.guesses` from its events. Refuses a history whose values must stand elsewhere.
absl::Status NoteGuesses(RecordedHistory& recorded) {
  using linearizability::Event;
  const linearizability::History& history = recorded.history;
  RecordedHistory::Guesses& guesses = recorded.guesses;
  bool writes = false;
  bool writes_values = false;
  const bool reads_lists = recorded.model == ModelKind::kSet ||
                           recorded.model == ModelKind::kList || recorded.model == ModelKind::kBank;
  const bool reads_sums =
      recorded.model == ModelKind::kCounter || recorded.model == ModelKind::kAccumulator;
  for (const Event& event : history.events) {
    const bool has_value = event.a > ValueTable::kEmpty;
    if (event.kind == Event::Kind::kInvoke && TakesValue(event.function)) {
      writes = true;
      writes_values = writes_values || has_value;
    }
    if (event.kind != Event::Kind::kReturn) continue;
    guesses.failed_cas = guesses.failed_cas || (event.function == Function::kCas && !event.done);
    const bool reads = event.function == Function::kRead;
    if (!reads && event.function != Function::kDequeue && event.function != Function::kPop)
      continue;
    const bool answers = reads && reads_lists ? !history.lists[event.a].empty()
                         : reads_sums         ? history.values.NumberOrZero(event.a) != 0
                                              : has_value;
    guesses.has_answers = guesses.has_answers || answers;
  }
  if (!writes || writes_values || guesses.columns.empty()) return absl::OkStatus();
  return NoColumnFor("what is written", ColumnMeaning::kValue, guesses.columns);
}

// Adds to an error what the reader guessed on the way to it.
absl::Status WithGuesses(const absl::Status& error, const RecordedHistory& recorded) {
  const std::string message(error.message());
  const bool is_of_value = message.find("/value: ") != std::string::npos ||
                           message.find("\"value\"") != std::string::npos;
  const bool lacks_value = message.ends_with("'nothing'") || message.ends_with("'null'");
  if (is_of_value && lacks_value && !recorded.guesses.columns.empty())
    return {error.code(),
            message + "; " +
                std::string(
                    NoColumnFor("it", ColumnMeaning::kValue, recorded.guesses.columns).message())};
  if (!recorded.guesses.model || !(is_of_value || message.find("cannot hold") != std::string::npos))
    return error;
  return {error.code(), message + " (the model " + std::string(ModelName(recorded)) +
                            " is a guess from the operations; --model names another)"};
}

absl::StatusOr<RecordedHistory> ReadLines(std::string_view text, HistoryFormat format,
                                          const ReadOptions& options) {
  RecordedHistory recorded;
  recorded.format = format;
  Reading reading(text, recorded.format, options);
  Header& header = reading.header();
  if (MayHaveHeader(recorded.format)) {
    if (auto status = ReadHeader(text, options.own, header); !status.ok()) return status;
  }
  if (options.own != nullptr) {
    header.own = options.own;
  } else if (options.model.has_value()) {
    header.own = nullptr;
    header.model = options.model;
  } else if (header.own == nullptr && !header.model.has_value()) {
    if (auto status = reading.FindModel(); !status.ok()) return status;
    recorded.guesses.model = header.own == nullptr;
  }
  for (const auto& [old, name] : options.operations) {
    if (header.own != nullptr || name == "drain" || ParseFunction(name).has_value()) continue;
    return absl::InvalidArgumentError(
        "--operation: there is no operation '" + name +
        "'; most logs need read, write, cas or delete. To leave one out, remove its lines");
  }
  recorded.model = header.own != nullptr ? ModelKind::kOwn : *header.model;
  const auto make = [&](const Dialect& dialect) {
    return header.own != nullptr ? NewInterpreter(*header.own, options.failed_cas, dialect)
                                 : NewInterpreter(recorded.model, options.failed_cas, dialect);
  };
  const Dialect dialect = DialectOf(recorded.format);
  const absl::Status interpreted = Interpret(reading, options, dialect, make, recorded);
  reading.Describe(recorded);
  if (!interpreted.ok()) return WithGuesses(interpreted, recorded);
  const auto& initial = options.initial.has_value() ? options.initial : header.initial;
  if (initial.has_value() && header.own != nullptr) {
    return absl::InvalidArgumentError("the model '" + std::string(header.own->name) +
                                      "' defines its own initial state");
  }
  if (initial.has_value()) SetInitial(*initial, recorded);
  recorded.guesses.initial = !initial.has_value() && header.own == nullptr;
  recorded.guesses.has_keys = recorded.history.keys != std::vector<std::string>{""};
  if (auto status = NoteGuesses(recorded); !status.ok()) return status;
  recorded.guesses.failed_cas =
      recorded.guesses.failed_cas && options.failed_cas == FailedCas::kByLine;
  return recorded;
}

using LinesReader =
    absl::FunctionRef<absl::StatusOr<RecordedHistory>(std::string_view, HistoryFormat)>;

// Calls `read` with the text in UTF-8, with one event on each line.
absl::StatusOr<RecordedHistory> ReadAsLines(std::string_view text, const ReadOptions& options,
                                            LinesReader read) {
  std::string decoded_copy;
  const auto decoded = DecodedText(text, decoded_copy);
  if (!decoded.ok()) return decoded.status();
  const auto read_lines = [&](std::string_view lines) -> absl::StatusOr<RecordedHistory> {
    const auto format = options.format.has_value() ? *options.format : GuessFormat(lines, options);
    if (!format.ok()) return format.status();
    // In a quoted cell, a line end is a part of the value.
    return read(*format == HistoryFormat::kCsv ? *decoded : lines, *format);
  };
  std::string copy;
  const std::string_view plain = WithLineFeeds(*decoded, copy);
  const std::optional<std::string> unwrapped = Unwrapped(plain);
  text = unwrapped.has_value() ? *unwrapped : plain;
  const std::optional<std::string> elements = WithElementsAsLines(text);
  if (!elements.has_value()) return read_lines(text);
  auto recorded = read_lines(*elements);
  if (!recorded.ok())
    return absl::Status(recorded.status().code(),
                        AboutElements(std::string(recorded.status().message())));
  recorded->counts_elements = true;
  for (std::string& note : recorded->notes) note = AboutElements(note);
  return recorded;
}

}  // namespace

absl::StatusOr<RecordedHistory> ReadRecords(std::string_view text, const ReadOptions& options,
                                            absl::FunctionRef<void(const InitialValue&)> begin,
                                            RecordTaker take) {
  const auto read = [&](std::string_view lines,
                        HistoryFormat format) -> absl::StatusOr<RecordedHistory> {
    Reading reading(lines, format, options);
    Header& header = reading.header();
    absl::Status status =
        MayHaveHeader(format) ? ReadHeader(lines, nullptr, header) : absl::OkStatus();
    const InitialValue initial = options.initial.value_or(header.initial.value_or(InitialValue()));
    RecordedHistory recorded;
    recorded.format = format;
    if (status.ok())
      status = TakeInOrder(
          reading, options, [&] { begin(initial); }, take, recorded);
    if (!status.ok()) return status;
    reading.Describe(recorded);
    return recorded;
  };
  return ReadAsLines(text, options, read);
}

std::vector<std::string> WarningsOf(const RecordedHistory& recorded) {
  std::vector<std::string> warnings;
  if (recorded.out_of_order > 0) {
    warnings.push_back(std::to_string(recorded.out_of_order) +
                       " lines came after a line with a later " +
                       std::string(EnumName(recorded.order)) + ": the history was sorted by its " +
                       (recorded.order == HistoryOrder::kTime ? "times" : "indexes"));
  }
  for (const std::string& note : recorded.notes) warnings.push_back(note);
  for (const auto& [what, times] : recorded.passed_over)
    warnings.push_back("skipped: " + what + " (" + std::to_string(times) + ")");
  return warnings;
}

absl::StatusOr<RecordedHistory> ReadHistory(std::string_view text, const ReadOptions& options) {
  return ReadAsLines(text, options, [&](std::string_view lines, HistoryFormat format) {
    return ReadLines(lines, format, options);
  });
}

absl::StatusOr<RecordedHistory> ReadHistory(std::string_view text,
                                            std::optional<HistoryFormat> format,
                                            std::optional<ModelKind> model) {
  ReadOptions options;
  options.format = format;
  options.model = model;
  return ReadHistory(text, options);
}

}  // namespace stampede
