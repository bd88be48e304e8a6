// Stable fingerprints of values, derived from their field lists.
#ifndef STAMPEDE_CORE_FINGERPRINT_H_
#define STAMPEDE_CORE_FINGERPRINT_H_

#include <cstddef>
#include <cstdint>
#include <tuple>
#include <type_traits>
#include <variant>

#include "stampede/core/fields.h"
#include "stampede/core/hash.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/visit.h"
#include "stampede/core/versions.h"

namespace stampede {

template <class T>
std::uint64_t Fingerprint(const T& value);

// Adds `value` to `hasher`. A type with its own digest (such as a log's chain hash) defines `void
// AddTo(Hasher&) const`. Other types are hashed by their structure. Linear in the size of the
// value.
template <class T>
inline void AddFingerprint(Hasher& hasher, const T& value) {
  if constexpr (requires { value.AddTo(hasher); }) {
    value.AddTo(hasher);
  } else if constexpr (std::is_enum_v<T> || std::is_integral_v<T>) {
    hasher.Add(static_cast<std::uint64_t>(value));
  } else if constexpr (internal::Real<T>) {
    hasher.Add(internal::BitsOfReal(value));
  } else if constexpr (kIsNumber<T>) {
    hasher.Add(static_cast<std::uint64_t>(value.value()));
  } else if constexpr (TimeLike<T>) {
    hasher.Add(static_cast<std::uint64_t>(value.microseconds()));
  } else if constexpr (std::same_as<T, NodeId>) {
    hasher.Add(std::uint64_t{value.code()});
  } else if constexpr (std::same_as<T, ReplicaSet>) {
    hasher.Add(value.bits());
  } else if constexpr (TextLike<T>) {
    hasher.Add(std::string_view(value));
  } else if constexpr (kIsOptional<T>) {
    hasher.Add(std::uint64_t{value.has_value()});
    if (value.has_value()) AddFingerprint(hasher, *value);
  } else if constexpr (kIsVariant<T>) {
    hasher.Add(std::uint64_t{value.index()});
    internal::Visit([&](const auto& alternative) { AddFingerprint(hasher, alternative); }, value);
  } else if constexpr (kIsTuple<T>) {
    std::apply([&](const auto&... part) { (AddFingerprint(hasher, part), ...); }, value);
  } else if constexpr (Sequence<T>) {
    hasher.Add(std::uint64_t{std::ranges::size(value)});
    for (const auto& element : value) AddFingerprint(hasher, element);
  } else if constexpr (HasAddedFields<T>) {
    // An added field counts only where it differs from its default. So a program that lacks the
    // field has the same fingerprints, in its records and in the chains of its logs.
    std::size_t place = 0;
    const auto add = [&](const auto& field, const auto& absent) {
      if (kFieldVersions<T>[place++] == 1) return AddFingerprint(hasher, field);
      const std::uint64_t own = stampede::Fingerprint(field);
      if (own == stampede::Fingerprint(absent)) return;
      static constexpr auto kNames = T::FieldNames();
      hasher.Add(kNames[place - 1]);
      hasher.Add(own);
    };
    const T defaults{};
    WithFields(value, [&](const auto&... field) {
      WithFields(defaults, [&](const auto&... absent) { (add(field, absent), ...); });
    });
  } else if constexpr (!std::same_as<T, std::monostate>) {
    static_assert(HasFields<T>, "give the type a STAMPEDE_FIELDS list");
    WithFields(value, [&](const auto&... field) { (AddFingerprint(hasher, field), ...); });
  }
}

template <class T>
std::uint64_t Fingerprint(const T& value) {
  Hasher hasher;
  AddFingerprint(hasher, value);
  return hasher.value();
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_FINGERPRINT_H_
