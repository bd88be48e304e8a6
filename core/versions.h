// The versions of a protocol, and the fields that they have added (docs/upgrades.md).
//
//   static constexpr Versions kVersions = {.oldest = 1, .newest = 2};  // in the protocol
//
//   struct Put {
//     std::string key;
//     int ticket = 0;
//     STAMPEDE_FIELDS(Put, key, ticket)
//     STAMPEDE_SINCE(2, ticket)
//   };
//
// Each start of a node has a version. Whoever runs the node sets it as Context::version, where its
// steps find it.
#ifndef STAMPEDE_CORE_VERSIONS_H_
#define STAMPEDE_CORE_VERSIONS_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <type_traits>
#include <utility>

#include "stampede/core/fields.h"

namespace stampede {

inline constexpr std::uint32_t kMostVersion = 255;

// The versions that this program can act as.
struct Versions {
  std::uint32_t oldest = 1;
  std::uint32_t newest = 1;
  bool rolls_back = false;  // a node may go back to the version before
  STAMPEDE_FIELDS(Versions, oldest, newest, rolls_back)

  constexpr bool IsValid() const {
    return 1 <= oldest && oldest <= newest && newest <= kMostVersion;
  }
  constexpr bool Has(std::uint32_t version) const { return oldest <= version && version <= newest; }
  constexpr bool are_several() const { return oldest < newest; }
};

// Context needs the versions, and the table of the contract needs Context.
template <class P>
inline constexpr bool kHasVersions = requires {
  typename std::bool_constant<P::kVersions.IsValid()>;
};
template <class P>
inline constexpr Versions kVersionsOf = [] {
  if constexpr (kHasVersions<P>) {
    static_assert(P::kVersions.IsValid(), "kVersions: 1 <= oldest <= newest <= 255");
    return P::kVersions;
  } else {
    return Versions();
  }
}();

namespace internal {

template <std::uint32_t kVersion>
struct VersionTag {};

template <class T, std::uint32_t kVersion, class Array>
constexpr void NoteAddedFields(Array& versions) {
  if constexpr (requires { T::AddedFields(VersionTag<kVersion>()); }) {
    constexpr auto kNames = T::FieldNames();
    constexpr auto kAdded = T::AddedFields(VersionTag<kVersion>());
    static_assert(std::ranges::count_if(kNames,
                                        [&](std::string_view name) {
                                          return std::ranges::count(kAdded, name) > 0;
                                        }) == std::ssize(kAdded),
                  "STAMPEDE_SINCE names a field that STAMPEDE_FIELDS lacks");
    for (std::size_t i = 0; i < kNames.size(); ++i) {
      if (std::ranges::count(kAdded, kNames[i]) > 0) versions[i] = kVersion;
    }
  }
}

template <class T, std::uint32_t... kVersion>
constexpr auto FieldVersions(std::integer_sequence<std::uint32_t, kVersion...>) {
  std::array<std::uint32_t, T::FieldNames().size()> versions = {};
  for (std::uint32_t& version : versions) version = 1;
  [[maybe_unused]] const std::array<bool, sizeof...(kVersion)> each = {
      (NoteAddedFields<T, kVersion>(versions), true)...};
  return versions;
}

}  // namespace internal

// Whether the struct itself has a STAMPEDE_SINCE.
template <class T>
concept HasAddedFields = HasFields<T> && requires(const T* value) {
  StampedeAddsFields(value, value);
};

// For each field of T, the version that brought it.
template <HasFields T>
inline constexpr auto kFieldVersions = internal::FieldVersions<T>(
    std::make_integer_sequence<std::uint32_t, HasAddedFields<T> ? kMostVersion + 1 : 0>());

}  // namespace stampede

// Follows STAMPEDE_FIELDS, once for each version that added fields. Where such a field is absent,
// it has the value that it has in a default-constructed struct.
#define STAMPEDE_SINCE(version, ...)                                                             \
  static_assert(2 <= (version) && (version) <= ::stampede::kMostVersion,                         \
                "STAMPEDE_SINCE takes a version from 2 to 255");                                 \
  template <class StampedeSelf>                                                                  \
  friend void StampedeAddsFields(const FieldsOwner*, const StampedeSelf*);                       \
  static constexpr auto AddedFields(::stampede::internal::VersionTag<(version)>) {               \
    return ::stampede::SplitFieldNames<::stampede::CountFieldNames(#__VA_ARGS__)>(#__VA_ARGS__); \
  }

#endif  // STAMPEDE_CORE_VERSIONS_H_
