#include "stampede/histories/models/own_calls.h"

#include <utility>

namespace stampede::linearizability {
namespace {

std::string JsonOf(const Datum* value) {
  return value == nullptr ? "" : DatumToJson(*value);
}

}  // namespace

ValueId OwnCalls::Add(Text text, std::vector<Text>& texts) {
  bytes_ += sizeof(Text) + text.function.size() + text.value.size();
  texts.push_back(std::move(text));
  return static_cast<ValueId>(texts.size() - 1);
}

std::optional<ValueId> OwnCalls::Operation(std::string_view name, const Datum* value) {
  std::pair<std::string, std::string> text(name, JsonOf(value));
  const auto known = operation_numbers_.find(text);
  if (known != operation_numbers_.end()) return known->second;
  if (!Take(name, OrNil(value))) return std::nullopt;
  const ValueId number = Add({text.first, text.second}, operations_);
  operation_numbers_.emplace(std::move(text), number);
  return number;
}

std::optional<ValueId> OwnCalls::Answer(ValueId operation, const Datum* value, bool failed) {
  std::tuple<ValueId, std::string, bool> text(operation, JsonOf(value), failed);
  const auto known = answer_numbers_.find(text);
  if (known != answer_numbers_.end()) return known->second;
  if (!TakeAnswer(operation, OrNil(value), failed)) return std::nullopt;
  const ValueId number = Add({operations_[operation].function, std::get<1>(text)}, answers_);
  answer_numbers_.emplace(std::move(text), number);
  return number;
}

}  // namespace stampede::linearizability
