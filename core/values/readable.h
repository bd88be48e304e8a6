// Whether ReadValue (value_reader.h) compiles for a type.
#ifndef STAMPEDE_CORE_VALUES_READABLE_H_
#define STAMPEDE_CORE_VALUES_READABLE_H_

#include <concepts>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "stampede/core/values/value_writer.h"

namespace stampede::internal {

template <class T>
concept GrowingList = Sequence<T> && requires(T& list, typename T::value_type element) {
  list.clear();
  list.push_back(std::move(element));
};

// It may say no to a type that can be read. `Owners` are the structs around T.
template <class T, class... Owners>
constexpr bool IsReadable();

template <class List, class... Owners>
inline constexpr bool kAllAreReadable = false;
template <template <class...> class List, class... Types, class... Owners>
inline constexpr bool kAllAreReadable<List<Types...>, Owners...> =
    (IsReadable<Types, Owners...>() && ...);

template <class T, class... Owners>
constexpr bool IsReadable() {
  if constexpr (std::is_integral_v<T> || Real<T> || NamedEnum<T> || kIsNumber<T> || TimeLike<T> ||
                std::same_as<T, std::string> || std::same_as<T, Payload> ||
                std::same_as<T, NodeId> || std::same_as<T, ReplicaSet> ||
                std::same_as<T, std::monostate> || (std::same_as<T, Owners> || ...) ||
                requires { T::DefectNames(); }) {
    return true;
  } else if constexpr (requires { typename T::ReadFrom; }) {
    return IsReadable<typename T::ReadFrom, Owners...>();
  } else if constexpr (kIsSharedLog<T>) {
    return IsReadable<typename T::value_type, Owners...>();
  } else if constexpr (
      !HasDefault<T> || !std::is_move_assignable_v<T> ||
      requires(const T& value) { value.AsData(); } ||
      requires(const T& value, ValueWriter& out) { value.WriteData(out); }) {
    return false;
  } else if constexpr (kIsOptional<T> || kIsArray<T>) {
    return IsReadable<typename T::value_type, Owners...>();
  } else if constexpr (kIsVariant<T> || kIsTuple<T>) {
    return kAllAreReadable<T, Owners...>;
  } else if constexpr (HasFields<T>) {
    using Fields = decltype(WithFields(std::declval<const T&>(), ListTypes()));
    return (CallsWithFields<T> || std::is_empty_v<T>)&&kAllAreReadable<Fields, T, Owners...>;
  } else if constexpr (SortedMap<T>) {
    using Element = std::pair<typename T::key_type, typename T::mapped_type>;
    return IsReadable<Element, Owners...>() && requires(T & map, Element element) {
      map.clear();
      map.insert(std::move(element));
    };
  } else if constexpr (SortedContainer<T>) {
    return IsReadable<typename T::key_type, Owners...>() &&
           requires(T & set, typename T::value_type element) {
      set.clear();
      set.insert(std::move(element));
    };
  } else if constexpr (GrowingList<T>) {
    return IsReadable<typename T::value_type, Owners...>();
  } else {
    return false;
  }
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_VALUES_READABLE_H_
