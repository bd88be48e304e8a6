// What a node of an older version sees of a value: the same as after its way over the wire.
#ifndef STAMPEDE_CORE_WIRE_OLDER_H_
#define STAMPEDE_CORE_WIRE_OLDER_H_

#include <concepts>
#include <cstdint>
#include <tuple>
#include <type_traits>
#include <utility>

#include "stampede/core/fingerprint.h"
#include "stampede/core/versions.h"
#include "stampede/core/wire/wire.h"

namespace stampede {
namespace internal {

// Whether T or a type in it has a STAMPEDE_SINCE. `Owners` are as in HasWireForm().
template <class T, class... Owners>
constexpr bool HoldsAddedFields();
template <class... Owners, template <class...> class List, class... Types>
constexpr bool SomeHoldAddedFields(const List<Types...>*) {
  return (HoldsAddedFields<std::remove_cvref_t<Types>, Owners...>() || ...);
}
template <class T, class... Owners>
constexpr bool HoldsAddedFields() {
  if constexpr (WireScalar<T> || (std::same_as<T, Owners> || ...)) {
    return false;
  } else if constexpr (HasWireHook<T>) {
    return HoldsAddedFields<WireDataOf<T>, T, Owners...>();
  } else if constexpr (WireLog<T>) {
    return HoldsAddedFields<LogEntryOf<T>, Owners...>();
  } else if constexpr (HasFields<T>) {
    return HasAddedFields<T> ||
           SomeHoldAddedFields<T, Owners...>(static_cast<const FieldTypesOf<T>*>(nullptr));
  } else if constexpr (kIsVariant<T> || kIsTuple<T>) {
    return SomeHoldAddedFields<Owners...>(static_cast<const T*>(nullptr));
  } else if constexpr (kIsOptional<T> || kIsArray<T>) {
    return HoldsAddedFields<typename T::value_type, Owners...>();
  } else if constexpr (WireContainer<T>) {
    return HoldsAddedFields<typename WireElement<T>::Type, Owners...>();
  } else {
    return false;
  }
}

}  // namespace internal

// Gives each field in `value` that came after `version` its default.
template <class T>
void ForgetNewerFields([[maybe_unused]] T& value, [[maybe_unused]] std::uint32_t version) {
  [[maybe_unused]] const auto forget = [&](auto&... part) {
    (ForgetNewerFields(part, version), ...);
  };
  if constexpr (!internal::HoldsAddedFields<T>()) {
    return;
  } else if constexpr (internal::HasWireHook<T>) {
    internal::WireDataOf<T> data = value.ToWire();
    forget(data);
    value.FromWire(std::move(data));
  } else if constexpr (internal::WireLog<T>) {
    const T whole = value;
    value.StartAfter(whole.dropped(), whole.dropped() > 0 ? whole.ChainAt(whole.dropped()) : 0);
    for (std::uint64_t place = whole.dropped() + 1; place <= whole.size(); ++place) {
      internal::LogEntryOf<T> entry = whole.At(place);
      forget(entry);
      value.Append(entry);
    }
  } else if constexpr (HasFields<T>) {
    T defaults{};
    const std::uint32_t* since = kFieldVersions<T>.data();
    WithFields(value, [&](auto&... field) {
      WithFields(defaults, [&](auto&... absent) {
        ((*since++ > version ? void(field = std::move(absent)) : forget(field)), ...);
      });
    });
  } else if constexpr (kIsOptional<T>) {
    if (value.has_value()) forget(*value);
  } else if constexpr (kIsVariant<T>) {
    internal::Visit(forget, value);
  } else if constexpr (kIsTuple<T>) {
    std::apply(forget, value);
  } else if constexpr (kIsArray<T>) {
    for (auto& element : value) forget(element);
  } else {
    const T whole = value;
    value.clear();
    for (typename internal::WireElement<T>::Type element : whole) {
      forget(element);
      if constexpr (SortedContainer<T>) {
        value.insert(std::move(element));
      } else {
        value.push_back(std::move(element));
      }
    }
  }
}

// `disk` is what an earlier `version` has made of `newer` by edits. The added fields come back
// wherever that version has changed nothing: in tables key by key, elsewhere field by field.
template <HasFields Durable>
void RestoreNewerFields(Durable& disk, const Durable& newer, std::uint32_t version) {
  const auto is_unchanged = [version](auto before, const auto& now) {
    ForgetNewerFields(before, version);
    return Fingerprint(before) == Fingerprint(now);
  };
  const auto restore = [&]<class Field>(Field& field, const Field& before, std::uint32_t since) {
    if (since > version || is_unchanged(before, field)) {
      field = before;
    } else if constexpr (requires { typename Field::mapped_type; }) {
      Field merged;
      for (const auto& [key, value] : std::as_const(field)) {
        const auto old = before.find(key);
        merged.insert(
            {key, old != before.end() && is_unchanged(old->second, value) ? old->second : value});
      }
      field = std::move(merged);
    }
  };
  const std::uint32_t* since = kFieldVersions<Durable>.data();
  WithFields(disk, [&](auto&... field) {
    WithFields(newer, [&](const auto&... before) { (restore(field, before, *since++), ...); });
  });
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_WIRE_OLDER_H_
