// Type traits for the standard shapes that fingerprint, equality, text and JSON distinguish.
#ifndef STAMPEDE_CORE_VALUES_KINDS_H_
#define STAMPEDE_CORE_VALUES_KINDS_H_

#include <array>
#include <concepts>
#include <cstddef>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "stampede/core/values/number.h"
#include "stampede/core/values/time.h"

namespace stampede {

template <class T>
inline constexpr bool kIsNumber = false;
template <class Tag, class Rep>
inline constexpr bool kIsNumber<Number<Tag, Rep>> = true;

template <class T>
inline constexpr bool kIsTimePoint = false;
template <class Clock>
inline constexpr bool kIsTimePoint<TimePoint<Clock>> = true;

template <class T>
concept TimeLike = std::same_as<T, Duration> || kIsTimePoint<T>;

template <class T>
inline constexpr bool kIsOptional = false;
template <class T>
inline constexpr bool kIsOptional<std::optional<T>> = true;

template <class T>
inline constexpr bool kIsVariant = false;
template <class... Ts>
inline constexpr bool kIsVariant<std::variant<Ts...>> = true;

// True for std::pair and std::tuple.
template <class T>
inline constexpr bool kIsTuple = false;
template <class... Ts>
inline constexpr bool kIsTuple<std::tuple<Ts...>> = true;
template <class A, class B>
inline constexpr bool kIsTuple<std::pair<A, B>> = true;

template <class T>
inline constexpr bool kIsArray = false;
template <class T, std::size_t kSize>
inline constexpr bool kIsArray<std::array<T, kSize>> = true;

// False for a class that derives from SharedLog, which has its own forms.
template <class Entry>
class SharedLog;
template <class T>
inline constexpr bool kIsSharedLog = false;
template <class Entry>
inline constexpr bool kIsSharedLog<SharedLog<Entry>> = true;

template <class T>
concept TextLike = std::same_as<T, std::string> || std::same_as<T, std::string_view>;

template <class T>
concept Sequence = std::ranges::sized_range<const T> && !TextLike<T>;

// Sorted by key: std::map, std::set, absl::btree_map and the like.
template <class T>
concept SortedContainer = Sequence<T> && requires {
  typename T::key_type;
  typename T::key_compare;
};
template <class T>
concept SortedMap = SortedContainer<T> && requires {
  typename T::mapped_type;
};

namespace internal {

// std::default_initializable can be wrong for a struct with member initializers that is nested in a
// protocol. A std::pair, variant or optional of it evaluates the trait while the protocol is still
// incomplete, and the compiler keeps that "false".
template <class T>
concept HasDefault = requires {
  T();
};

// emplace() without arguments depends on the same trait.
template <class T>
T& EmplaceDefault(std::optional<T>& value) {
  if constexpr (std::is_constructible_v<T>) {
    return value.emplace();
  } else {
    return value.emplace(T());
  }
}
template <std::size_t kIndex, class Variant>
auto& EmplaceDefault(Variant& value) {
  using T = std::variant_alternative_t<kIndex, Variant>;
  if constexpr (std::is_constructible_v<T>) {
    return value.template emplace<kIndex>();
  } else {
    return value.template emplace<kIndex>(T());
  }
}

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_CORE_VALUES_KINDS_H_
