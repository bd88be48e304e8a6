// Detects a member that neither STAMPEDE_FIELDS nor STAMPEDE_LEFT_OUT names. It would be in no
// fingerprint, trace or message, and a server would not store it.
#ifndef STAMPEDE_CORE_CONTRACT_UNLISTED_MEMBER_H_
#define STAMPEDE_CORE_CONTRACT_UNLISTED_MEMBER_H_

#include <algorithm>
#include <cstddef>
#include <type_traits>
#include <utility>

#include "stampede/core/fields.h"

namespace stampede::internal {

// Initializes a member of T. It does not convert to a base class or an array, so by brace elision
// it initializes their members one by one.
template <class T>
struct AnyMemberOf {
  template <class Member>
  // NOLINTNEXTLINE(google-explicit-constructor)
  requires(!std::is_base_of_v<Member, T>) operator Member() const;
};
// Initializes a base class of T whose members cannot be counted that way.
template <class T>
struct ClosedBaseOf {
  template <class Base>
  requires(std::is_base_of_v<Base, T> && !std::is_same_v<Base, T> &&
           (std::is_empty_v<Base> || !std::is_aggregate_v<Base>))
  operator Base() const;  // NOLINT(google-explicit-constructor)
};
template <class T>
struct AnyBaseOf {
  template <class Base>
  // NOLINTNEXTLINE(google-explicit-constructor)
  requires(std::is_base_of_v<Base, T> && !std::is_same_v<Base, T>) operator Base() const;
};
template <std::size_t, class T>
using Each = T;

template <class T, class... Initializers>
concept InitializedBy = requires {
  T{Initializers()...};
};

// Whether the aggregate has `kCount` more members than `Taken` initialize.
template <class T, std::size_t kCount, class... Taken>
constexpr bool HasMembers() {
  if constexpr (kCount == 0) {
    return true;
  } else if constexpr (!InitializedBy<T, AnyBaseOf<T>>) {
    return []<std::size_t... kIndex>(std::index_sequence<kIndex...>) {
      return InitializedBy<T, Each<kIndex, AnyMemberOf<T>>...>;
    }
    (std::make_index_sequence<kCount>());
  } else if constexpr (InitializedBy<T, Taken..., ClosedBaseOf<T>>) {
    return HasMembers<T, kCount, Taken..., ClosedBaseOf<T>>();
  } else if constexpr (InitializedBy<T, Taken..., AnyMemberOf<T>>) {
    return HasMembers<T, kCount - 1, Taken..., AnyMemberOf<T>>();
  } else {
    return false;
  }
}

template <class T>
constexpr std::size_t RepeatedFields() {
  const auto names = T::FieldNames();
  std::size_t count = 0;
  for (auto name = names.begin(); name != names.end(); ++name)
    count += std::find(names.begin(), name, *name) == name ? 0u : 1u;
  return count;
}

template <class T>
inline constexpr std::size_t kElements = 1;
template <class T, std::size_t kSize>
inline constexpr std::size_t kElements<T[kSize]> = kSize* kElements<T>;

// The count is exact for an aggregate. Private members show only by the size of their class.
template <class T, class... Named>
constexpr bool HasMoreThan(TypeList<Named...>) {
  constexpr std::size_t kMostBytes =
      (((sizeof(Named) + alignof(T) - 1) / alignof(T) * alignof(T)) + ... + 0);
  constexpr std::size_t kNamed = (kElements<Named> + ... + 0);
  // A large C array would exceed the compiler's limits. A member with the type of a base class
  // would be counted as its members.
  if constexpr (std::is_aggregate_v<T> && kNamed <= 200 &&
                !(std::is_base_of_v<std::remove_all_extents_t<Named>, T> || ...)) {
    if (HasMembers<T, kNamed - RepeatedFields<T>() + 1>()) return true;
    if (!InitializedBy<T, AnyBaseOf<T>>) return false;
  }
  return !std::is_empty_v<T> && !std::is_polymorphic_v<T> && sizeof(T) > kMostBytes;
}

template <class... Fields, class... LeftOut>
TypeList<Fields..., LeftOut...> JoinedTypes(TypeList<Fields...>, TypeList<LeftOut...>);

template <HasFields T>
constexpr bool HasUnlistedMember() {
  using Fields = decltype(WithFields(std::declval<const T&>(), ListTypes()));
  if constexpr (requires { T::kLeftOutMembers; }) {
    using LeftOut = decltype(std::declval<const T&>().CallWithLeftOut(ListTypes()));
    return HasMoreThan<T>(decltype(JoinedTypes(Fields(), LeftOut()))());
  } else {
    return HasMoreThan<T>(Fields());
  }
}

template <class T>
struct ListsAllMembers {
  static constexpr bool kValue = !HasUnlistedMember<T>();
  static_assert(kValue,
                "this type has a member that STAMPEDE_FIELDS lacks: list it, or name it in "
                "STAMPEDE_LEFT_OUT");
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_CONTRACT_UNLISTED_MEMBER_H_
