#include "stampede/histories/read/recorded_call.h"

#include <algorithm>
#include <string>
#include <utility>

#include "stampede/core/enum_names.h"
#include "stampede/histories/read/history_builder.h"

namespace stampede {
namespace {

using linearizability::Function;

struct NamedField {
  CallField field;
  std::vector<std::string_view> names;
};

const std::vector<NamedField>& Names() {
  using enum CallField;
  static const auto& names = *new std::vector<NamedField>{
      {kCall,
       {"call", "call_time", "start", "start_time", "invoke", "invoke_time", "invoked", "begin"}},
      {kReturn,
       {"return", "return_time", "end", "end_time", "complete", "completed", "finish", "ret_time"}},
      {kClient, {"client_id", "client", "process", "clientid", "pid", "proc", "thread", "worker"}},
      {kFunction, {"op", "f", "operation", "function", "method", "action"}},
      {kKey, {"key", "object"}},
      {kInput, {"value", "input", "arg", "argument", "args", "in"}},
      {kOutput, {"output", "result", "response", "answer", "out", "ret"}},
      {kStatus, {"status", "type", "outcome"}},
      {kOk, {"ok", "success"}},
      {kFailed, {"failed", "aborted", "rejected"}},
      {kError, {"error", "err"}},
      {kFrom, {"from", "expected", "old"}},
      {kTo, {"to", "new"}},
      {kVersion, {"version"}},
  };
  return names;
}

constexpr std::size_t kShownOfError = 60;
constexpr std::string_view kUnits[] = {"_ns", "_us", "_ms", "_s", "_micros", "_nanos"};

std::string TextOf(const Datum& datum) {
  return datum.is_nil() ? "" : NameOf(datum);
}

std::optional<Outcome> Listed(std::string_view text, const decltype(ReadOptions::outcomes)& table) {
  for (const auto& [known, outcome] : table) {
    if (SameWord(known, text)) return outcome;
  }
  // "KeyError*" stands for the errors of all keys.
  std::optional<Outcome> of_prefix;
  for (const auto& [known, outcome] : table) {
    const std::size_t size = known.size() - 1;
    if (known.size() > 1 && known.back() == '*' &&
        SameWord(std::string_view(known).substr(0, size), text.substr(0, size)))
      of_prefix = outcome;
  }
  return of_prefix;
}

// The outcome for a status or error word, or nullopt if the word is unknown.
std::optional<Outcome> OutcomeOf(std::string_view text, const ReadOptions& options) {
  const std::string word = LowerCase(text);
  for (const auto* table : {&options.outcomes, &options.outcomes_of_statuses}) {
    if (const auto outcome = Listed(text, *table)) return outcome;
  }
  if (word.empty() || word == "true" || SaysOk(word)) return Outcome::kOk;
  for (const char* known : {"fail", "failed", "false", "failure"}) {
    if (word == known) return Outcome::kFail;
  }
  for (const char* known :
       {"info", "unknown", "timeout", "timed-out", "timed_out", "timed out", "error"}) {
    if (word == known) return Outcome::kInfo;
  }
  if (const auto others = options.outcomes.find("*"); others != options.outcomes.end())
    return others->second;
  const auto others = options.outcomes_of_statuses.find("*");
  if (others == options.outcomes_of_statuses.end()) return std::nullopt;
  return SaysUncertain(word) ? Outcome::kInfo : others->second;
}

// Whether an operation that is not ok, and has this error, may have taken effect all the same. A
// client that stops waiting does not know what the server did.
bool MayHaveHappened(std::string_view error, const ReadOptions& options) {
  if (error.empty()) return false;
  if (const auto outcome = OutcomeOf(error, options)) return *outcome == Outcome::kInfo;
  return SaysTimeout(error);
}

absl::Status UnknownOutcome(std::string_view text) {
  return absl::InvalidArgumentError("'" + std::string(text.substr(0, kShownOfError)) +
                                    "' does not say whether the operation happened: give " +
                                    AdviceForError(text) + ", =fail or =info (it may have)");
}

// The function name for `op`. Porcupine's examples use numbers, which mean different operations for
// a key-value store (`store`) and for a register with compare-and-set.
std::optional<std::string> FunctionOf(const Datum& op, bool store) {
  const auto number = op.AsNumber();
  if (op.is_word() && !number.has_value()) return op.text;
  if (op.is_bool()) return op.truth ? "read" : "write";
  if (!number.has_value()) return std::nullopt;
  switch (*number) {
    case 0: return store ? "get" : "read";
    case 1: return store ? "put" : "write";
    case 2: return store ? "append" : "cas";
    default: return std::nullopt;
  }
}

// Whether the operation returns a value rather than only an acknowledgment.
bool Answers(std::optional<Function> function) {
  return function == Function::kRead || function == Function::kDequeue ||
         function == Function::kPop;
}

// Whether a return time means "never answered": missing, negative or infinite.
bool IsNever(const Datum* datum) {
  if (datum == nullptr || datum->is_nil()) return true;
  if (datum->is_number()) return datum->number < 0;
  if (!datum->is_word()) return false;
  const std::string word = LowerCase(datum->text);
  return word.empty() || word == "-1" || word == "inf" || word == "infinity" || word == "+inf";
}

absl::Status SetArguments(const CallFields& fields, Record& record) {
  using enum CallField;
  const Datum* const from = fields[kFrom];
  const Datum* const to = fields[kTo];
  record.has_value = true;
  if (from != nullptr && to != nullptr && ParseFunction(record.function) == Function::kCas) {
    record.value = Datum::List({*from, *to});
  } else if (fields[kInput] != nullptr) {
    record.value = *fields[kInput];
  } else if (from != nullptr) {
    record.value = *from;
  }
  const Datum* const version = fields[kVersion];
  if (version == nullptr || version->is_nil()) return absl::OkStatus();
  const auto number = version->AsNumber();
  if (!number.has_value()) return Expected("a whole number", ShowDatum(*version), "version: ");
  record.has_version = true;
  record.version = *number;
  return absl::OkStatus();
}

// Sets the answer from the output field. If there is no such field, a read uses the value field.
absl::Status SetAnswer(const CallFields& fields, const Record& invocation, Record& end) {
  using enum CallField;
  const auto function = ParseFunction(invocation.function);
  const Datum* output = fields[kOutput];
  const bool reads = Answers(function);
  const bool is_nil = output == nullptr || output->is_nil();
  const Datum* const input = fields[kInput];
  const bool has_input = input != nullptr && !input->is_nil() && !TextOf(*input).empty();
  if (reads && is_nil && has_input) {
    if (output != nullptr) {
      return absl::InvalidArgumentError("it is not clear what '" + invocation.function +
                                        "' was answered: its value is " + ShowDatum(*input) +
                                        ", and its output is empty");
    }
    output = input;
  }
  end.has_value = output != nullptr || (reads && input != nullptr);
  if (output != nullptr) end.value = *output;
  if (fields[kExists] != nullptr && !fields[kExists]->truth) end.value.Clear();
  const Datum* const version =
      fields[reads && fields[kSeenVersion] == nullptr ? kVersion : kSeenVersion];
  if (reads && version != nullptr && version->AsNumber().value_or(0) > 0) {
    end.has_version = true;
    end.version = *version->AsNumber();
  }
  if (function != Function::kCas) return absl::OkStatus();
  // The output field may hold the outcome of a compare-and-set.
  const Datum* const compared = fields[kCompared] != nullptr ? fields[kCompared] : output;
  const std::string word = compared == nullptr ? "" : LowerCase(TextOf(*compared));
  if (word == "false" || word == "fail") end.type = "fail";
  if (word.empty() || word == "false" || word == "true" || word == "fail" || word == "ok") {
    end.has_value = false;
    end.value.Clear();
  }
  return absl::OkStatus();
}

// An output may say how the operation ended: {"error": ...}, "timeout" for one that returns
// nothing, or a word of which the user has said so.
CallFields WithStatusOfOutput(CallFields fields, const ReadOptions& options, bool reads) {
  using enum CallField;
  static const Datum& nil = *new Datum();
  const Datum* const output = fields[kOutput];
  if (output == nullptr) return fields;
  const Datum* const error =
      output->is_map() && output->items.size() == 2 ? output->Find("error") : nullptr;
  const std::string word = output->is_word() ? output->text : "";
  const bool named = !word.empty() && Listed(word, options.outcomes).has_value() &&
                     (fields.outputs == nullptr || !fields.outputs->HasValue(fields));
  const bool repeats = fields[kInput] != nullptr && TextOf(*fields[kInput]) == word;
  const bool fails = !reads && !repeats && !SameWord(word, "false") &&
                     OutcomeOf(word, ReadOptions()).value_or(Outcome::kOk) != Outcome::kOk;
  if (error == nullptr && !named && !fails) return fields;
  if (error != nullptr) fields[kError] = error;
  if (error == nullptr &&
      (fields[kStatus] == nullptr || OutcomeOf(TextOf(*fields[kStatus]), options) == Outcome::kOk))
    fields[kStatus] = output;
  fields[kOutput] = &nil;
  return fields;
}

// Whether a field is `truth`, as programs, spreadsheets and databases write it.
bool HasTruth(const Datum* field, bool truth) {
  const auto words = truth ? std::array{"true", "1", "1.0", "yes", "y", "t", "on"}
                           : std::array{"false", "0", "0.0", "no", "n", "f", "off"};
  return field != nullptr && std::ranges::count(words, LowerCase(TextOf(*field))) > 0;
}

bool SaysPassed(const Datum* field) {
  const auto words = {"pass", "passed", "ack", "acked"};
  return field != nullptr && std::ranges::count(words, LowerCase(TextOf(*field))) > 0;
}

std::optional<Outcome> OutcomeOfTransaction(std::string_view word) {
  if (SameWord(word, "commit") || SameWord(word, "committed")) return Outcome::kOk;
  for (const char* known : {"abort", "aborted", "rollback", "rolled back"}) {
    if (SameWord(word, known)) return Outcome::kFail;
  }
  return std::nullopt;
}

bool SaysNothing(std::string_view word) {
  return std::ranges::any_of(
      std::array{"-", "none", "null", "nil", "<nil>", "na", "n/a", "nan", "\\N", "[]"},
      [word](const char* nothing) { return SameWord(word, nothing); });
}

// What a field for true or false holds instead, such as "timeout". Counts and dashes say nothing.
// A number that may be an error of HTTP is not taken for a count.
std::string OtherWordIn(const Datum* field) {
  if (field == nullptr || HasTruth(field, true) || HasTruth(field, false)) return "";
  if (const auto number = field->AsNumber().value_or(-1);
      number >= 0 && (number < 400 || number >= 600))
    return "";
  const std::string word = TextOf(*field);
  return SaysNothing(word) ? "" : word;
}

// The result of a transaction or a write may be recorded before its end, or repeat its input.
bool ShowsSuccess(const Record& end, bool reads) {
  return HasAnswer(end) && (reads || SaysOk(TextOf(end.value)));
}

bool HasStatus(const CallFields& fields) {
  using enum CallField;
  return std::ranges::any_of(std::array{kStatus, kOk, kFailed}, [&](CallField field) {
    return fields[field] != nullptr && !TextOf(*fields[field]).empty();
  });
}

enum KindOfText : unsigned { kWordText = 1, kTruthText = 2, kCodeText = 4, kNegativeText = 8 };

unsigned KindOf(const Datum& datum) {
  if (const auto number = datum.AsNumber()) return *number < 0 ? kNegativeText : kCodeText;
  const std::string word = TextOf(datum);
  return SameWord(word, "true") || SameWord(word, "false") ? kTruthText : kWordText;
}

// Of the fields to which `--outcome` applies; 0 if there is none.
unsigned KindsOfStatuses(const CallFields& fields) {
  using enum CallField;
  unsigned kinds = 0;
  for (const CallField field : {kStatus, kError, kOk, kFailed}) {
    if (fields[field] == nullptr) continue;
    const bool is_flag = (field == kOk || field == kFailed) && OtherWordIn(fields[field]).empty();
    kinds |= is_flag ? kWordText : KindOf(*fields[field]);
  }
  return kinds;
}

// A field for errors may only say whether there was one.
std::string ErrorIn(const Datum* field, const ReadOptions& options) {
  std::string error = field == nullptr ? "" : TextOf(*field);
  if (error.empty() || SameWord(error, "false")) return "";
  const bool is_listed = Listed(error, options.outcomes).has_value() ||
                         Listed(error, options.outcomes_of_statuses).has_value();
  if (!is_listed && (error == "<nil>" || error == "None")) return "";  // as Go and Python print it
  return SameWord(error, "true") && !is_listed ? "error" : error;
}

std::string WithoutSeparators(std::string_view error) {
  std::string word = LowerCase(error);
  std::erase_if(word, [](char c) { return c == '_' || c == '-' || c == ' '; });
  return word;
}

bool SaysEnded(std::string_view status) {
  return std::ranges::any_of(std::array{"done", "complete", "completed", "finished", "returned"},
                             [status](const char* word) { return SameWord(word, status); });
}

// The status says only that the operation is not ok, and `reason` may say more.
absl::Status ApplyReason(std::string_view reason, const ReadOptions& options, bool reads,
                         bool versions, Record& end) {
  if (reason.empty()) return absl::OkStatus();
  auto listed = Listed(reason, options.outcomes);
  const bool is_guess = !listed.has_value() && options.outcomes_of_statuses.contains("*");
  if (SameWord(end.type, "ok")) {  // the status may say only that the server has answered
    if (reason == "0" || SaysNothing(reason) || WithoutSeparators(reason) == "noerror")
      return absl::OkStatus();
    if (listed.has_value()) end.type = EnumName(*listed);
    const bool is_doubted = options.outcomes_of_statuses.contains(kErrorsBesideOk)
                                ? OutcomeOf(reason, ReadOptions()) != Outcome::kOk
                                : SaysTimeout(reason);
    if (is_guess && is_doubted) end.type = "info";
    return absl::OkStatus();
  }
  if (!listed.has_value() && (reason == "ErrMaybe" || (reason == "ErrNoKey" && reads)) &&
      SetLabAnswer(reason, reads, versions, end))
    return absl::OkStatus();
  if (reads && SaysAbsent(reason)) {
    listed = OutcomeOf(reason, options);
    if (!listed.has_value()) return UnknownOutcome(reason);
  } else if (listed == Outcome::kOk && (!reads || reason == "0")) {
    return absl::OkStatus();  // the word means "no error", and the status still holds
  } else if (is_guess && reason != "error" && MayHaveHappened(reason, options)) {
    listed = Outcome::kInfo;
  }
  if (listed.has_value()) end.type = EnumName(*listed);
  return absl::OkStatus();
}

// Sets `end.type` to ok, fail or info, based on the status and the error.
absl::Status SetOutcome(const CallFields& fields, const ReadOptions& options, bool reads,
                        bool versions, Record& end) {
  using enum CallField;
  const std::string error = ErrorIn(fields[kError], options);
  const Datum* const status = fields[kStatus];
  // "done" beside an error says only that the client has stopped waiting.
  const bool has_status =
      status != nullptr && !TextOf(*status).empty() &&
      (error.empty() || error == "0" || SaysNothing(error) || !SaysEnded(TextOf(*status)));
  if (fields[kUnknown] != nullptr && fields[kUnknown]->truth) {
    end.type = "info";
    return absl::OkStatus();
  }
  if (HasTruth(fields[kOk], false) || HasTruth(fields[kFailed], true)) {
    // The word "error" only repeats that the operation is not ok.
    const auto is_unknown = [&options](const std::string& word) {
      return !SameWord(word, "error") && MayHaveHappened(word, options);
    };
    const std::string word = has_status ? TextOf(*status) : "";
    const bool is_flag = fields[kError] != nullptr && HasTruth(fields[kError], true);
    end.type = is_unknown(word) || (is_flag ? is_unknown(error) : MayHaveHappened(error, options))
                   ? "info"
                   : "fail";
    end.has_error = !error.empty();
    // A false `ok` may be all that a client says of a missing key, as with a map of Go.
    end.error = !error.empty() ? error : has_status ? word : "no-error";
    const bool tells_more = SaysAbsent(word) || word == "ErrMaybe";
    const std::string reason = reads ? end.error : error;
    return ApplyReason(tells_more ? word : reason, options, reads, versions, end);
  }
  const bool is_transaction = SameWord(end.function, "txn");
  std::string word = has_status ? TextOf(*status) : error;
  if (word.empty() && SaysPassed(fields[kOk])) word = "ok";
  if (word.empty()) word = OtherWordIn(fields[kOk]);
  if (word.empty()) word = OtherWordIn(fields[kFailed]);
  // Other operations may leave the field empty, because it is meant for a compare-and-set.
  if (word.empty() && is_transaction && fields[kOk] != nullptr && !HasTruth(fields[kOk], true) &&
      !fields[kOk]->AsNumber().has_value())
    word = TextOf(*fields[kOk]).empty() ? "null" : TextOf(*fields[kOk]);
  if (SetLabAnswer(word, reads, versions, end)) return absl::OkStatus();
  const bool is_known = word.empty() && (HasStatus(fields) || ShowsSuccess(end, reads));
  auto outcome = is_known ? Outcome::kOk : OutcomeOf(word, options);
  if (!outcome.has_value() && (has_status || error.empty()) && is_transaction)
    outcome = OutcomeOfTransaction(word);
  if (!outcome.has_value()) return UnknownOutcome(word);
  if (*outcome != Outcome::kOk) end.type = EnumName(*outcome);
  end.has_error = has_status && !error.empty();
  end.error = error.empty() && *outcome == Outcome::kFail ? word : error;
  return has_status ? ApplyReason(error, options, reads, versions, end) : absl::OkStatus();
}

}  // namespace

std::string AdviceForError(std::string_view error) {
  const std::string rest = error.size() > kShownOfError ? "*" : "";
  return Advice("--outcome", std::string(error.substr(0, kShownOfError)) + rest, "ok");
}

bool IsAnswered(std::string_view function) {
  return Answers(ParseFunction(function));
}

bool HasAnswer(const Record& end) {
  return end.has_value && !end.value.is_nil() && !TextOf(end.value).empty();
}

bool SaysAbsent(std::string_view error) {
  const std::string word = WithoutSeparators(error);
  const auto has = [&word](const char* part) { return word.find(part) != std::string::npos; };
  if (std::ranges::any_of(std::array{"host", "leader", "route", "session", "peer"}, has))
    return false;  // the request did not reach the object
  return word == "404" || word.ends_with("empty") || word.ends_with("missing") ||
         word == "redis:nil" ||
         std::ranges::any_of(
             std::array{"notfound", "nosuch", "nokey", "keyerror", "enoent", "notexist"}, has);
}

bool MayMeanAbsent(std::string_view error, const ReadOptions& options) {
  if (Listed(error, options.outcomes).has_value() || options.outcomes.contains("*") ||
      OutcomeOf(error, ReadOptions()) == Outcome::kInfo || SaysTimeout(error))
    return false;
  const std::string word = WithoutSeparators(error);
  return std::ranges::none_of(
      std::array{"connect", "refused", "unavailable", "unreachable", "leader", "nosuchhost",
                 "quorum", "replica", "busy", "overload", "throttl"},
      [&word](const char* part) { return word.find(part) != std::string::npos; });
}

bool SetLabAnswer(std::string_view error, bool reads, bool versions, Record& end) {
  const auto answer = [&end](std::string_view type, std::string_view value) {
    end.type = type;
    end.has_value = !value.empty();
    end.value = value.empty() ? Datum() : Datum::Text(std::string(value));
    return true;
  };
  if (error == "ErrNoKey" && reads) {
    end.type = "ok";
    end.has_value = true;
    end.has_version = false;
    end.value.Clear();
    return true;
  }
  if (reads) return false;
  if (error == "ErrNoKey") return answer("fail", versions ? "no key" : "");
  if (error == "ErrVersion") return answer("fail", "");
  // ErrMaybe: the put was resent, and the retry found another version on the server.
  if (error == "ErrMaybe") return versions ? answer("ok", "maybe") : answer("info", "");
  return false;
}

std::string_view UnitOf(std::string_view name) {
  for (const std::string_view unit : kUnits) {
    if (name.size() > unit.size() && SameWord(name.substr(name.size() - unit.size()), unit)) {
      return unit;
    }
  }
  return "";
}

std::optional<CallField> CallFieldOf(std::string_view name) {
  name.remove_suffix(UnitOf(name).size());
  for (const NamedField& row : Names()) {
    for (const std::string_view known : row.names) {
      if (SameWord(known, name)) return row.field;
    }
  }
  return std::nullopt;
}

std::optional<ColumnMeaning> MeaningOf(std::string_view name, const ReadOptions& options) {
  for (const auto& [known, meaning] : options.columns) {
    if (SameWord(known, name)) return meaning;
  }
  return std::nullopt;
}

std::optional<CallField> CallFieldOf(std::string_view name, const ReadOptions& options) {
  const auto meaning = MeaningOf(name, options);
  return CallFieldOf(meaning.has_value() ? EnumName(*meaning) : name);
}

std::vector<std::string> SkippedColumns(const PassedOver& passed_over, const ReadOptions& options) {
  std::vector<std::string> names;
  for (const auto& [what, count] : passed_over) {
    if (!what.starts_with("column ") && !what.starts_with("key ")) continue;
    std::string name = what.substr(what.find(' ') + 1);
    if (!MeaningOf(name, options).has_value()) names.push_back(std::move(name));
  }
  return names;
}

absl::Status ApplyMeanings(const ReadOptions& options, Record& record) {
  PassedOver none;
  for (auto& [name, value] : record.others) {
    const auto meaning = MeaningOf(name, options);
    if (meaning == ColumnMeaning::kStatus && SameWord(record.type, "ok")) {
      const std::string word = value.is_word() ? value.text : TextOf(value);  // without a colon
      auto outcome = OutcomeOf(TextOf(value), options);
      if (!outcome.has_value()) outcome = OutcomeOf(word, options);
      if (!outcome.has_value()) outcome = OutcomeOfTransaction(word);
      if (!outcome.has_value()) return UnknownOutcome(TextOf(value));
      record.type = EnumName(*outcome);
    }
    const bool is_answer =
        meaning == ColumnMeaning::kOutput && !SameWord(record.type, "invoke") && !value.is_nil();
    const RecordField field = meaning == ColumnMeaning::kValue || is_answer ? kValueField
                              : meaning == ColumnMeaning::kKey              ? kKeyField
                              : meaning == ColumnMeaning::kOp               ? kFunctionField
                              : meaning == ColumnMeaning::kError            ? kErrorField
                                                                            : kOtherField;
    if (field == kOtherField) continue;
    if (auto status = SetField(field, name, value, record, none); !status.ok()) return status;
  }
  record.others.clear();
  return absl::OkStatus();
}

bool OutputColumn::Examine(const CallFields& fields) {
  using enum CallField;
  constexpr std::size_t kEnough = 2'000;
  const std::string input = fields[kInput] == nullptr ? "" : TextOf(*fields[kInput]);
  const std::string output = fields[kOutput] == nullptr ? "" : LowerCase(TextOf(*fields[kOutput]));
  const auto function = fields[kFunction] == nullptr
                            ? std::nullopt
                            : FunctionOf(*fields[kFunction], fields[kKey] != nullptr);
  const bool reads = function.has_value() && Answers(ParseFunction(*function));
  has_inputs_ = has_inputs_ || fields[kInput] != nullptr;
  if (!reads) written_.insert(input);
  kinds_of_statuses_ |= KindsOfStatuses(fields);
  ok_is_written_ = ok_is_written_ || (!reads && SaysOk(input));
  says_ok_ = says_ok_ || SaysOk(output);
  reads_ok_ = reads_ok_ || (reads && SaysOk(output));
  const bool is_truth = output == "true" || output == "false";
  says_other_ = says_other_ || is_truth || !OutcomeOf(output, ReadOptions()).has_value();
  // A read without an output shows that the column holds no status of every operation.
  says_other_ = says_other_ || (reads && output.empty() && !IsNever(fields[kReturn]));
  return ++examined_ < kEnough;
}

bool OutputColumn::HasValue(const CallFields& fields) const {
  const Datum& output = *fields[CallField::kOutput];
  const unsigned kinds = kinds_of_statuses_ | KindsOfStatuses(fields);
  return kinds != 0 &&
         (written_.contains(TextOf(output)) || (kinds & KindOf(output) & ~kWordText) != 0);
}

void OutputColumn::Apply(CallFields& fields) const {
  using enum CallField;
  fields.outputs = this;
  if (!is_status() || fields[kOutput] == nullptr) return;
  const Datum* const output = fields[kOutput];
  const auto function = fields[kFunction] == nullptr
                            ? std::nullopt
                            : FunctionOf(*fields[kFunction], fields[kKey] != nullptr);
  const bool reads = function.has_value() && Answers(ParseFunction(*function));
  // The first operations may have had no read. A later one that returns a value keeps it.
  if (!reads_ok_ && !OutcomeOf(TextOf(*output), ReadOptions()).has_value()) return;
  if (fields[kStatus] == nullptr || !(SaysOk(TextOf(*output)) || output->is_nil()))
    fields[kStatus] = output;
  static const Datum& nil = *new Datum();
  fields[kOutput] = reads && fields[kInput] == nullptr ? &nil : nullptr;
}

absl::Status ReadCall(const CallFields& fields, const ReadOptions& options, RecordedCall& call,
                      PassedOver& passed_over) {
  using enum CallField;
  Record& invocation = call.invocation;
  Record& end = call.end;
  const Datum* const key = fields[kKey];
  const auto function =
      fields[kFunction] == nullptr ? std::nullopt : FunctionOf(*fields[kFunction], key != nullptr);
  if (!function.has_value()) {
    return Expected("an operation, such as read",
                    fields[kFunction] == nullptr ? "nothing" : ShowDatum(*fields[kFunction]));
  }
  invocation.type = "invoke";
  invocation.function = end.function = *function;
  if (fields[kClient] != nullptr) invocation.process = end.process = TextOf(*fields[kClient]);
  invocation.has_key = key != nullptr && !key->is_nil();
  if (invocation.has_key) invocation.key = NameOf(*key);
  if (auto status = SetArguments(fields, invocation); !status.ok()) return status;
  if (fields[kCall] == nullptr) return Expected("the time of the call", "nothing");
  const auto called = ReadTime(*fields[kCall]);
  if (!called.ok()) return called.status();
  invocation.time = end.time = *called;

  const bool reads = Answers(ParseFunction(*function));
  if (reads) invocation.has_version = false;  // a read's version is part of its answer
  end.type = "ok";
  const CallFields ending = WithStatusOfOutput(fields, options, reads);
  if (auto status = SetAnswer(ending, invocation, end); !status.ok()) return status;
  auto status = SetOutcome(ending, options, reads, invocation.has_version, end);
  // A read that has failed may have its error in the place of its answer.
  const Datum* const output = fields[kOutput];
  if (status.ok() && reads && end.type != "ok" && !end.has_error && output != nullptr &&
      output->is_word() && !output->text.empty() && !output->AsNumber().has_value() &&
      !SaysNothing(output->text) &&
      (fields.outputs == nullptr || !fields.outputs->HasValue(fields))) {
    end.error = output->text;
    end.value.Clear();
    status = ApplyReason(output->text, options, reads, invocation.has_version, end);
  }
  if (IsNever(fields[kReturn])) {
    // A failed operation did not happen, so it needs no return time.
    if (status.ok() && end.type == "fail") return status;
    if (HasAnswer(end) && end.type == "ok")
      Count("answers without a time of their return", passed_over);
    end.type.clear();
    return absl::OkStatus();
  }
  if (!status.ok()) return status;
  if (end.type == "ok" && ParseFunction(*function) != Function::kCas) {
    if (HasStatus(ending))
      call.status = RecordedCall::Status::kSaysOk;
    else if (!ShowsSuccess(end, reads) && !options.outcomes.contains(""))
      call.status = RecordedCall::Status::kEmpty;
  }
  const auto returned = ReadTime(*fields[kReturn]);
  if (!returned.ok()) return returned.status();
  end.time = *returned;
  TimeKinds kinds;
  if (status = kinds.Add(*called); status.ok()) status = kinds.Add(*returned);
  if (!status.ok()) return status;
  if (end.time < invocation.time) {
    return absl::InvalidArgumentError("the operation returns at " + TextOf(*fields[kReturn]) +
                                      ", before its call at " + TextOf(*fields[kCall]));
  }
  return absl::OkStatus();
}

absl::Status RecordedCalls::Add(RecordedCall& call) {
  if (auto status = kinds_.Add(call.invocation.time); !status.ok()) return status;
  if (call.status != RecordedCall::Status::kOther) {
    const bool reads = Answers(ParseFunction(call.end.function));
    ++statuses_[reads ? 1 : 0][static_cast<std::size_t>(call.status)];
  }
  call.invocation.call = call.end.call = static_cast<std::uint32_t>(++count_);
  for (const Record* record : {&call.invocation, &call.end}) {
    const bool ends = record == &call.end;
    if (ends && record->type.empty()) continue;
    order_.push_back({record->time, static_cast<std::uint32_t>(records_.size()), ends});
    records_.Add(*record);
  }
  return absl::OkStatus();
}

std::size_t RecordedCalls::RemoveIf(absl::FunctionRef<bool(const Record& invocation)> is_out) {
  const std::size_t before = count_;
  std::vector<TimedRecord> kept;
  Record record;
  bool out = false;
  for (const TimedRecord& timed : order_) {
    if (!timed.ends) {  // the end of an operation follows its invocation
      records_.Read(timed.record, record);
      out = is_out(record);
      count_ -= out ? 1 : 0;
    }
    if (!out) kept.push_back(timed);
  }
  order_ = std::move(kept);
  return before - count_;
}

absl::Status RecordedCalls::Give(RecordSink sink, PassedOver& passed_over) {
  for (const auto& [other, ok, empty] : statuses_) {
    if (ok > 0 && empty > 0) passed_over[std::string(kEmptyStatuses)] += empty;
  }
  std::sort(order_.begin(), order_.end(), [](const TimedRecord& a, const TimedRecord& b) {
    if (const auto order = a.time <=> b.time; order != 0) return order < 0;
    return a.ends != b.ends ? b.ends : a.record < b.record;
  });
  Record record;
  for (const TimedRecord& timed : order_) {
    records_.Read(timed.record, record);
    if (auto status = sink(record); !status.ok()) return InLine(record.line, status);
  }
  return absl::OkStatus();
}

}  // namespace stampede
