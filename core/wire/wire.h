// Converts values to and from bytes, using their field lists. A value that was read back is equal
// to the original and has its fingerprint. The bytes hold no names: schema.h tells whether two
// programs mean the same by them. Bytes are of one version, and lack the fields of later ones.
//
// All field types of core/fields.h have such a form, but for a class with a digest of its own and a
// struct with STAMPEDE_LEFT_OUT. These say what to send:
//
//   Data ToWire() const;       // Data is any type with a wire form
//   bool FromWire(Data data);  // false if no value gives this data
#ifndef STAMPEDE_CORE_WIRE_WIRE_H_
#define STAMPEDE_CORE_WIRE_WIRE_H_

#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "stampede/core/contract/unlisted_member.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/kv/service.h"
#include "stampede/core/log/shared_log.h"
#include "stampede/core/process/check.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/payload.h"
#include "stampede/core/values/visit.h"
#include "stampede/core/versions.h"
#include "stampede/core/wire/bytes.h"

namespace stampede {
namespace internal {

template <class T>
concept HasWireHook = requires(const T& value) {
  value.ToWire();
};
template <class T>
using WireDataOf = std::remove_cvref_t<decltype(std::declval<const T&>().ToWire())>;

template <class Entry>
Entry EntryOfLog(const SharedLog<Entry>*);
template <class T>
using LogEntryOf = decltype(EntryOfLog(static_cast<const T*>(nullptr)));
template <class T>
concept WireLog = !HasWireHook<T> && sizeof(T) == sizeof(SharedLog<LogEntryOf<T>>);

template <class T>
concept WireStruct = !HasWireHook<T> && HasFields<T> && !requires {
  T::kLeftOutMembers;
};
template <class T>
using FieldTypesOf = decltype(WithFields(std::declval<const T&>(), ListTypes()));

template <class T>
concept WireScalar =
    std::is_integral_v<T> || NamedEnum<T> || Real<T> || kIsNumber<T> || TimeLike<T> ||
    std::same_as<T, NodeId> || std::same_as<T, ReplicaSet> || std::same_as<T, std::string> ||
    std::same_as<T, Payload> || std::same_as<T, std::monostate> || std::same_as<T, ServiceHandle>;

// The elements of a map have a constant key, which cannot be read into.
template <class T>
struct WireElement {
  using Type = typename T::value_type;
};
template <SortedMap T>
struct WireElement<T> {
  using Type = std::pair<typename T::key_type, typename T::mapped_type>;
};
template <class T>
concept HasElementType = requires {
  typename T::value_type;
};
template <class T>
concept WireContainer =
    Sequence<T> && HasElementType<T> && !HasFields<T> &&
    (
        requires(T list, typename WireElement<T>::Type element) { list.push_back(element); } ||
        requires(T set, typename WireElement<T>::Type element) { set.insert(element); });

// `Owners` are the structs around T. They end the recursion for a struct that contains itself.
template <class T, class... Owners>
constexpr bool HasWireForm();
template <class... Owners, template <class...> class List, class... Types>
constexpr bool AllHaveWireForm(const List<Types...>*) {
  return (HasWireForm<std::remove_cvref_t<Types>, Owners...>() && ...);
}
template <class T, class... Owners>
constexpr bool HasWireForm() {
  if constexpr (WireScalar<T> || (std::same_as<T, Owners> || ...)) {
    return true;
  } else if constexpr (HasWireHook<T>) {
    return HasWireForm<WireDataOf<T>, T, Owners...>();
  } else if constexpr (WireLog<T>) {
    return HasWireForm<LogEntryOf<T>, Owners...>();
  } else if constexpr (WireStruct<T>) {
    return ListsAllMembers<T>::kValue &&
           AllHaveWireForm<T, Owners...>(static_cast<const FieldTypesOf<T>*>(nullptr));
  } else if constexpr (kIsVariant<T> || kIsTuple<T>) {
    return AllHaveWireForm<Owners...>(static_cast<const T*>(nullptr));
  } else if constexpr (kIsOptional<T> || kIsArray<T>) {
    return HasWireForm<typename T::value_type, Owners...>();
  } else if constexpr (WireContainer<T>) {
    return HasWireForm<typename WireElement<T>::Type, Owners...>();
  } else {
    return false;
  }
}

}  // namespace internal

template <class T>
void Encode(WireWriter& out, const T& value);
// After an error of `in`, `value` is unspecified.
template <class T>
void Decode(WireReader& in, T& value);

namespace internal {

// Whether `version` has the field at this place of T's field list.
template <class T>
constexpr bool HasFieldAt([[maybe_unused]] std::uint32_t version,
                          [[maybe_unused]] std::size_t place) {
  if constexpr (HasAddedFields<T>) {
    return kFieldVersions<T>[place] <= version;
  } else {
    return true;
  }
}

// An element without bytes gets one, so that the size of the input bounds every count.
template <class T>
void EncodeElement(WireWriter& out, const T& element) {
  const std::size_t before = out.size();
  Encode(out, element);
  if (out.size() == before) out.Unsigned(0);
}
// Reads a count and as many elements, and gives each to `take`.
template <class T, class Take>
void DecodeElements(WireReader& in, const Take& take) {
  in.Enter();
  for (std::size_t left = in.Count(); left > 0 && in.ok(); --left) {
    const std::size_t before = in.rest().size();
    T element{};
    Decode(in, element);
    if (in.rest().size() == before) in.Unsigned(0);
    if (in.ok()) take(std::move(element));
  }
  in.Leave();
}

// The entries after position `after`, and the other way round.
template <class Entry>
void EncodeEntries(WireWriter& out, const SharedLog<Entry>& log, std::uint64_t after) {
  out.Unsigned(log.size() - after);
  while (after < log.size()) EncodeElement(out, log.At(++after));
}
template <class Entry>
void DecodeEntries(WireReader& in, SharedLog<Entry>& log) {
  DecodeElements<Entry>(in, [&log](const Entry& entry) { log.Append(entry); });
}

template <class T>
void EncodeScalar(WireWriter& out, const T& value) {
  if constexpr (std::is_enum_v<T>) {
    // DecodeScalar() refuses any other, so a server would acknowledge a write that it cannot read
    // again.
    STAMPEDE_CHECK(IsNamed(value) || value == T{},
                   "EnumNames names each value that is sent or stored");
  }
  if constexpr (std::is_enum_v<T> || std::is_unsigned_v<T> || std::same_as<T, char>) {
    // Processors differ in the sign of char.
    using Bits = std::conditional_t<std::same_as<T, char>, unsigned char, std::uint64_t>;
    out.Unsigned(static_cast<Bits>(value));
  } else if constexpr (std::is_integral_v<T>) {
    out.Signed(value);
  } else if constexpr (Real<T>) {
    out.Fixed(BitsOfReal(value), sizeof(T));
  } else if constexpr (kIsNumber<T>) {
    EncodeScalar(out, value.value());
  } else if constexpr (TimeLike<T>) {
    out.Signed(value.microseconds());
  } else if constexpr (std::same_as<T, NodeId>) {
    out.Node(value);
  } else if constexpr (std::same_as<T, ReplicaSet>) {
    out.Unsigned(value.bits());
  } else if constexpr (std::same_as<T, std::string>) {
    out.String(value);
  } else if constexpr (std::same_as<T, Payload>) {
    out.String(value.bytes());
  } else if constexpr (std::same_as<T, ServiceHandle>) {
    value.Save(out);
  }
}

template <class T>
void DecodeScalar(WireReader& in, T& value) {
  if constexpr (std::is_enum_v<T>) {
    // An enum without enumerators still has its zero.
    value = static_cast<T>(in.Unsigned(EnumCount<T>() == 0 ? 0 : EnumCount<T>() - 1));
  } else if constexpr (std::same_as<T, char>) {
    value = static_cast<char>(in.Unsigned(0xFF));
  } else if constexpr (std::is_unsigned_v<T>) {
    value = static_cast<T>(in.Unsigned(std::numeric_limits<T>::max()));
  } else if constexpr (std::is_integral_v<T>) {
    const std::int64_t wide = in.Signed();
    value = static_cast<T>(wide);
    if (value != wide) in.Fail();
  } else if constexpr (Real<T>) {
    using Bits = std::conditional_t<sizeof(T) == 8, std::uint64_t, std::uint32_t>;
    value = std::bit_cast<T>(static_cast<Bits>(in.Fixed(sizeof(T))));
  } else if constexpr (kIsNumber<T>) {
    typename T::Representation number{};
    DecodeScalar(in, number);
    value = T(number);
  } else if constexpr (TimeLike<T>) {
    value = T(in.Signed());
  } else if constexpr (std::same_as<T, NodeId>) {
    value = in.Node();
  } else if constexpr (std::same_as<T, ReplicaSet>) {
    value = ReplicaSet::OfBits(in.Unsigned(ReplicaSet::First(in.scene().replicas).bits()));
  } else if constexpr (std::same_as<T, std::string>) {
    value = in.String();
  } else if constexpr (std::same_as<T, Payload>) {
    const std::string_view bytes = in.String();
    value = bytes.empty() ? Payload() : Payload(std::string(bytes));
  } else if constexpr (std::same_as<T, ServiceHandle>) {
    value.Load(in);
  }
}

template <class Variant, std::size_t... kIndex>
void DecodeAlternative(WireReader& in, Variant& value, std::index_sequence<kIndex...>) {
  const std::uint64_t index = in.Unsigned(sizeof...(kIndex) - 1);
  ((index == kIndex ? Decode(in, EmplaceDefault<kIndex>(value)) : void()), ...);
}

}  // namespace internal

template <class T>
void Encode(WireWriter& out, const T& value) {
  if constexpr (internal::WireScalar<T>) {
    internal::EncodeScalar(out, value);
  } else if constexpr (internal::HasWireHook<T>) {
    Encode(out, value.ToWire());
  } else if constexpr (internal::WireLog<T>) {
    out.Unsigned(value.dropped());
    if (value.dropped() > 0) out.Fixed(value.ChainAt(value.dropped()));
    internal::EncodeEntries(out, value, value.dropped());
  } else if constexpr (internal::WireStruct<T> && HasAddedFields<T>) {
    std::size_t place = 0;
    WithFields(value, [&](const auto&... field) {
      ((internal::HasFieldAt<T>(out.version(), place++) ? Encode(out, field) : void()), ...);
    });
  } else if constexpr (internal::WireStruct<T>) {
    WithFields(value, [&](const auto&... field) { (Encode(out, field), ...); });
  } else if constexpr (kIsOptional<T>) {
    out.Unsigned(value.has_value() ? 1 : 0);
    if (value.has_value()) Encode(out, *value);
  } else if constexpr (kIsVariant<T>) {
    out.Unsigned(value.index());
    internal::Visit([&](const auto& alternative) { Encode(out, alternative); }, value);
  } else if constexpr (kIsTuple<T>) {
    std::apply([&](const auto&... part) { (Encode(out, part), ...); }, value);
  } else if constexpr (kIsArray<T>) {
    for (const auto& element : value) Encode(out, element);
  } else if constexpr (internal::WireContainer<T>) {
    out.Unsigned(std::ranges::size(value));
    for (const typename T::value_type& element : value) internal::EncodeElement(out, element);
  } else {
    static_assert(internal::WireScalar<T>,
                  "a server cannot send or store this type, because it has a digest of its own or "
                  "members that are left out: give it ToWire() and FromWire() (core/wire/wire.h)");
  }
}

template <class T>
void Decode(WireReader& in, T& value) {
  if constexpr (internal::WireScalar<T>) {
    internal::DecodeScalar(in, value);
  } else if constexpr (internal::HasWireHook<T>) {
    internal::WireDataOf<T> data{};
    in.Enter();
    if (in.ok()) Decode(in, data);
    in.Leave();
    if (in.ok() && !value.FromWire(std::move(data))) in.Fail();
  } else if constexpr (internal::WireLog<T>) {
    // Positions must not wrap around, however many entries follow.
    const std::uint64_t dropped = in.Unsigned(std::uint64_t{1} << 62);
    value.StartAfter(dropped, dropped > 0 ? in.Fixed() : 0);
    internal::DecodeEntries(in, value);
  } else if constexpr (internal::WireStruct<T> && HasAddedFields<T>) {
    value = T{};
    std::size_t place = 0;
    WithFields(value, [&](auto&... field) {
      ((internal::HasFieldAt<T>(in.scene().version, place++) ? Decode(in, field) : void()), ...);
    });
  } else if constexpr (internal::WireStruct<T>) {
    WithFields(value, [&](auto&... field) { (Decode(in, field), ...); });
  } else if constexpr (kIsOptional<T>) {
    value.reset();
    if (in.Unsigned(1) == 1) Decode(in, internal::EmplaceDefault(value));
  } else if constexpr (kIsVariant<T>) {
    internal::DecodeAlternative(in, value, std::make_index_sequence<std::variant_size_v<T>>());
  } else if constexpr (kIsTuple<T>) {
    std::apply([&](auto&... part) { (Decode(in, part), ...); }, value);
  } else if constexpr (kIsArray<T>) {
    for (auto& element : value) Decode(in, element);
  } else if constexpr (internal::WireContainer<T>) {
    using Element = typename internal::WireElement<T>::Type;
    value.clear();
    internal::DecodeElements<Element>(in, [&](Element&& element) {
      if constexpr (SortedContainer<T>) {
        const std::size_t before = value.size();
        value.insert(std::move(element));
        if (value.size() == before) in.Fail();
      } else {
        value.push_back(std::move(element));
      }
    });
  } else {
    static_assert(internal::WireScalar<T>, "give the type ToWire() and FromWire()");
  }
}

template <class T>
std::string Encoded(const T& value, std::uint32_t version = kEveryVersion) {
  std::string bytes;
  WireWriter out(bytes, version);
  Encode(out, value);
  return bytes;
}

// Whether `bytes` are exactly one value.
template <class T>
[[nodiscard]] bool DecodeAll(std::string_view bytes, T& value, const WireScene& scene = {}) {
  WireReader in(bytes, scene);
  Decode(in, value);
  return in.done();
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_WIRE_WIRE_H_
