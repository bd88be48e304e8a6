// One field list per struct. A struct lists its fields once:
//
//   struct Commit {
//     View view;
//     OpNumber commit;
//     STAMPEDE_FIELDS(Commit, view, commit)
//   };
//
// and gets equality here, its fingerprint from fingerprint.h, its text from show.h and its JSON
// from json.h. So comparison, hash and text always cover the same fields.
//
// Allowed field types (field_type.h has the concept):
// - bool, integers, Number<Tag>
// - double and float, compared and hashed by their bits (docs/determinism.md); not long double
// - enums with EnumNames (enum_names.h)
// - std::string, Payload; not string_view, span, pointers: a copy must stand alone
// - NodeId, ReplicaSet, Duration, Time, LocalTime
// - structs with a field list
// - std::optional, std::variant (std::monostate too), std::pair, std::tuple, std::array
// - std::vector, std::deque, absl::InlinedVector, and other sequences with push_back
// - std::map, std::set, absl::btree_map, absl::btree_set; not unordered_map, flat_hash_map, ...,
//   whose order differs from process to process
// - SharedMap (shared_map.h), SharedLog (log/shared_log.h) and DiskLog (disk.h), which are copied
//   and hashed in constant time
// - a class with operator== and the members AddTo and ToString: a value with a digest of its own
// These types can be nested in any way.
//
// A class with its own digest has
//   void AddTo(Hasher&) const          adds all that operator== compares
//   std::string ToString() const       one line
#ifndef STAMPEDE_CORE_FIELDS_H_
#define STAMPEDE_CORE_FIELDS_H_

#include <array>
#include <concepts>
#include <cstddef>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "stampede/core/values/same_bits.h"

namespace stampede {

// Counts the names in the stringified list "a, b, c".
constexpr std::size_t CountFieldNames(std::string_view list) {
  std::size_t count = list.empty() ? 0 : 1;
  for (const char letter : list) count += letter == ',' ? 1 : 0;
  return count;
}

// Splits "a, b_, c" into its names; a private member's trailing underscore is not part of its name.
template <std::size_t kCount>
constexpr std::array<std::string_view, kCount> SplitFieldNames(std::string_view list) {
  std::array<std::string_view, kCount> names;
  for (std::string_view& name : names) {
    const std::size_t comma = list.find(',');
    name = list.substr(0, comma);
    while (name.front() == ' ') name.remove_prefix(1);
    while (name.back() == ' ' || name.back() == '_') name.remove_suffix(1);
    list = comma == std::string_view::npos ? std::string_view() : list.substr(comma + 1);
  }
  return names;
}

namespace internal {

template <class... Types>
struct TypeList {};

struct ListTypes {
  template <class... Fields>
  TypeList<Fields...> operator()(const Fields&...) const {
    return {};
  }
};

struct TieFields {
  template <class... Fields>
  constexpr std::tuple<Fields&...> operator()(Fields&... fields) const {
    return {fields...};
  }
};

// T's field list comes from the macro in T itself, not from a base that T's own Fields() hides.
template <class T>
concept CallsWithFields = std::same_as<typename T::FieldsOwner, std::remove_const_t<T>>;

}  // namespace internal

template <class T>
concept HasFields = internal::CallsWithFields<T> || requires(const T& value) {
  T::kTypeName;
  T::FieldNames();
  value.Fields();
};

// Returns call(fields...). Unlike value.Fields() it builds no std::tuple, for which a compiler
// instantiates about ten functions per field.
template <class T, class Call>
constexpr auto WithFields(T& value, const Call& call) {
  if constexpr (internal::CallsWithFields<T>) {
    return value.CallWithFields(call);
  } else {
    return std::apply(call, value.Fields());
  }
}

namespace internal {

template <class T>
constexpr bool AllFieldsEqual(const T& a, const T& b) {
  return a.CallWithFields([&b](const auto&... left) {
    return b.CallWithFields([&](const auto&... right) {
      if constexpr ((kHoldsReal<std::remove_cvref_t<decltype(right)>> || ...)) {
        return (... && SameBits(left, right));
      } else {
        return (... && (left == right));
      }
    });
  });
}

}  // namespace internal
}  // namespace stampede

// The functions are templates, so that each is compiled only in sources that call it.
#define STAMPEDE_FIELDS(Type, ...)                                                               \
  using FieldsOwner = Type;                                                                      \
  [[maybe_unused]] static constexpr std::string_view kTypeName = #Type;                          \
  static constexpr auto FieldNames() {                                                           \
    return ::stampede::SplitFieldNames<::stampede::CountFieldNames(#__VA_ARGS__)>(#__VA_ARGS__); \
  }                                                                                              \
  constexpr auto CallWithFields(const auto& call_with_fields) {                                  \
    return call_with_fields(__VA_ARGS__);                                                        \
  }                                                                                              \
  constexpr auto CallWithFields(const auto& call_with_fields) const {                            \
    return call_with_fields(__VA_ARGS__);                                                        \
  }                                                                                              \
  template <class StampedeTie = ::stampede::internal::TieFields>                                 \
  constexpr auto Fields() {                                                                      \
    return StampedeTie()(__VA_ARGS__);                                                           \
  }                                                                                              \
  template <class StampedeTie = ::stampede::internal::TieFields>                                 \
  constexpr auto Fields() const {                                                                \
    return StampedeTie()(__VA_ARGS__);                                                           \
  }                                                                                              \
  template <class StampedeSelf = Type>                                                           \
  friend constexpr bool operator==(const Type& left_of_equal, const Type& right_of_equal) {      \
    return ::stampede::internal::AllFieldsEqual<StampedeSelf>(left_of_equal, right_of_equal);    \
  }

// Names the members that the field list leaves out on purpose, such as a cache. Any other member
// that the list lacks is a compile error: it would be in no fingerprint, trace or stored record.
#define STAMPEDE_LEFT_OUT(...)                                           \
  [[maybe_unused]] static constexpr std::size_t kLeftOutMembers =        \
      ::stampede::CountFieldNames(#__VA_ARGS__);                         \
  constexpr auto CallWithLeftOut(const auto& call_with_left_out) const { \
    return call_with_left_out(__VA_ARGS__);                              \
  }

#define STAMPEDE_NO_FIELDS(Type)                                                \
  [[maybe_unused]] static constexpr std::string_view kTypeName = #Type;         \
  static constexpr std::array<std::string_view, 0> FieldNames() {               \
    return {};                                                                  \
  }                                                                             \
  constexpr std::tuple<> Fields() const {                                       \
    return {};                                                                  \
  }                                                                             \
  [[maybe_unused]] friend constexpr bool operator==(const Type&, const Type&) { \
    return true;                                                                \
  }

#endif  // STAMPEDE_CORE_FIELDS_H_
