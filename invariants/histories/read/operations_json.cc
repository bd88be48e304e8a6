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

absl::Status SetField(std::optional<CallField> field, const std::string& name, const Datum& value,
                      CallFields& fields, PassedOver& passed_over) {
  if (!field.has_value()) {
    Count("key " + name.substr(0, 64), passed_over);
    return absl::OkStatus();
  }
  if (fields[*field] != nullptr && field == CallField::kClient) return absl::OkStatus();
  if (fields[*field] != nullptr) {
    return absl::InvalidArgumentError("'" + name.substr(0, 64) +
                                      "' has the same meaning as an earlier key");
  }
  fields[*field] = &value;
  return absl::OkStatus();
}

absl::Status FieldsOf(const Datum& operation, const ReadOptions& options, CallFields& fields,
                      PassedOver& passed_over) {
  const Datum* const input = operation.Find("input");
  const bool nested = input != nullptr && input->is_map();
  for (std::size_t i = 0; i + 1 < operation.items.size(); i += 2) {
    const std::string& name = operation.items[i].text;
    const Datum& value = operation.items[i + 1];
    const bool output = SameWord(name, "output");
    if (!nested || !value.is_map() || (&value != input && !output)) {
      auto status = SetField(CallFieldOf(name, options), name, value, fields, passed_over);
      if (!status.ok()) return status;
      continue;
    }
    for (std::size_t j = 0; j + 1 < value.items.size(); j += 2) {
      const std::string& inner = value.items[j].text;
      const std::string whole = name + "." + inner;
      const bool is_named = !options.columns.empty() && MeaningOf(whole, options).has_value();
      auto status = SetField(is_named ? CallFieldOf(whole, options) : InnerFieldOf(inner, output),
                             whole, value.items[j + 1], fields, passed_over);
      if (!status.ok()) return status;
    }
  }
  return absl::OkStatus();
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
      ++passed_over["reads of several keys"];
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
      ++passed_over["reads of an older revision"];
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
  const std::size_t removed =
      calls.RemoveIf([&](const Record& invocation) { return leased_.contains(invocation.key); });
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
    if (in_array && (scanner.peek() == ',' || scanner.peek() == ']')) {
      closed = closed || scanner.peek() == ']';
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

absl::Status ReadOperations(std::string_view text, const ReadOptions& options, RecordSink sink,
                            PassedOver& passed_over) {
  OutputColumn outputs;
  ForEachObject(text, [&](const Datum& datum, std::uint32_t) {
    CallFields fields;
    PassedOver ignored;
    const bool more = !EtcdOperations::IsOne(datum) &&
                      FieldsOf(datum, options, fields, ignored).ok() && outputs.Examine(fields);
    return more ? absl::OkStatus() : absl::CancelledError();
  }).IgnoreError();  // the next pass reports it
  RecordedCalls calls;
  EtcdOperations etcd;
  auto status = ForEachObject(text, [&](const Datum& datum, std::uint32_t line) {
    if (EtcdOperations::IsOne(datum)) return etcd.Add(datum, line, calls, passed_over);
    RecordedCall call;
    CallFields fields;
    call.invocation.line = call.end.line = line;
    if (auto read = FieldsOf(datum, options, fields, passed_over); !read.ok()) return read;
    if (fields[CallField::kFunction] == nullptr)
      return NoColumnFor("the operation", ColumnMeaning::kOp, SkippedColumns(passed_over, options));
    outputs.Apply(fields);
    auto read = ReadCall(fields, options, call, passed_over);
    return read.ok() ? calls.Add(call) : read;
  });
  if (!status.ok()) return status;
  etcd.LeaveOutLeased(calls, passed_over);
  return calls.Give(sink, passed_over);
}

}  // namespace stampede
