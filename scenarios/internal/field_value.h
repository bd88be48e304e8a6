// The value of a field, and how conditions compare it. Unlike its JSON, it tells numbers from
// strings and maps from structs, and it keeps all bytes and digits.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_FIELD_VALUE_H_
#define STAMPEDE_SCENARIOS_INTERNAL_FIELD_VALUE_H_

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/text/json.h"
#include "stampede/scenarios/condition.h"

namespace stampede::internal {

using ExactNumber = long double;
static_assert(std::numeric_limits<ExactNumber>::digits >= 64, "it holds every integer and double");

struct FieldValue {
  enum class Kind : std::uint8_t {
    kNull,
    kBool,
    kWhole,
    kReal,
    kString,
    kNode,
    kName,
    kList,
    kMap,
    kStruct,
    kVariant
  };
  Kind kind = Kind::kNull;
  ExactNumber number = 0;  // also of kBool
  std::string text = {};   // of kString, kNode and kName
  // That an enumerator, the type of a variant, or the keys of a map can have; empty if not known.
  std::span<const std::string_view> names = {};
  Kind kind_of_keys = Kind::kString;  // of a map
  std::vector<FieldValue> parts = {};
  std::string key = {};                      // in the value around it, unless that is a list
  std::optional<std::uint64_t> digest = {};  // of all of it, where the rest may show only a part
  bool is_untyped = false;  // no field list describes it, so it may be of another kind next time
};

// Why no key of `map` is ever `key`, as the end of a sentence; "" if one may be.
std::string WhyNoSuchKey(const FieldValue& map, const std::string& key);

// Compares a field with the right side of a comparison: JSON, a span such as 5ms, or else a string.
// Returns an error if the field could never have such a value.
absl::StatusOr<bool> CompareWithWord(const FieldValue& field, Condition::Relation relation,
                                     const std::string& word);
absl::StatusOr<bool> CompareFields(const FieldValue& field, Condition::Relation relation,
                                   const FieldValue& other);
// Like ==, but 0.0 and -0.0 differ.
bool IsUnchanged(const FieldValue& before, const FieldValue& now);

// REQUIRES: it is a number.
ExactNumber ExactNumberOf(const Json& json);

// Whether `text` is "state DIGEST", as stored scenarios write a state machine that has fields.
bool IsStateDigest(std::string_view text);

// The first bytes of its JSON.
std::string ShowFieldValue(const FieldValue& value);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_FIELD_VALUE_H_
