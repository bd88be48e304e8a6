// Names an enumerator that EnumNames lacks as the source does, for messages.
#ifndef STAMPEDE_CORE_TEXT_UNNAMED_H_
#define STAMPEDE_CORE_TEXT_UNNAMED_H_

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <type_traits>

#include "stampede/core/enum_names.h"
#include "stampede/core/values/type_name.h"

namespace stampede::internal {

// gcc gives "... [with auto kValue = Timer::kSecond]", or "(Timer)2" for a number without an
// enumerator. clang gives nearly the same.
template <auto kValue>
const char* Spelled() {
  return __PRETTY_FUNCTION__;
}
// "kSecond", or "" if Spelled() shows a number.
std::string EnumeratorIn(std::string_view spelled);

// The enumerator that comes `kBeyond` places after the last one with a name; "" if there is none.
template <NamedEnum E, std::size_t kBeyond = 0>
std::string UnnamedEnumerator() {
  // Only an enum with a fixed underlying type may hold any number.
  if constexpr (requires { E{std::underlying_type_t<E>()}; }) {
    return EnumeratorIn(Spelled<static_cast<E>(EnumCount<E>() + kBeyond)>());
  } else {
    return "";
  }
}

// "EnumNames has a name for Timer::kSecond". The string lives as long as the thread.
std::string_view ClaimOfName(std::string_view type, const std::string& enumerator,
                             std::size_t number);

template <NamedEnum E>
[[gnu::cold, gnu::noinline]] std::string_view ClaimOfName(E value) {
  const std::array next = {UnnamedEnumerator<E, 0>(), UnnamedEnumerator<E, 1>(),
                           UnnamedEnumerator<E, 2>()};
  const auto number = static_cast<std::size_t>(value);
  const std::size_t beyond = number - EnumCount<E>();
  return ClaimOfName(TypeName<E>(), beyond < next.size() ? next[beyond] : "", number);
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_TEXT_UNNAMED_H_
