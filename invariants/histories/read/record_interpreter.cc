#include "stampede/histories/read/record_interpreter.h"

#include <optional>
#include <string>

#include "stampede/histories/read/transactions.h"

namespace stampede {

namespace {

enum class RecordType : std::uint8_t { kInvoke, kOk, kFail, kInfo };

std::optional<RecordType> RecordTypeOf(std::string_view type) {
  if (SameWord(type, "invoke")) return RecordType::kInvoke;
  if (SameWord(type, "ok")) return RecordType::kOk;
  if (SameWord(type, "fail")) return RecordType::kFail;
  if (SameWord(type, "info")) return RecordType::kInfo;
  return std::nullopt;
}

std::string InQuotes(std::string_view key) {
  return "'" + std::string(key.substr(0, 60)) + "'";
}

// Splits [KEY VALUE], [KEY FROM TO] or {key: KEY, value: VALUE}. Returns the key.
std::string SplitTuple(const Datum& tuple, Datum& value) {
  if (tuple.is_map()) {
    value = *tuple.Find("value");
    return NameOf(*tuple.Find("key"));
  }
  if (tuple.items.size() == 2) {
    value = tuple.items[1];
  } else {
    value.Clear();
    value.kind = Datum::Kind::kList;
    value.items.assign(tuple.items.begin() + 1, tuple.items.end());
  }
  return NameOf(tuple.items[0]);
}

}  // namespace

bool RecordInterpreter::TellsValue(const Datum* value) {
  return value != nullptr && !value->is_list() && !value->is_nil() && !value->is_bool() &&
         value->kind != Datum::Kind::kKeyword;
}

bool RecordInterpreter::FailureTells(const Part& part) const {
  switch (failed_cas_) {
    case FailedCas::kCompared: return true;
    case FailedCas::kUnknown: return false;
    case FailedCas::kByLine: break;
  }
  if (part.record.has_error) return SaysCompared(part.record.error);
  return dialect_.silent_fail_is_compared || TellsValue(part.value);
}

absl::Status RecordInterpreter::Abandon(const Part& part, const Open&) {
  builder_.Abandon(part.thread);
  return absl::OkStatus();
}

absl::Status RecordInterpreter::Begin(const Record& record, std::string_view thread,
                                      PassedOver& passed_over) {
  const Datum* value = record.has_value ? &record.value : nullptr;
  const bool may_be = !record.has_key && value != nullptr && dialect_.values_name_keys;
  if (may_be && IsTuple(*value)) {
    some_tuple_ = true;
    const std::string key = SplitTuple(*value, split_);
    return Invoke({record, thread, key, &split_, true, passed_over});
  }
  if (may_be && MustBeTuple()) return Expected("[KEY, VALUE]", ShowDatum(*value), "/value: ");
  some_plain_ = some_plain_ || !record.has_key;
  return Invoke({record, thread, record.has_key ? std::string_view(record.key) : "", value, false,
                 passed_over});
}

absl::Status RecordInterpreter::End(const Record& record, std::string_view thread,
                                    PassedOver& passed_over) {
  const Datum* value = record.has_value ? &record.value : nullptr;
  Open open;
  if (auto status = FindOpen({record, thread, "", value, false, passed_over}, open); !status.ok()) {
    return status;
  }
  const std::string_view invoked = builder_.key_of(open);
  std::string key(record.has_key ? std::string_view(record.key) : invoked);
  // A failure's value may be a message instead of [KEY, VALUE].
  if (open.tuple && value != nullptr && IsTuple(*value)) {
    key = SplitTuple(*value, split_);
    value = &split_;
  }
  if (key != invoked) {
    return absl::InvalidArgumentError("the answer names the key " + InQuotes(key) +
                                      ", but the invocation in line " + std::to_string(open.line) +
                                      " named " + InQuotes(invoked));
  }
  const Part part{record, thread, key, value, open.tuple, passed_over};
  switch (*RecordTypeOf(record.type)) {
    case RecordType::kInfo: return Abandon(part, open);
    case RecordType::kFail: return Fail(part, open);
    default: break;
  }
  if (record.has_error) Count("errors of operations that were answered", passed_over);
  return Answer(part, open);
}

absl::Status RecordInterpreter::Add(const Record& record, PassedOver& passed_over) {
  if (record.nemesis) {
    Count("lines of the nemesis", passed_over);
    return absl::OkStatus();
  }
  const auto type = RecordTypeOf(record.type);
  if (!type.has_value()) return Expected("invoke, ok, fail or info", record.type, "/type: ");
  builder_.AtLine(record.line);
  if (TakesSteps(record.function)) {
    if (const auto plain = WithoutSteps(record)) return Add(*plain, passed_over);
  }
  std::string_view thread = record.process;
  if (record.call != 0) thread = thread_ = "#" + std::to_string(record.call);
  const bool invokes = type == RecordType::kInvoke;
  // An answer need not say which operation it ends.
  const Event* const ended =
      invokes || !record.function.empty() ? nullptr : builder_.OpenOf(thread);
  if (record.function.empty() && ended == nullptr) {
    return Expected(invokes ? "\"f\", the operation" : "\"f\", or an operation to end", "nothing");
  }
  auto status = Choose(ended == nullptr ? record.function : FunctionOf(*ended));
  if (!status.ok()) return status;
  const auto several = TakeSeveral(record, thread);
  if (!several.ok()) return several.status();
  if (*several) return absl::OkStatus();
  return invokes ? Begin(record, thread, passed_over) : End(record, thread, passed_over);
}

}  // namespace stampede
