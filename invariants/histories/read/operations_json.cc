// Reads JSON with one object per operation, one per line or in an array. An object is Porcupine's
// porcupine.Operation (with the inputs and outputs of its examples and of MIT's labs), has the
// fields of a table, or comes from client-N/operations.json of etcd's robustness reports.
#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "stampede/histories/datum.h"
#include "stampede/histories/read/call_rows.h"
#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/notation.h"
#include "stampede/histories/read/readers.h"
#include "stampede/histories/read/recorded_call.h"

namespace stampede {

namespace {

// The meaning of the field `name` inside Input or Output.
std::optional<CallField> InnerFieldOf(std::string_view name, bool output) {
  using enum CallField;
  if (!output) {
    if (SameWord(name, "type") || SameWord(name, "kind")) return kFunction;
    if (SameWord(name, "arg1")) return kFrom;
    if (SameWord(name, "arg2")) return kTo;
    const auto field = CallFieldOf(name);
    const bool known = field == kFunction || field == kKey || field == kInput || field == kFrom ||
                       field == kTo || field == kVersion;
    return known ? field : std::nullopt;
  }
  if (SameWord(name, "value")) return kOutput;
  if (SameWord(name, "ok")) return kCompared;
  if (SameWord(name, "exists")) return kExists;
  if (SameWord(name, "unknown")) return kUnknown;
  if (SameWord(name, "version")) return kSeenVersion;
  const auto field = CallFieldOf(name);
  return field == kOutput || field == kError || field == kStatus ? field : std::nullopt;
}

// Whether the datum is {"value": X} or {}, which wraps one value.
bool IsValueWrapper(const Datum& datum) {
  return datum.is_map() &&
         (datum.items.empty() || (datum.items.size() == 2 && datum.Find("value")));
}

// Whether the operation has its arguments in an object, rather than an object as its argument.
bool HasNestedInput(const Datum& operation) {
  for (std::size_t i = 0; i + 1 < operation.items.size(); i += 2) {
    const std::string& name = operation.items[i].text;
    const Datum& value = operation.items[i + 1];
    if (!value.is_map() || SameWord(name, "value")) continue;
    const auto field = CallFieldOf(name);
    if (SameWord(name, "input") ||
        (field == CallField::kInput && IsValueWrapper(value) && !value.items.empty()))
      return true;
  }
  return false;
}

// Decides whether the objects that answer operations wrap the answers, as {"Ok": 1} does. They
// cannot be values if all operations are on registers, and none writes an object.
class OutputObjects {
 public:
  void Examine(const CallFields& fields, bool names_key) {
    using enum CallField;
    using enum linearizability::Function;
    const auto function = ParseFunction(OrNil(fields[kFunction]).text);
    const Datum& output = OrNil(fields[kOutput]);
    const auto has_map = [&](CallField field) {
      const Datum& value = OrNil(fields[field]);
      return value.is_map() || std::ranges::any_of(value.items, &Datum::is_map);
    };
    (fields[kKey] == nullptr && !names_key ? lacks_key_ : has_key_) = true;
    writes_ = writes_ || function == kWrite;
    any_ = any_ || (output.is_map() && output.Find("error") == nullptr);
    may_be_values_ = may_be_values_ || (has_key_ && lacks_key_) || has_map(kInput) ||
                     has_map(kTo) ||
                     (function == kRead ? !output.is_map() && !output.is_nil()
                                        : function != kWrite && function != kCas &&
                                              function != kDelete && function != kAppend);
  }
  bool are_wrappers() const { return any_ && writes_ && !may_be_values_; }

 private:
  bool any_ = false;
  bool writes_ = false;
  bool has_key_ = false;
  bool lacks_key_ = false;
  bool may_be_values_ = false;
};

// Finds the fields of operations. The key of a nested object has a path: "output.result.value".
class FieldFinder {
 public:
  // `nested`: inputs and outputs that are objects hold fields, and are not values.
  // `wrapped`: outputs do so, whatever their name.
  FieldFinder(const ReadOptions& options, bool nested, bool wrapped)
      : options_(options), nested_(nested), wrapped_(wrapped) {}

  absl::Status Find(const Datum& operation, CallFields& fields, PassedOver& passed_over) const {
    static const Datum& nil = *new Datum();
    auto status = Walk(operation, "", std::nullopt, fields, passed_over);
    if (fields[CallField::kSwapped] == nullptr && NamesColumn(options_, ColumnMeaning::kSwapped))
      fields[CallField::kSwapped] = &nil;
    return status;
  }

 private:
  // `parent` is kInput or kOutput inside those.
  absl::Status Walk(const Datum& map, const std::string& prefix, std::optional<CallField> parent,
                    CallFields& fields, PassedOver& passed_over) const {
    for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
      const std::string& name = map.items[i].text;
      const Datum& value = map.items[i + 1];
      const std::string path = prefix + name;
      const bool is_named = MeaningOf(path, options_).has_value();
      std::optional<CallField> field;
      if (is_named || prefix.empty()) {
        field = CallFieldOf(path, options_);
      } else if (parent.has_value()) {
        field = UnlessReplaced(InnerFieldOf(name, parent == CallField::kOutput), options_);
        if (field == CallField::kCompared && wrapped_ && !value.is_bool() && !value.is_nil())
          field.reset();  // it may be the answer
        if (field == CallField::kKey && NamesColumn(options_, ColumnMeaning::kKey)) field.reset();
      }
      const bool is_io = field == CallField::kInput || field == CallField::kOutput;
      absl::Status status;
      if (field == CallField::kFunction && value.is_map() && value.items.size() == 2 &&
          value.items[1].is_map() && ParseFunction(value.items[0].text).has_value()) {
        fields.Set(*field, name, value.items[0]);  // {"Put": {"key": ...}}, as serde writes enums
        status = Walk(value.items[1], path + ".", CallField::kInput, fields, passed_over);
      } else if (value.is_map() && HoldsFields(path, name, value, is_named, field)) {
        status = Walk(value, path + ".", is_io ? field : std::nullopt, fields, passed_over);
      } else if (!field.has_value()) {
        Count("key " + path.substr(0, 64), passed_over);
      } else if (fields[*field] == nullptr ||
                 (field == CallField::kKey && NamesColumn(options_, ColumnMeaning::kKey))) {
        fields.Set(*field, name, value);
      } else if (field != CallField::kClient) {
        status = absl::InvalidArgumentError("'" + path.substr(0, 64) +
                                            "' has the same meaning as an earlier key");
      }
      if (!status.ok()) return status;
    }
    return absl::OkStatus();
  }

  bool HoldsFields(const std::string& path, const std::string& name, const Datum& map,
                   bool is_named, std::optional<CallField> field) const {
    constexpr std::size_t kMaxItems = 32;  // a larger map is data
    for (const auto& named : options_.columns) {
      if (SameWord(std::string_view(named.first).substr(0, path.size() + 1), path + "."))
        return true;
    }
    if (nested_ && (SameWord(path, "input") || SameWord(path, "output"))) return true;
    if (wrapped_ && field == CallField::kOutput) return true;
    if (!field.has_value()) return !is_named && map.items.size() <= kMaxItems && path.size() < 64;
    return nested_ && (field == CallField::kInput || field == CallField::kOutput) &&
           !SameWord(name, "value") && IsValueWrapper(map);
  }

  const ReadOptions& options_;
  const bool nested_;
  const bool wrapped_;
};

void SampleObject(const Datum& map, const std::string& prefix, CellVisitor visit) {
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    const std::string path = prefix + map.items[i].text;
    if (map.items[i + 1].is_map() && path.size() < 64) {
      SampleObject(map.items[i + 1], path + ".", visit);
    } else {
      visit(path, CellText(&map.items[i + 1]));
    }
  }
}

const Datum& At(const Datum* map, std::string_view key) {
  return OrNil(map == nullptr ? nullptr : map->Find(key));
}

// Extracts an etcd value. For a long value the report has only a hash, which becomes "#HASH".
Datum ValueOf(const Datum& value) {
  const Datum& text = At(&value, "value");
  const Datum& hash = At(&value, "hash");
  Datum found;
  if (value.is_text()) found = value;
  if (text.is_text()) found = text;
  if (text.is_map()) return ValueOf(text);
  if (hash.is_number() && hash.number != 0) {
    found = Datum::Text("#" + std::to_string(hash.number));
  }
  return found;
}

// The value in the response to a range request for one key.
Datum RangeAnswer(const Datum& response) {
  const Datum& pairs = At(&response, "kvs");
  return pairs.is_list() && !pairs.items.empty() ? ValueOf(pairs.items[0]) : Datum();
}

// Converts the operations of etcd's robustness tests (client-N/operations.json) to those of a
// key-value store without revisions.
//
// A get, put or delete of one key maps directly. A conditional transaction becomes the branch that
// was taken; its condition is not checked. Keys with a lease are skipped, because they can expire
// at any time. Reads of several keys are skipped, because the order of revisions is unknown here.
class EtcdOperations {
 public:
  static bool IsOne(const Datum& operation);

  // Converts `operation` and adds the result to `calls`.
  absl::Status Add(const Datum& operation, std::uint32_t line, RecordedCalls& calls,
                   PassedOver& passed_over);

  // Removes the operations on keys that had a lease from `calls`.
  void LeaveOutLeased(RecordedCalls& calls, PassedOver& passed_over) const;

 private:
  absl::Status AddStep(const Datum& step, const Datum* result, const RecordedCall& model,
                       RecordedCalls& calls, PassedOver& passed_over);

  std::set<std::string, std::less<>> leased_;
};

bool EtcdOperations::IsOne(const Datum& operation) {
  const Datum& input = At(&operation, "input");
  constexpr std::array<std::string_view, 6> kRequests = {"range",       "txn",        "leasegrant",
                                                         "leaserevoke", "defragment", "compact"};
  return At(&input, "type").is_text() &&
         std::any_of(kRequests.begin(), kRequests.end(),
                     [&](std::string_view name) { return input.Find(name) != nullptr; });
}

absl::Status EtcdOperations::AddStep(const Datum& step, const Datum* result,
                                     const RecordedCall& model, RecordedCalls& calls,
                                     PassedOver& passed_over) {
  const std::string& type = At(&step, "type").text;
  RecordedCall call = model;
  Record& invocation = call.invocation;
  const Datum& range = At(&step, "range");
  const Datum& put = At(&step, "put");
  invocation.has_value = true;
  if (type.starts_with("range")) {
    if (!At(&range, "end").text.empty()) {
      Count(kRangeReads, passed_over);
      return absl::OkStatus();
    }
    invocation.function = "get";
    invocation.key = At(&range, "start").text;
    if (result != nullptr) call.end.value = RangeAnswer(*result);
    call.end.has_value = true;
  } else if (type.starts_with("put")) {
    invocation.function = "put";
    invocation.key = At(&put, "key").text;
    invocation.value = ValueOf(At(&put, "value"));
    if (At(&put, "leaseid").number != 0) leased_.insert(invocation.key);
  } else {
    invocation.function = "delete";
    invocation.key = At(&At(&step, "delete"), "key").text;
  }
  invocation.has_key = true;
  call.end.function = invocation.function;
  return calls.Add(call);
}

absl::Status EtcdOperations::Add(const Datum& operation, std::uint32_t line, RecordedCalls& calls,
                                 PassedOver& passed_over) {
  const Datum& input = At(&operation, "input");
  const Datum& output = At(&operation, "output");
  const Datum& called = At(&operation, "call");
  const Datum& returned = At(&operation, "return");
  const std::string type = LowerCase(At(&input, "type").text);
  if (!called.is_number()) return Expected("a number as Call", ShowDatum(called));
  RecordedCall model;
  model.invocation.line = model.end.line = line;
  model.invocation.type = "invoke";
  model.invocation.process = model.end.process = NameOf(At(&operation, "clientid"));
  model.invocation.time.whole = called.number;
  const bool failed =
      !At(&output, "error").text.empty() || !At(&output, "clienterror").text.empty();
  const bool persisted = At(&output, "persisted").truth;
  const bool answered = returned.is_number() && output.is_map() && !failed && !persisted;
  model.end.time.whole = returned.number;
  if (answered && model.end.time < model.invocation.time) {
    return absl::InvalidArgumentError("the operation returns before its call");
  }
  if (answered) model.end.type = "ok";
  if (type == "range") {
    const Datum& range = At(&input, "range");
    if (At(&range, "revision").number != 0 || At(&output, "revision").number < 0) {
      Count(kOldReads, passed_over);
      return absl::OkStatus();
    }
    Datum step;
    step.kind = Datum::Kind::kMap;
    step.items = {Datum::Text("type"), Datum::Text("range"), Datum::Text("range"), range};
    return AddStep(step, &At(&output, "range"), model, calls, passed_over);
  }
  if (type != "txn") {
    ++passed_over["operations that touch no key"];
    return absl::OkStatus();
  }
  const Datum& txn = At(&input, "txn");
  if (!At(&txn, "conditions").items.empty()) {
    Count("conditions of transactions, of which the branch that was taken is checked", passed_over);
  }
  const Datum& response = At(&output, "txn");
  const bool failure = At(&response, "failure").truth;
  // Where there is no answer, each write of either branch may have happened.
  std::vector<std::pair<const Datum*, const Datum*>> steps;  // with their results
  const auto take = [&](const char* branch, bool known) {
    const Datum& list = At(&txn, branch);
    const Datum& results = At(&response, "results");
    for (std::size_t i = 0; i < list.items.size(); ++i) {
      const bool has = known && i < results.items.size();
      steps.emplace_back(&list.items[i], has ? &results.items[i] : nullptr);
    }
  };
  if (!answered || !failure) take("operationsonsuccess", answered);
  if (!answered || failure) take("operationsonfailure", answered);
  for (const auto& [step, result] : steps) {
    // A read without a result reveals nothing.
    if (answered && result == nullptr && At(step, "type").text.starts_with("range")) continue;
    auto status = AddStep(*step, result, model, calls, passed_over);
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

void EtcdOperations::LeaveOutLeased(RecordedCalls& calls, PassedOver& passed_over) const {
  if (leased_.empty()) return;
  const std::size_t removed = calls.RemoveIf([&](const Record& invocation) {
    const bool is_leased = leased_.contains(invocation.key);
    if (is_leased && IsAnswered(invocation.function)) Count(kUnansweredReads, passed_over);
    return is_leased;
  });
  if (removed > 0) passed_over["operations on keys with a lease"] += removed;
}

// Calls `visit` with each object of the text, and its line.
absl::Status ForEachObject(std::string_view text,
                           absl::FunctionRef<absl::Status(const Datum&, std::uint32_t)> visit) {
  TextScanner scanner(text);
  Datum datum;
  SkipJsonBlanks(scanner);
  const bool in_array = scanner.peek() == '[';
  bool closed = !in_array;
  if (in_array) scanner.Skip();
  while (true) {
    SkipJsonBlanks(scanner);
    if (scanner.done()) break;
    if (in_array && (scanner.peek() == ',' || scanner.peek() == ']' ||
                     (closed && scanner.peek() == '['))) {  // merged files have an array each
      closed = scanner.peek() == ']' || (closed && scanner.peek() == ',');
      scanner.Skip();
      continue;
    }
    const std::uint32_t line = scanner.line();
    scanner.BeginRecord();
    if (auto status = ReadJson(scanner, datum); !status.ok()) {
      return InLine(line, scanner.is_cut() ? RecordTooLong() : status);
    }
    scanner.EndRecord();
    if (!datum.is_map()) return InLine(line, Expected("an object", ShowDatum(datum)));
    if (auto status = visit(datum, line); !status.ok()) return InLine(line, status);
  }
  return closed ? absl::OkStatus() : InLine(scanner.line(), Expected("']'", "the end of the file"));
}

}  // namespace

bool IsWholeOperation(const Datum& first, const ReadOptions& options) {
  if (first.Find("input") != nullptr && first.Find("call") != nullptr) return true;
  for (const auto meaning :
       {ColumnMeaning::kEvent, ColumnMeaning::kCall, ColumnMeaning::kDuration}) {
    if (NamesColumn(options, meaning) &&
        (first.Find("process") == nullptr || first.Find("f") == nullptr ||
         first.Find("type") == nullptr))
      return true;
  }
  bool called = false;
  bool returned = false;
  bool named = false;
  for (std::size_t i = 0; i + 1 < first.items.size(); i += 2) {
    const auto field = CallFieldOf(first.items[i].text, options);
    called = called || field == CallField::kCall;
    returned = returned || field == CallField::kReturn;
    named = named || field == CallField::kFunction;
  }
  // Without one of the three, ReadOperations says which is missing.
  const bool is_event = first.Find("process") != nullptr && first.Find("type") != nullptr;
  return int{called} + int{returned} + int{named} >= (is_event ? 3 : 2) && called;
}

void SampleJson(std::string_view text, CellVisitor visit) {
  int rows = 0;
  ForEachObject(text, [&](const Datum& datum, std::uint32_t) {
    SampleObject(datum, "", visit);
    return ++rows < kSampledRows ? absl::OkStatus() : absl::CancelledError();
  }).IgnoreError();
}

absl::Status ReadOperations(std::string_view text, const ReadOptions& options, RecordSink sink,
                            PassedOver& passed_over) {
  // An operation that is named by a path stands in an object, so its answer does too.
  bool nested = std::ranges::any_of(options.columns, [](const auto& named) {
    return named.second == ColumnMeaning::kOp && named.first.find('.') != std::string::npos;
  });
  bool is_etcd = false;
  int sampled = 0;
  ForEachObject(text, [&](const Datum& datum, std::uint32_t) {
    is_etcd = EtcdOperations::IsOne(datum);
    nested = nested || HasNestedInput(datum);
    return nested || ++sampled == kSampledRows ? absl::CancelledError() : absl::OkStatus();
  }).IgnoreError();  // the next pass reports it
  OutputObjects outputs;
  bool has_returns = false;
  sampled = 0;
  ForEachObject(text, [&](const Datum& datum, std::uint32_t) {
    using enum CallField;
    CallFields fields;
    auto status = FieldFinder(options, nested, false).Find(datum, fields, passed_over);
    outputs.Examine(fields, NamesColumn(options, ColumnMeaning::kKey));
    has_returns = has_returns || !status.ok() || fields[kReturn] != nullptr ||
                  fields[kDuration] != nullptr || fields[kEvent] != nullptr;
    return ++sampled < kSampledRows || !has_returns || outputs.are_wrappers()
               ? status
               : absl::CancelledError();
  }).IgnoreError();
  const std::vector<std::string> skipped = SkippedColumns(passed_over, options);
  passed_over.clear();
  const FieldFinder finder(options, nested, outputs.are_wrappers() && options.own == nullptr);
  RecordedCalls calls;
  EtcdOperations etcd;
  const auto rows = [&](RowVisitor visit) {
    passed_over.clear();
    return ForEachObject(text, [&](const Datum& datum, std::uint32_t line) {
      CallFields fields;
      if (auto found = finder.Find(datum, fields, passed_over); !found.ok()) return found;
      if (fields[CallField::kFunction] == nullptr && fields[CallField::kEvent] == nullptr)
        return NoColumnFor("the operation", ColumnMeaning::kOp,
                           SkippedColumns(passed_over, options));
      if (!has_returns && !skipped.empty())
        return NoColumnFor("the time of the return", ColumnMeaning::kReturn, skipped);
      return visit(fields, line);
    });
  };
  const auto add_etcd = [&](const Datum& datum, std::uint32_t line) {
    return etcd.Add(datum, line, calls, passed_over);
  };
  auto status = is_etcd ? ForEachObject(text, add_etcd)
                        : ReadCallRows(rows, options, passed_over,
                                       [&](RecordedCall& call) { return calls.Add(call); });
  if (!status.ok()) return status;
  etcd.LeaveOutLeased(calls, passed_over);
  return calls.Give(options, sink, passed_over);
}

}  // namespace stampede
