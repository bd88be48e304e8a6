#include "stampede/harness/operation.h"

#include <algorithm>
#include <cstdlib>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/show.h"
#include "stampede/histories/read/notation.h"

namespace stampede::harness {
namespace {

// Adds nothing for an absent field, so that a new field changes no fingerprint in a stored trace.
template <class... Fields>
void AddPresent(Hasher& hasher, const Fields&... fields) {
  std::uint64_t place = 0;
  const auto add = [&](const auto& field) {
    ++place;
    if (!field.has_value()) return;
    hasher.Add(place);
    AddFingerprint(hasher, *field);
  };
  (add(fields), ...);
}

Operation WithoutDraw(Operation operation) {
  operation.value = operation.token = std::nullopt;
  return operation;
}

std::optional<Datum> ParseJsonDatum(std::string_view json) {
  TextScanner scanner(json);
  Datum datum;
  if (!ReadJson(scanner, datum).ok()) return std::nullopt;
  return datum;
}

void WriteDatum(const Datum& datum, internal::ValueWriter& out) {
  if (out.Skips()) return;
  switch (datum.kind) {
    case Datum::Kind::kNil: return out.Null();
    case Datum::Kind::kBool: return out.Bool(datum.truth);
    case Datum::Kind::kNumber: return out.Signed(datum.number);
    case Datum::Kind::kOther: return out.Double(std::strtod(datum.text.c_str(), nullptr));
    case Datum::Kind::kKeyword:
    case Datum::Kind::kText: return out.String(datum.text);
    case Datum::Kind::kList:
      out.BeginList();
      for (const Datum& item : datum.items) WriteDatum(item, out);
      return out.End();
    case Datum::Kind::kMap:
      out.BeginObject();
      for (std::size_t i = 0; i + 1 < datum.items.size(); i += 2) {
        out.Key(datum.items[i].text);
        WriteDatum(datum.items[i + 1], out);
      }
      return out.End();
  }
}

// No drawn operation writes this number, and no sum, offset or token is likely to be it.
void SpoilNumber(std::int64_t& number) {
  number = number == -1 ? -2 : -1;
}

// Changes one part, and keeps its type.
void SpoilDatum(Datum& datum) {
  if (datum.is_bool()) {
    datum.truth = !datum.truth;
  } else if (datum.is_text()) {
    datum.text = datum.text == "?" ? "!" : "?";
  } else if (!datum.items.empty()) {
    SpoilDatum(datum.items.back());
  } else if (datum.is_list()) {
    datum.items.push_back(Datum::Number(-1));
  } else {
    datum.kind = Datum::Kind::kNumber;
    SpoilNumber(datum.number);
  }
}

std::string ShowSteps(const Txn& txn, bool is_answer) {
  std::string text;
  for (const TxnStep& step : txn) {
    const bool finds_nothing = is_answer && !step.value.has_value() && step.list.empty();
    absl::StrAppend(&text, text.empty() ? "" : ", ", step.ToString(), finds_nothing ? " null" : "");
  }
  return text;
}

}  // namespace

std::string TxnStep::ToString() const {
  const std::string text = std::string(EnumName(type)) + " " + key;
  if (value.has_value()) return text + " " + Show(*value);
  return list.empty() ? text : text + " " + Show(list);
}

void TxnStep::WriteData(internal::ValueWriter& out) const {
  list.empty() ? internal::WriteValue(out, std::tuple(type, key, value))
               : internal::WriteValue(out, std::tuple(type, key, list));
}

std::optional<std::int64_t> Operation::Written() const {
  if (KeepsItsDraw()) return std::nullopt;
  for (const auto& number : {value, to, element, message, msg}) {
    if (number.has_value()) return number;
  }
  return std::nullopt;
}

bool Operation::ReadsOnly() const {
  using enum OperationType;
  if (txn.has_value()) return std::ranges::all_of(*txn, &TxnStep::reads);
  return type == kRead || type == kPoll || type == kListCommittedOffsets || name == "read";
}

std::string Operation::ToString() const {
  if (KeepsItsDraw()) return WithoutDraw(*this).ToString();
  std::string text = name.value_or(std::string(EnumName(type)));
  if (key.has_value()) text += " " + *key;
  for (const auto& number : {value, from, to, delta, element, message, msg, token}) {
    if (number.has_value()) text += " " + std::to_string(*number);
  }
  for (const auto& [log, offset] : offsets.value_or(Offsets()))
    absl::StrAppend(&text, " ", log, " ", offset);
  for (const std::string& log : keys.value_or(std::vector<std::string>())) text += " " + log;
  if (json.has_value()) text += " " + *json;
  if (txn.has_value()) text += " " + ShowSteps(*txn, /*is_answer=*/false);
  return text;
}

void Operation::WriteData(internal::ValueWriter& out) const {
  const std::string_view* field_name = internal::kFieldNames<Operation>.data();
  const auto write = [&]<class T>(const T& field) {
    const std::string_view named = *field_name++;
    if constexpr (kIsOptional<T>) {
      if (!field.has_value()) return;
    }
    out.Key(named);
    internal::WriteValue(out, field);
  };
  out.BeginObject();
  CallWithFields([&](const auto&... field) { (write(field), ...); });
  out.End();
}

void Operation::AddTo(Hasher& hasher) const {
  if (KeepsItsDraw()) return WithoutDraw(*this).AddTo(hasher);
  AddFingerprint(hasher, type);
  AddFingerprint(hasher, key);
  for (const auto& number : {value, from, to, delta, element}) AddFingerprint(hasher, number);
  AddPresent(hasher, message, msg, token, offsets, keys, name, json, txn);
}

std::string Result::ToString() const {
  if (outcome != Outcome::kOk) return std::string(EnumName(outcome));
  if (value.has_value()) return Show(*value);
  if (elements.has_value()) return Show(*elements);
  if (msgs.has_value()) return Show(*msgs);
  if (txn.has_value()) return ShowSteps(*txn, /*is_answer=*/true);
  return offsets.has_value() ? Show(*offsets) : json.value_or("ok");
}

void Result::WriteData(internal::ValueWriter& out) const {
  if (outcome != Outcome::kOk) return out.String(EnumName(outcome));
  if (value.has_value()) return out.Signed(*value);
  if (elements.has_value()) return internal::WriteValue(out, *elements);
  if (msgs.has_value()) return internal::WriteValue(out, *msgs);
  if (offsets.has_value()) return internal::WriteValue(out, *offsets);
  if (txn.has_value()) return internal::WriteValue(out, *txn);
  if (!json.has_value()) return out.String(EnumName(outcome));
  const auto parsed = ParseJsonDatum(*json);
  parsed.has_value() ? WriteDatum(*parsed, out) : out.String(*json);
}

void Result::AddTo(Hasher& hasher) const {
  AddFingerprint(hasher, outcome);
  AddFingerprint(hasher, value);
  AddFingerprint(hasher, elements);
  AddPresent(hasher, msgs, offsets, json, txn);
}

void Spoil(Result& result) {
  if (result.value.has_value()) SpoilNumber(*result.value);
  if (result.elements.has_value()) {
    if (result.elements->empty()) result.elements->emplace_back();
    SpoilNumber(result.elements->front());
  }
  if (result.msgs.has_value()) {
    for (auto& [key, log] : *result.msgs) {
      if (!log.empty()) SpoilNumber(log.back().second);
    }
  }
  if (result.offsets.has_value()) {
    for (auto& [key, offset] : *result.offsets) SpoilNumber(offset);
  }
  if (result.txn.has_value()) {
    for (TxnStep& step : *result.txn) {
      if (step.reads() && step.value.has_value()) SpoilNumber(*step.value);
      if (!step.list.empty()) SpoilNumber(step.list.back());
    }
  }
  if (result.json.has_value()) {
    Datum datum = ParseJsonDatum(*result.json).value_or(Datum());
    SpoilDatum(datum);
    result.json = DatumToJson(datum);
  }
}

}  // namespace stampede::harness
