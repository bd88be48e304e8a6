// The concept FieldType: checks a type against the list at the top of core/fields.h.
#ifndef STAMPEDE_CORE_VALUES_FIELD_TYPE_H_
#define STAMPEDE_CORE_VALUES_FIELD_TYPE_H_

#include <concepts>
#include <ranges>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "stampede/core/contract/unlisted_member.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/hash.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/node_id.h"

namespace stampede {
namespace internal {

enum class FieldFault {
  kNone,
  kPointer,    // the target does not exist in a copy, a file or another process
  kView,       // as kPointer
  kFloating,   // long double: its width differs from machine to machine
  kUnordered,  // iteration order differs from process to process
  kNamelessEnum,
  kNoFieldList,
  kUnlisted,  // the struct has a member that its field list lacks
};

// A type that defines its own comparison, hash and text.
template <class T>
concept SelfDescribed = std::equality_comparable<T> && requires(const T& value, Hasher& hasher) {
  value.AddTo(hasher);
  { value.ToString() } -> std::same_as<std::string>;
};

template <class T>
concept IsLog = requires(const T* log) {
  static_cast<const SharedLog<typename T::value_type>*>(log);
};

template <class T>
concept PointerLike = std::is_pointer_v<T> || std::is_null_pointer_v<T> ||
    std::is_member_pointer_v<T> || requires(const T& value) {
  typename T::element_type;
  value.get();
};

// Results of FindBadField. BadField names the first nested type that cannot be a field.
struct GoodField {
  static constexpr FieldFault kFault = FieldFault::kNone;
};
template <class OwnerT, class FieldT, FieldFault kWhy>
struct BadField {
  using Owner = OwnerT;  // the struct whose field list names it
  using Field = FieldT;
  static constexpr FieldFault kFault = kWhy;
};

// Searches T recursively. `Owners` are the enclosing structs, innermost first. They stop the
// recursion for a struct that contains itself through a container.
template <class T, class... Owners>
constexpr auto FindBadField();

template <class List, class... Owners>
struct FindInList;
template <template <class...> class List, class... Ts, class... Owners>
struct FindInList<List<Ts...>, Owners...> {
  static constexpr auto Find() { return First<Ts...>(); }

  template <class T, class... Rest>
  static constexpr auto First() {
    constexpr auto kFound = FindBadField<std::remove_cvref_t<T>, Owners...>();
    if constexpr (kFound.kFault != FieldFault::kNone || sizeof...(Rest) == 0) {
      return kFound;
    } else {
      return First<Rest...>();
    }
  }
  template <class... None>
  requires(sizeof...(None) == 0) static constexpr auto First() { return GoodField(); }
};

template <class T, class Owner = void, class... Outer>
constexpr auto FindBadFieldIn() {
  const auto bad = []<FieldFault kWhy>() { return BadField<Owner, T, kWhy>(); };
  if constexpr (SelfDescribed<T> && HasFields<T>) {
    if constexpr (std::is_aggregate_v<T> && HasUnlistedMember<T>()) {
      return bad.template operator()<FieldFault::kUnlisted>();
    } else {
      return GoodField();
    }
  } else if constexpr (IsLog<T>) {
    // An entry needs only a fingerprint, so no other fault counts.
    using Found = decltype(FindBadField<typename T::value_type, Owner, Outer...>());
    return std::conditional_t<Found::kFault == FieldFault::kUnlisted, Found, GoodField>();
  } else if constexpr (SelfDescribed<T> || std::is_integral_v<T> || Real<T> || kIsNumber<T> ||
                       TimeLike<T> || std::same_as<T, NodeId> || std::same_as<T, ReplicaSet> ||
                       std::same_as<T, std::string> || std::same_as<T, std::monostate>) {
    return GoodField();
  } else if constexpr (std::is_enum_v<T>) {
    if constexpr (NamedEnum<T>) {
      return GoodField();
    } else {
      return bad.template operator()<FieldFault::kNamelessEnum>();
    }
  } else if constexpr (PointerLike<T>) {
    return bad.template operator()<FieldFault::kPointer>();
  } else if constexpr (std::is_floating_point_v<T>) {
    return bad.template operator()<FieldFault::kFloating>();
  } else if constexpr (HasFields<T>) {
    if constexpr ((std::same_as<T, Owner> || ... || std::same_as<T, Outer>)) {
      return GoodField();
    } else if constexpr (HasUnlistedMember<T>()) {
      return bad.template operator()<FieldFault::kUnlisted>();
    } else {
      using Fields = decltype(WithFields(std::declval<const T&>(), ListTypes()));
      return FindInList<Fields, T, Owner, Outer...>::Find();
    }
  } else if constexpr (kIsOptional<T>) {
    return FindBadField<typename T::value_type, Owner, Outer...>();
  } else if constexpr (kIsVariant<T> || kIsTuple<T>) {
    return FindInList<T, Owner, Outer...>::Find();
  } else if constexpr (requires { typename T::hasher; }) {
    return bad.template operator()<FieldFault::kUnordered>();
  } else if constexpr (std::ranges::view<T>) {
    return bad.template operator()<FieldFault::kView>();
  } else if constexpr (SortedMap<T>) {
    return FindInList<std::tuple<typename T::key_type, typename T::mapped_type>, Owner,
                      Outer...>::Find();
  } else if constexpr (Sequence<T> && std::equality_comparable<T>) {
    return FindBadField<std::ranges::range_value_t<T>, Owner, Outer...>();
  } else {
    return bad.template operator()<FieldFault::kNoFieldList>();
  }
}

template <class T, class... Owners>
constexpr auto FindBadField() {
  return FindBadFieldIn<T, Owners...>();
}

template <class T>
using BadFieldOf = decltype(FindBadField<T>());

}  // namespace internal

// T, and every type nested in T, is allowed in a field list.
template <class T>
concept FieldType = internal::BadFieldOf<T>::kFault == internal::FieldFault::kNone;

}  // namespace stampede

#endif  // STAMPEDE_CORE_VALUES_FIELD_TYPE_H_
