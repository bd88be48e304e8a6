// SameBits(): a == b, but for floating point, which it compares by its bits. A NaN then equals
// itself, and two values are equal only if their fingerprints are.
#ifndef STAMPEDE_CORE_VALUES_SAME_BITS_H_
#define STAMPEDE_CORE_VALUES_SAME_BITS_H_

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

namespace stampede::internal {

template <class T>
concept Real = std::is_same_v<T, double> || std::is_same_v<T, float>;

template <Real T>
constexpr std::uint64_t BitsOfReal(T value) {
  return std::bit_cast<std::conditional_t<sizeof(T) == 8, std::uint64_t, std::uint32_t>>(value);
}

// Whether T is floating point, or a template of it.
template <class T>
inline constexpr bool kHoldsReal = Real<std::remove_const_t<T>>;
template <template <class...> class Holder, class... Types>
inline constexpr bool kHoldsReal<Holder<Types...>> = (kHoldsReal<Types> || ...);
template <template <class, std::size_t, class...> class Holder, class T, std::size_t kSize,
          class... Rest>
inline constexpr bool kHoldsReal<Holder<T, kSize, Rest...>> = kHoldsReal<T>;

template <class T>
constexpr bool SameBits(const T& a, const T& b);

template <class... Types, std::size_t... kIndex>
constexpr bool SameAlternative(const std::variant<Types...>& a, const std::variant<Types...>& b,
                               std::index_sequence<kIndex...>) {
  return a.index() == b.index() &&
         ((a.index() == kIndex && SameBits(std::get<kIndex>(a), std::get<kIndex>(b))) || ...);
}
template <class T, std::size_t... kIndex>
constexpr bool SameParts(const T& a, const T& b, std::index_sequence<kIndex...>) {
  return (SameBits(std::get<kIndex>(a), std::get<kIndex>(b)) && ...);
}

template <class T>
constexpr bool SameBits(const T& a, const T& b) {
  if constexpr (Real<T>) {
    return BitsOfReal(a) == BitsOfReal(b);
  } else if constexpr (
      !kHoldsReal<T> || requires { T::kTypeName; } || requires { &T::AddTo; }) {
    return a == b;
  } else if constexpr (requires { a.has_value(); }) {
    return a.has_value() == b.has_value() && (!a.has_value() || SameBits(*a, *b));
  } else if constexpr (requires { std::variant_size<T>::value; }) {
    return SameAlternative(a, b, std::make_index_sequence<std::variant_size_v<T>>());
  } else if constexpr (requires { a.begin(); }) {
    auto other = b.begin();
    for (const auto& element : a) {
      if (other == b.end() || !SameBits(element, *other++)) return false;
    }
    return other == b.end();
  } else if constexpr (requires { std::tuple_size<T>::value; }) {
    return SameParts(a, b, std::make_index_sequence<std::tuple_size_v<T>>());
  } else {
    return a == b;
  }
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_VALUES_SAME_BITS_H_
