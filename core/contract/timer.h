// The kinds of a protocol's timers. P::Timer is an enum, or a variant of structs and enums:
//
//   struct Retry { std::uint64_t instance = 0; STAMPEDE_FIELDS(Retry, instance) };
//   using Timer = std::variant<Retry, Chore>;
//   out.SetTimer(Retry{7}, Milliseconds(20));
//   static void OnTimer(context, self, const Retry& retry, out);
//
// Each value is a timer of its own. Its kind is the name of its struct, or its enumerator.
#ifndef STAMPEDE_CORE_CONTRACT_TIMER_H_
#define STAMPEDE_CORE_CONTRACT_TIMER_H_

#include <array>
#include <cstddef>
#include <string_view>
#include <type_traits>
#include <variant>

#include "stampede/core/contract/protocol_types.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/visit.h"

namespace stampede {

namespace internal {

template <std::size_t... kSizes>
constexpr auto JoinedNames(const std::array<std::string_view, kSizes>&... lists) {
  std::array<std::string_view, (kSizes + ... + 0)> all{};
  [[maybe_unused]] std::size_t at = 0;
  [[maybe_unused]] const auto add = [&](const auto& list) {
    for (const std::string_view name : list) all[at++] = name;
  };
  (add(lists), ...);
  return all;
}

// kNames are the kinds of a timer of type T, and Of() is the place of a value's kind among them. It
// is past them for an enumerator without a name.
template <class T>
struct TimerKinds {
  static constexpr bool kIsValid = false;
  static constexpr std::array<std::string_view, 0> kNames = {};
  static constexpr std::size_t Of(const T&) { return 0; }
};
template <NamedEnum T>
struct TimerKinds<T> {
  static constexpr bool kIsValid = true;
  static constexpr auto kNames = EnumNames(T{});
  static constexpr std::size_t Of(T timer) { return static_cast<std::size_t>(timer); }
};
template <HasFields T>
struct TimerKinds<T> {
  static constexpr bool kIsValid = true;
  static constexpr auto kNames = [] {
    if constexpr (requires { T::kTimerKinds; }) {
      return T::kTimerKinds;
    } else {
      return Names(T::kTypeName);
    }
  }();
  static constexpr std::size_t Of([[maybe_unused]] const T& timer) {
    if constexpr (requires { T::kTimerKinds; }) return timer.timer_kind();
    return 0;
  }
};
template <class... Types>
struct TimerKinds<std::variant<Types...>> {
  static constexpr bool kIsValid = (TimerKinds<Types>::kIsValid && ...);
  static constexpr auto kNames = JoinedNames(TimerKinds<Types>::kNames...);
  static std::size_t Of(const std::variant<Types...>& timer) {
    constexpr std::array<std::size_t, sizeof...(Types)> kCounts = {
        TimerKinds<Types>::kNames.size()...};
    std::size_t kind = Visit([]<class T>(const T& one) { return TimerKinds<T>::Of(one); }, timer);
    if (kind >= kCounts[timer.index()]) return kNames.size();
    for (std::size_t i = 0; i < timer.index(); ++i) kind += kCounts[i];
    return kind;
  }
};

}  // namespace internal

// Whether P's timers have values.
template <class P>
inline constexpr bool kHasTimerValues = !std::is_enum_v<TimerOf<P>>;

template <class P>
inline constexpr auto kTimerNames = internal::TimerKinds<TimerOf<P>>::kNames;

// The place of the timer's kind in kTimerNames.
template <class Timer>
constexpr std::size_t KindOfTimer(const Timer& timer) {
  return internal::TimerKinds<Timer>::Of(timer);
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_TIMER_H_
