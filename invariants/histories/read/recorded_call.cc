#include "stampede/histories/read/recorded_call.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <string>
#include <utility>

#include "absl/strings/str_replace.h"
#include "stampede/core/enum_names.h"
#include "stampede/histories/read/defaults.h"
#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/outcome.h"

namespace stampede {
namespace {

using linearizability::Function;

constexpr std::string_view kUnits[] = {"_ns", "_us", "_ms", "_s", "_micros", "_nanos"};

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

std::optional<Function> FunctionIn(const CallFields& fields) {
  const auto name =
      FunctionOf(OrNil(fields[CallField::kFunction]), fields[CallField::kKey] != nullptr);
  return name.has_value() ? ParseFunction(*name) : std::nullopt;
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

// Converts a duration to the unit of `time`.
absl::StatusOr<long double> InUnitOf(const RecordTime& time, std::string_view time_name,
                                     const CallFields& fields, const ReadOptions& options) {
  const auto duration = ReadTime(*fields[CallField::kDuration]);
  if (!duration.ok()) return duration.status();
  const std::int64_t unit = NanosOf(fields.name(CallField::kDuration), options.duration_unit);
  const std::int64_t of_time = NanosOf(time_name, options.time_unit, time);
  if (unit == 0 || of_time == 0) {
    return absl::InvalidArgumentError(
        "the time and the duration may have different units: name them, as in --column "
        "NAME=call_s --column NAME=duration_ms");
  }
  const long double length = static_cast<long double>(duration->whole) +
                             static_cast<long double>(duration->fraction) / 1e18L;
  return length * static_cast<long double>(unit) / static_cast<long double>(of_time);
}

// Reads two of call, return and duration. Returns whether the operation has returned.
absl::StatusOr<bool> SetTimes(const CallFields& fields, const ReadOptions& options,
                              RecordTime& call, RecordTime& end) {
  using enum CallField;
  const bool has_duration = !IsNever(fields[kDuration]);
  const CallField first = fields[kCall] == nullptr && has_duration ? kReturn : kCall;
  if (fields[first] == nullptr) return Expected("the time of the call", "nothing");
  const auto time = ReadTime(*fields[first]);
  if (!time.ok()) return time.status();
  call = end = *time;
  if (first == kCall && !IsNever(fields[kReturn])) {
    const auto returned = ReadTime(*fields[kReturn]);
    if (!returned.ok()) return returned.status();
    end = *returned;
  } else if (has_duration) {
    const auto length = InUnitOf(*time, fields.name(first), fields, options);
    if (!length.ok()) return length.status();
    if (*length < 0 || *length > 1e15L || time->whole < -(1LL << 62) || time->whole > 1LL << 62)
      return Expected("a duration", CellText(fields[kDuration]));
    RecordTime& other = first == kCall ? end : call;
    // In billionths of the unit, so that 0.1 + 0.2 ties with 0.3.
    const long double sum =
        static_cast<long double>(other.fraction) / 1e18L + (first == kCall ? *length : -*length);
    const auto billionths = static_cast<std::uint64_t>(std::round((sum - std::floor(sum)) * 1e9L));
    other.whole +=
        static_cast<std::int64_t>(std::floor(sum)) + (billionths == 1'000'000'000 ? 1 : 0);
    other.fraction = billionths % 1'000'000'000 * 1'000'000'000;
    if (end < call) other = *time;
  } else {
    return false;
  }
  TimeKinds kinds;
  kinds.Add(call).IgnoreError();
  if (auto status = kinds.Add(end); !status.ok()) return status;
  if (call <= end) return true;
  return absl::InvalidArgumentError("the operation returns at " + CellText(fields[kReturn]) +
                                    ", before its call at " + CellText(fields[kCall]));
}

absl::Status SetArguments(const CallFields& fields, Record& record) {
  using enum CallField;
  const Datum* const from = fields[kFrom];
  const Datum* to = fields[kTo];
  if (OrNil(to).is_nil() && fields[kInput] != nullptr && !fields[kInput]->is_list() &&
      (to == nullptr || !fields[kInput]->is_nil()))
    to = fields[kInput];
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
absl::Status SetAnswer(const CallFields& fields, const Record& invocation, Record& end,
                       PassedOver& passed_over) {
  using enum CallField;
  const auto function = ParseFunction(invocation.function);
  const Datum* output = fields[kOutput];
  const bool reads = Answers(function);
  const bool is_nil = output == nullptr || output->is_nil();
  const Datum* const input = fields[kInput];
  const bool has_input = !CellText(input).empty();
  if (reads && is_nil && has_input) {
    if (output != nullptr) {
      return absl::InvalidArgumentError("it is not clear what '" + invocation.function +
                                        "' was answered: its value is " + ShowDatum(*input) +
                                        ", and its output is empty");
    }
    output = input;
  }
  end.has_value = output != nullptr || reads;  // Go and serde omit a value that was not found
  if (reads && output == nullptr)
    Count(input == nullptr ? kReadsWithoutValue : kReadsWithoutOutput, passed_over);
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
  const std::string word = LowerCase(CellText(compared));
  const bool swapped =
      fields[kSwapped] == nullptr || IsOneOf(Words::kTrue, CellText(fields[kSwapped]));
  if (word == "false" || word == "fail" || !swapped) end.type = "fail";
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
  const bool named = !word.empty() && GivenOutcome(word, options).has_value() &&
                     (fields.outputs == nullptr || !fields.outputs->HasValue(fields));
  const bool repeats = fields[kInput] != nullptr && CellText(fields[kInput]) == word;
  const bool fails = !reads && !repeats && !SameWord(word, "false") &&
                     OutcomeOf(word).value_or(Outcome::kOk) != Outcome::kOk;
  const bool is_unknown = fields.outputs != nullptr && fields.outputs->IsUnknownStatus(word);
  if (error == nullptr && !named && !fails && !is_unknown) return fields;
  if (error != nullptr) fields[kError] = error;
  if (error == nullptr &&
      (fields[kStatus] == nullptr || OutcomeOf(CellText(fields[kStatus]), options) == Outcome::kOk))
    fields[kStatus] = output;
  fields[kOutput] = &nil;
  return fields;
}

enum KindOfText : unsigned { kWordText = 1, kTruthText = 2, kCodeText = 4, kNegativeText = 8 };

unsigned KindOf(const Datum& datum) {
  if (const auto number = datum.AsNumber()) return *number < 0 ? kNegativeText : kCodeText;
  const std::string word = CellText(&datum);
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

}  // namespace

std::string CellText(const Datum* cell) {
  return cell == nullptr || cell->is_nil() ? "" : NameOf(*cell);
}

bool IsAnswered(std::string_view function) {
  return Answers(ParseFunction(function));
}

bool HasAnswer(const Record& end) {
  return end.has_value && !CellText(&end.value).empty();
}

std::string_view UnitOf(std::string_view name) {
  for (const std::string_view unit : kUnits) {
    if (name.size() > unit.size() && SameWord(name.substr(name.size() - unit.size()), unit)) {
      return unit;
    }
  }
  return "";
}

std::int64_t NanosOf(std::string_view name, std::string_view given, const RecordTime& time) {
  constexpr std::int64_t kSecond = 1'000'000'000;
  if (time.kind != RecordTime::Kind::kNumber) return kSecond;
  if (const std::string_view unit = given.empty() ? UnitOf(name) : given; !unit.empty())
    return unit == "_s" ? kSecond : unit == "_ms" ? 1'000'000 : unit.starts_with("_n") ? 1 : 1'000;
  for (std::int64_t nanos = 1; nanos <= kSecond; nanos *= 1'000) {
    const std::int64_t seconds = time.whole / (kSecond / nanos);
    if (seconds > 1'500'000'000 && seconds < 4'000'000'000) return nanos;  // since 1970
  }
  return 0;
}

std::optional<CallField> CallFieldOf(std::string_view name) {
  name.remove_suffix(UnitOf(name).size());
  for (std::uint8_t row = 0; row <= static_cast<std::uint8_t>(Words::kFailedFlag); ++row) {
    if (IsOneOf(static_cast<Words>(row), name)) return static_cast<CallField>(row);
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
  if (meaning.has_value()) return CallFieldOf(*meaning);
  return UnlessReplaced(CallFieldOf(name), options);
}

std::optional<CallField> CallFieldOf(ColumnMeaning meaning) {
  switch (meaning) {
    case ColumnMeaning::kDuration: return CallField::kDuration;
    case ColumnMeaning::kSwapped: return CallField::kSwapped;
    case ColumnMeaning::kEvent: return CallField::kEvent;
    case ColumnMeaning::kTime: return CallField::kCall;
    case ColumnMeaning::kDetail: return CallField::kDetail;
    case ColumnMeaning::kId: return CallField::kId;
    default: return CallFieldOf(EnumName(meaning));
  }
}

bool NamesColumn(const ReadOptions& options, ColumnMeaning meaning) {
  return std::ranges::any_of(options.columns,
                             [&](const auto& one) { return one.second == meaning; });
}

std::optional<CallField> UnlessReplaced(std::optional<CallField> field,
                                        const ReadOptions& options) {
  const bool is_replaced =
      field == CallField::kError && NamesColumn(options, ColumnMeaning::kError);
  return is_replaced ? std::nullopt : field;
}

ReadOptions WithColumnAsKeys(ReadOptions options, const std::string& column) {
  for (const char* key : {"key", "object"}) options.columns.emplace(key, ColumnMeaning::kSkip);
  for (auto& [other, meaning] : options.columns) {
    if (meaning == ColumnMeaning::kKey) meaning = ColumnMeaning::kSkip;
  }
  options.columns[column] = ColumnMeaning::kKey;
  return options;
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

std::string JoinKey(const std::map<std::string, std::string>& parts) {
  std::string key = parts.begin()->second;
  for (auto part = std::next(parts.begin()); part != parts.end(); ++part)
    key += "/" + absl::StrReplaceAll(part->second, {{"%", "%25"}, {"/", "%2F"}});
  return key;
}

const std::string* RenamedOperation(std::string_view name, const ReadOptions& options) {
  for (const auto& [old, renamed] : options.operations) {
    if (SameWord(old, name)) return &renamed;
  }
  return nullptr;
}

void CallFields::Set(CallField field, std::string_view column, const Datum& value) {
  if (field == CallField::kDetail)
    return details.push_back(std::string(column) + ":" + NameOf(value));
  if (field == CallField::kKey && (*this)[field] != nullptr) {
    if (key_parts.empty()) key_parts.emplace(name(field), CellText((*this)[field]));
    key_parts[std::string(column)] += CellText(&value);
    joined_key = std::make_shared<Datum>(Datum::Text(JoinKey(key_parts)));
    (*this)[field] = joined_key.get();
    return;
  }
  (*this)[field] = &value;
  names[static_cast<std::size_t>(field)] = column;
}

absl::Status ApplyMeanings(const ReadOptions& options, Record& record) {
  PassedOver none;
  std::map<std::string, std::string> key_parts;
  if (record.has_key && MeaningOf("key", options) == ColumnMeaning::kKey)
    key_parts["key"] = record.key;
  for (auto& [name, value] : record.others) {
    const auto meaning = MeaningOf(name, options);
    if (meaning == ColumnMeaning::kStatus && SameWord(record.type, "ok")) {
      std::string word = CellText(&value);
      if (value.is_word() && !GivenOutcome(word, options).has_value())
        word = value.text;  // no colon
      if (auto status = ApplyWord(word, /*is_status=*/true, options, record); !status.ok())
        return status;
      if (record.error.empty() && record.type == "fail") record.error = word;
    }
    const bool is_answer =
        meaning == ColumnMeaning::kOutput && !SameWord(record.type, "invoke") && !value.is_nil();
    const RecordField field = meaning == ColumnMeaning::kValue || is_answer ? kValueField
                              : meaning == ColumnMeaning::kKey              ? kKeyField
                              : meaning == ColumnMeaning::kOp               ? kFunctionField
                              : meaning == ColumnMeaning::kError            ? kErrorField
                                                                            : kOtherField;
    if (field == kOtherField) continue;
    if (field == kKeyField && !value.is_nil()) key_parts[name] = NameOf(value);
    if (auto status = SetField(field, name, value, record, none); !status.ok()) return status;
  }
  record.others.clear();
  if (!key_parts.empty()) {
    record.has_key = true;
    record.key = JoinKey(key_parts);
  }
  if (const std::string* renamed = RenamedOperation(record.function, options))
    record.function = *renamed;
  return absl::OkStatus();
}

bool OutputColumn::Examine(const CallFields& fields, const ReadOptions& options) {
  using enum CallField;
  constexpr std::size_t kEnough = 2'000;
  const std::string input = CellText(fields[kInput]);
  const std::string output = CellText(fields[kOutput]);
  const auto function = FunctionIn(fields);
  const bool reads = Answers(function);
  appends_ = appends_ || function == Function::kAppend || function == Function::kTxn;
  if (!reads) {
    const Datum& value = OrNil(fields[kInput]);
    for (const std::string& word :
         {input, CellText(fields[kTo]),
          value.is_list() && !value.items.empty() ? NameOf(value.items.back()) : input}) {
      written_.insert(word);
      replies_.erase(word);
    }
  }
  // Only the whole file shows which words nobody writes.
  if (++examined_ > kEnough) return !replies_.empty();
  if (function == Function::kWrite && OrNil(fields[kOutput]).is_text() && IsUnknownWord(output) &&
      options.assumed.has_value() && !GivenOutcome(output, options).has_value())
    replies_.insert(output);
  has_inputs_ = has_inputs_ || fields[kInput] != nullptr;
  kinds_of_statuses_ |= KindsOfStatuses(fields);
  ok_is_written_ = ok_is_written_ || (!reads && SaysOk(input));
  says_ok_ = says_ok_ || SaysOk(output);
  reads_ok_ = reads_ok_ || (reads && SaysOk(output));
  const bool is_truth = Matches("true|false", output);
  says_other_ = says_other_ || is_truth || !OutcomeOf(output).has_value();
  // A read without an output shows that the column holds no status of every operation.
  says_other_ = says_other_ || (reads && output.empty() &&
                                (!IsNever(fields[kReturn]) || !IsNever(fields[kDuration])));
  return true;
}

bool OutputColumn::IsUnknownWord(const std::string& word) const {
  return !written_.contains(word) && !ParseDecimal(word).has_value() &&
         !OutcomeOf(word).has_value();
}

bool OutputColumn::HasValue(const CallFields& fields) const {
  const Datum& output = *fields[CallField::kOutput];
  const unsigned kinds = kinds_of_statuses_ | KindsOfStatuses(fields);
  return kinds != 0 &&
         (written_.contains(CellText(&output)) || (kinds & KindOf(output) & ~kWordText) != 0);
}

void OutputColumn::Apply(CallFields& fields) const {
  using enum CallField;
  fields.outputs = this;
  if (!is_status() || fields[kOutput] == nullptr) return;
  const Datum* const output = fields[kOutput];
  const bool reads = Answers(FunctionIn(fields));
  // The first operations may have had no read. A later one that returns a value keeps it.
  if (!reads_ok_ && !OutcomeOf(CellText(output)).has_value()) return;
  if (fields[kStatus] == nullptr || !(SaysOk(CellText(output)) || output->is_nil()))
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
  const auto function = FunctionOf(OrNil(fields[kFunction]), key != nullptr);
  if (!function.has_value()) {
    return Expected("an operation, such as read",
                    fields[kFunction] == nullptr ? "nothing" : ShowDatum(*fields[kFunction]));
  }
  invocation.type = "invoke";
  invocation.function = end.function = *function;
  if (fields[kClient] != nullptr) invocation.process = end.process = CellText(fields[kClient]);
  invocation.has_key = key != nullptr && !key->is_nil();
  if (invocation.has_key) invocation.key = NameOf(*key);
  if (auto status = SetArguments(fields, invocation); !status.ok()) return status;
  const auto has_returned = SetTimes(fields, options, invocation.time, end.time);
  if (!has_returned.ok()) return has_returned.status();

  const bool reads = Answers(ParseFunction(*function));
  if (reads) invocation.has_version = false;  // a read's version is part of its answer
  end.type = "ok";
  end.call = 1;  // RecordedCalls gives it its number
  const CallFields ending = WithStatusOfOutput(fields, options, reads);
  if (auto status = SetAnswer(ending, invocation, end, passed_over); !status.ok()) return status;
  const bool has_compared = end.type == "fail";
  end.type = "ok";
  auto status = SetOutcome(ending, options, invocation.has_version, end);
  for (const std::string& word : fields.details) ApplyDetail(word, options, end);
  if (has_compared && end.type == "ok") {
    end.type = "fail";
  } else if (end.type == "fail" && !end.has_error && ParseFunction(*function) == Function::kCas) {
    // `swapped` is also false, or omitted, if the request never arrived.
    if (has_compared && !end.error.empty() && end.error == CellText(fields[kError]))
      end.has_error = true;
    else if (!has_compared || fields[kSwapped] != nullptr)
      Count(kSilentFailures, passed_over);
  }
  // A read that has failed may have its error in the place of its answer.
  const Datum* const output = fields[kOutput];
  if (status.ok() && reads && end.type != "ok" && !end.has_error && output != nullptr &&
      output->is_word() && !output->text.empty() && !output->AsNumber().has_value() &&
      !IsOneOf(Words::kNothing, output->text) &&
      (fields.outputs == nullptr || !fields.outputs->HasValue(fields))) {
    end.error = output->text;
    end.value.Clear();
    status = ApplyReason(output->text, options, invocation.has_version, end);
  }
  const bool lacks_time = !*has_returned && status.ok() && end.type == "ok" &&
                          end.doubt == Doubt::kNone &&
                          (HasStatus(ending) || (reads && HasAnswer(end)));
  if (lacks_time) Count(kMissingTimes, passed_over);
  if (reads && (end.type != "ok" || !*has_returned)) Count(kUnansweredReads, passed_over);
  if (lacks_time && options.shortens_untimed) {
    end.time = invocation.time;
  } else if (!*has_returned) {
    // A failed operation did not happen, so it needs no return time.
    if (end.doubt != Doubt::kMayHaveHappened || reads) end.doubt = Doubt::kNone;
    if (status.ok() && end.type == "fail") return status;
    end.type.clear();
    return absl::OkStatus();
  }
  if (!status.ok()) return status;
  if (end.type == "ok" && ParseFunction(*function) != Function::kCas) {
    if (HasStatus(ending))
      call.status = RecordedCall::Status::kSaysOk;
    else if (!ShowsSuccess(end) && !options.outcomes.contains(""))
      call.status = RecordedCall::Status::kEmpty;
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
  const auto next = static_cast<std::uint32_t>(clients_.size());
  const std::uint32_t client = clients_.try_emplace(call.invocation.process, next).first->second;
  const auto key = static_cast<std::uint32_t>(std::hash<std::string>()(call.invocation.key));
  for (const Record* record : {&call.invocation, &call.end}) {
    const bool ends = record == &call.end;
    if (ends && record->type.empty()) continue;
    order_.push_back({record->time, static_cast<std::uint32_t>(records_.size()), record->call,
                      client, key, ends});
    records_.Add(*record);
  }
  return absl::OkStatus();
}

std::size_t RecordedCalls::RemoveIf(absl::FunctionRef<bool(const Record& invocation)> is_out) {
  const std::size_t before = count_;
  std::vector<TimedEvent> kept;
  Record record;
  bool out = false;
  for (const TimedEvent& timed : order_) {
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

absl::Status RecordedCalls::Give(const ReadOptions& options, RecordSink sink,
                                 PassedOver& passed_over) {
  for (const auto& [other, ok, empty] : statuses_) {
    if (ok > 0 && empty > 0) passed_over[std::string(kEmptyStatuses)] += empty;
  }
  SortByTime(order_, options, passed_over);
  Record record;
  for (const TimedEvent& timed : order_) {
    records_.Read(timed.record, record);
    if (auto status = sink(record); !status.ok()) return InLine(record.line, status);
  }
  return absl::OkStatus();
}

}  // namespace stampede
