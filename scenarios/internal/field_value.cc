#include "stampede/scenarios/internal/field_value.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "stampede/core/text/number_text.h"

namespace stampede::internal {
namespace {

using ValueKind = FieldValue::Kind;

constexpr ExactNumber kExactInJson = 0x1p53L;
constexpr std::size_t kMostShownOfValue = 200;

bool IsNumeric(const FieldValue& value) {
  return value.kind == ValueKind::kWhole || value.kind == ValueKind::kReal;
}
bool IsTextual(const FieldValue& value) {
  return ValueKind::kString <= value.kind && value.kind <= ValueKind::kName;
}
bool IsKeyed(const FieldValue& value) {
  return value.kind >= ValueKind::kMap;
}

std::string ShowKind(const FieldValue& value) {
  return value.kind == ValueKind::kBool   ? "true or false"
         : value.kind == ValueKind::kList ? "a list"
         : value.kind == ValueKind::kNode ? "a node"
         : IsKeyed(value)                 ? "an object"
         : IsNumeric(value)               ? "a number"
                                          : "a string";
}

template <class T>
int OrderOf(const T& a, const T& b) {
  return int{b < a} - int{a < b};
}

// A NaN equals itself, and comes after all numbers.
int OrderOfNumbers(ExactNumber a, ExactNumber b) {
  return std::isnan(a) || std::isnan(b) ? OrderOf(std::isnan(a), std::isnan(b)) : OrderOf(a, b);
}

std::string AsText(const Json& json) {
  return json.is_string() ? json.get<std::string>() : JsonLine(json);
}

std::string DigitsOf(ExactNumber whole) {
  return whole < 0 ? std::to_string(static_cast<std::int64_t>(whole))
                   : std::to_string(static_cast<std::uint64_t>(whole));
}

// REQUIRES: it has no parts.
Json JsonOfLeaf(const FieldValue& leaf) {
  switch (leaf.kind) {
    case ValueKind::kNull: return nullptr;
    case ValueKind::kBool: return leaf.number != 0;
    case ValueKind::kWhole:
      return leaf.number < 0 ? Json(static_cast<std::int64_t>(leaf.number))
                             : Json(static_cast<std::uint64_t>(leaf.number));
    case ValueKind::kReal: return ToJson(static_cast<double>(leaf.number));
    default: return leaf.text;
  }
}

void AppendValue(const FieldValue& value, std::string& text) {
  if (value.kind < ValueKind::kList) return void(text += JsonLine(JsonOfLeaf(value)));
  text += IsKeyed(value) ? '{' : '[';
  for (const FieldValue& part : value.parts) {
    if (text.size() > kMostShownOfValue) return;
    if (&part != value.parts.data()) text += ',';
    if (IsKeyed(value)) text += JsonLine(Json(part.key)) + ":";
    AppendValue(part, text);
  }
  text += IsKeyed(value) ? '}' : ']';
}

absl::Status NeverHas(const std::string& what, const std::string& value) {
  return absl::InvalidArgumentError("it is " + what + ", and cannot be compared with " +
                                    value.substr(0, 64));
}

absl::Status HasNoOrder() {
  return absl::InvalidArgumentError(
      "it is not a number: compare it with == or !=, or name a part of it");
}

absl::Status ContainsNothing() {
  return absl::InvalidArgumentError(
      "it is not a list, map or string, so it cannot contain anything");
}

// The part with this key, or null. Returns an error if the type has no such key.
absl::StatusOr<const FieldValue*> FindPart(const FieldValue& whole, const std::string& key) {
  const auto part = std::ranges::find(whole.parts, key, &FieldValue::key);
  if (part != whole.parts.end()) return &*part;
  const std::string why = WhyNoSuchKey(whole, key);
  if (why.empty()) return static_cast<const FieldValue*>(nullptr);
  return absl::InvalidArgumentError("it has no '" + key.substr(0, 64) + "'" + why);
}

// --- A field and JSON ----------------------------------------------------------------------------

// Numbers that JSON cannot hold stand in quotes. Nothing if `json` is no number.
std::optional<ExactNumber> NumberIn(const Json& json) {
  if (json.is_number()) return ExactNumberOf(json);
  if (!json.is_string()) return std::nullopt;
  if (const auto whole = ParseNumber<std::uint64_t>(AsText(json))) return *whole;
  if (const auto whole = ParseNumber<std::int64_t>(AsText(json))) return *whole;
  if (double real = 0; FromJson(json, real).ok()) return real;
  return std::nullopt;
}

// Where a field may hold a number or a string, 1 and "1" differ.
bool IsNumberAndString(const FieldValue& held, const Json& json) {
  if (!held.is_untyped) return false;
  if (held.kind == ValueKind::kString) return json.is_number() || json.is_boolean();
  const std::optional<ExactNumber> number = NumberIn(json);
  return IsNumeric(held) && json.is_string() && number.has_value() &&
         std::abs(*number) <= kExactInJson;
}

// REQUIRES: `held` is a number or has a text.
absl::StatusOr<int> OrderOfLeaf(const FieldValue& held, const Json& json) {
  if (IsNumeric(held)) {
    const std::optional<ExactNumber> number = NumberIn(json);
    if (!number.has_value()) return NeverHas("a number", JsonLine(json));
    if (held.kind == ValueKind::kWhole && json.is_number_float() &&
        std::abs(*number) >= kExactInJson && static_cast<double>(held.number) == *number) {
      return absl::InvalidArgumentError("it is " + DigitsOf(held.number) + ", and " +
                                        JsonLine(json) +
                                        " may have been rounded: write all its digits");
    }
    return OrderOfNumbers(held.number, *number);
  }
  const std::string text = AsText(json);
  if (held.kind == ValueKind::kNode) {
    const auto node = NodeId::Parse(text);
    if (!node.has_value()) return NeverHas("a node", JsonLine(json));
    return OrderOf(*NodeId::Parse(held.text), *node);
  }
  if (held.kind == ValueKind::kString) return OrderOf(held.text, text);
  // Enumerators are ordered as they are declared.
  const auto place = [&](const std::string& name) {
    const auto same = std::ranges::find(held.names, name);
    return same != held.names.end() ? same
                                    : std::ranges::find(held.names, AsOneWord(name), AsOneWord);
  };
  if (place(text) != held.names.end()) return OrderOf(place(held.text), place(text));
  return absl::InvalidArgumentError("it is never '" + text.substr(0, 64) + "'" +
                                    Suggestion(text, held.names));
}

// Of a struct, `json` may name only some fields.
absl::StatusOr<bool> IsValue(const FieldValue& held, const Json& json) {
  if (held.kind == ValueKind::kName && json.is_null()) return held.text == "none";
  if (held.kind == ValueKind::kNull || json.is_null())
    return held.kind == ValueKind::kNull && json.is_null();
  if (IsNumberAndString(held, json)) return false;
  if ((IsNumeric(held) || IsTextual(held)) && !json.is_structured()) {
    const absl::StatusOr<int> order = OrderOfLeaf(held, json);
    if (!order.ok()) return order.status();
    return *order == 0;
  }
  if (held.kind == ValueKind::kBool && json.is_boolean()) return (held.number != 0) == json;
  if (held.kind == ValueKind::kVariant && json.is_string()) {  // its type
    const auto part = FindPart(held, AsText(json));
    if (!part.ok()) return part.status();
    return *part != nullptr;
  }
  if (!(held.kind == ValueKind::kList && json.is_array()) && !(IsKeyed(held) && json.is_object()))
    return NeverHas(ShowKind(held), JsonLine(json));
  bool same = held.kind == ValueKind::kStruct || held.parts.size() == json.size();
  std::size_t index = 0;
  for (const auto& [key, expected] : json.items()) {
    absl::StatusOr<const FieldValue*> part =
        index < held.parts.size() ? &held.parts[index] : nullptr;
    if (IsKeyed(held) && (*part == nullptr || (*part)->key != key)) part = FindPart(held, key);
    if (!part.ok()) return part.status();
    ++index;
    same = same && *part != nullptr;
    // Another element shows what the missing one could be.
    const bool has_example = held.kind != ValueKind::kVariant && !held.is_untyped &&
                             !held.parts.empty() && !held.parts.back().is_untyped;
    if (*part == nullptr && !has_example) continue;
    const auto fits = IsValue(*part != nullptr ? **part : held.parts.back(), expected);
    if (!fits.ok()) return fits;
    same = same && *fits;
  }
  return same;
}

absl::StatusOr<bool> ContainsValue(const FieldValue& whole, const Json& json) {
  if (IsTextual(whole)) return whole.text.find(AsText(json)) != std::string::npos;
  if (IsKeyed(whole)) {
    if (whole.is_untyped)
      return std::ranges::count(whole.parts, AsText(json), &FieldValue::key) > 0;
    const auto part = FindPart(whole, AsText(json));
    if (!part.ok()) return part.status();
    return *part != nullptr;
  }
  if (whole.kind != ValueKind::kList) return ContainsNothing();
  for (const FieldValue& part : whole.parts) {
    const absl::StatusOr<bool> fits = IsValue(part, json);
    if (!fits.ok() && part.kind == ValueKind::kNode)
      return NeverHas("a list of nodes", JsonLine(json));
    if (!fits.ok() || *fits) return fits;
  }
  return false;
}

// A word without quotes stands for itself where only a string can be meant: 1.50, 5ms.
Json ValueOfWord(const std::string& word, const FieldValue& field, Condition::Relation relation) {
  if (word == "none") return nullptr;
  auto json = ParseJson(word);
  const bool has_elements = relation == Condition::Relation::kContains &&
                            field.kind == ValueKind::kList && !field.parts.empty();
  const FieldValue& compared = has_elements ? field.parts.front() : field;
  if (compared.kind == ValueKind::kString &&
      (!json.ok() || (json->is_number() && !compared.is_untyped)))
    return word;
  if (json.ok()) return *std::move(json);
  if (const auto span = ParseDuration(word)) return span->microseconds();
  return word;
}

// --- Two fields ----------------------------------------------------------------------------------

bool AreComparable(const FieldValue& a, const FieldValue& b) {
  return a.kind == b.kind || (IsNumeric(a) && IsNumeric(b)) || (IsTextual(a) && IsTextual(b)) ||
         (IsKeyed(a) && IsKeyed(b));
}

bool AreSame(const FieldValue& a, const FieldValue& b, bool signs_of_zero) {
  if (!AreComparable(a, b) || a.text != b.text || a.parts.size() != b.parts.size() ||
      OrderOfNumbers(a.number, b.number) != 0 ||
      (signs_of_zero && std::signbit(a.number) != std::signbit(b.number)) ||
      (a.digest.has_value() && b.digest.has_value() && a.digest != b.digest))
    return false;
  // The keys of an external node's objects may stand in any order.
  std::map<std::string_view, const FieldValue*> by_key;
  for (std::size_t i = 0; i < a.parts.size(); ++i) {
    const FieldValue* other = &b.parts[i];
    if (other->key != a.parts[i].key) {
      if (by_key.empty()) {
        for (const FieldValue& part : b.parts) by_key[part.key] = &part;
      }
      other = by_key[a.parts[i].key];
    }
    if (other == nullptr || !AreSame(a.parts[i], *other, signs_of_zero)) return false;
  }
  return true;
}

}  // namespace

std::string WhyNoSuchKey(const FieldValue& map, const std::string& key) {
  if (map.kind == ValueKind::kStruct) {
    std::vector<std::string_view> fields;
    for (const FieldValue& part : map.parts) fields.emplace_back(part.key);
    return Suggestion(key, fields);
  }
  const bool is_number = ParseNumber<std::uint64_t>(key) || ParseNumber<std::int64_t>(key);
  if (!map.names.empty()) {
    // The index stands for a variant's type that has no name.
    if (std::ranges::count(map.names, key) > 0 || (map.kind == ValueKind::kVariant && is_number))
      return "";
    std::vector<std::string_view> names(map.names.begin(), map.names.end());
    std::erase(names, "");
    return names.empty() ? ": its types have numbers" : Suggestion(key, names);
  }
  if (map.kind_of_keys == ValueKind::kWhole && !is_number) return ": its keys are numbers";
  if (map.kind_of_keys == ValueKind::kNode && !NodeId::Parse(key).has_value())
    return ": its keys are nodes";
  return "";
}

absl::StatusOr<bool> CompareWithWord(const FieldValue& field, Condition::Relation relation,
                                     const std::string& word) {
  using enum Condition::Relation;
  Json json = ValueOfWord(word, field, relation);
  if (json.is_null() && std::ranges::count(field.names, "none") > 0 &&
      field.kind == ValueKind::kName)
    json = "none";
  if (relation == kEqual || relation == kUnequal) {
    const absl::StatusOr<bool> same = IsValue(field, json);
    if (!same.ok()) return same;
    return *same == (relation == kEqual);
  }
  if (field.kind == ValueKind::kNull) return false;
  if (relation == kContains && (!json.is_null() || field.kind == ValueKind::kList))
    return ContainsValue(field, json);
  if (json.is_null()) return false;
  if (!IsNumeric(field) && !IsTextual(field)) return HasNoOrder();
  if (IsNumberAndString(field, json)) return NeverHas(ShowKind(field), JsonLine(json));
  const absl::StatusOr<int> order = OrderOfLeaf(field, json);
  if (!order.ok()) return order.status();
  return FitsOrder(relation, *order);
}

absl::StatusOr<bool> CompareFields(const FieldValue& field, Condition::Relation relation,
                                   const FieldValue& other) {
  using enum Condition::Relation;
  const bool is_equality = relation == kEqual || relation == kUnequal;
  const bool has_null = field.kind == ValueKind::kNull || other.kind == ValueKind::kNull;
  if (relation == kContains) {
    if (field.kind == ValueKind::kList) {
      return std::ranges::any_of(
          field.parts, [&](const FieldValue& part) { return AreSame(part, other, false); });
    }
    if (has_null) return false;
    if (other.kind >= ValueKind::kList) return NeverHas(ShowKind(field), ShowKind(other));
    const std::string text = AsText(JsonOfLeaf(other));
    if (IsKeyed(field)) return std::ranges::count(field.parts, text, &FieldValue::key) > 0;
    return ContainsValue(field, text);
  }
  const bool may_differ_in_kind = has_null || field.is_untyped || other.is_untyped;
  if (is_equality && (may_differ_in_kind || AreComparable(field, other)))
    return AreSame(field, other, false) == (relation == kEqual);
  if (has_null) return false;
  if (!AreComparable(field, other)) return NeverHas(ShowKind(field), ShowKind(other));
  if (IsNumeric(field)) return FitsOrder(relation, OrderOfNumbers(field.number, other.number));
  if (!IsTextual(field)) return HasNoOrder();
  const absl::StatusOr<int> order = OrderOfLeaf(field, other.text);
  if (!order.ok()) return order.status();
  return FitsOrder(relation, *order);
}

bool IsUnchanged(const FieldValue& before, const FieldValue& now) {
  return AreSame(before, now, /*signs_of_zero=*/true);
}

ExactNumber ExactNumberOf(const Json& json) {
  if (json.is_number_unsigned()) return json.get<std::uint64_t>();
  if (json.is_number_integer()) return json.get<std::int64_t>();
  return json.get<double>();
}

bool IsStateDigest(std::string_view text) {
  constexpr std::string_view kWord = "state ";
  return text.starts_with(kWord) &&
         ParseNumber<std::uint64_t>(text.substr(kWord.size())).has_value();
}

std::string ShowFieldValue(const FieldValue& value) {
  std::string text;
  AppendValue(value, text);
  return text.size() > kMostShownOfValue ? text.substr(0, kMostShownOfValue) + "..." : text;
}

}  // namespace stampede::internal
