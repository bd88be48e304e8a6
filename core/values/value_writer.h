// Takes a value apart by its field list, for a writer that is compiled once. A source that uses it
// includes no library of JSON. core/text/json.h describes the format.
#ifndef STAMPEDE_CORE_VALUES_VALUE_WRITER_H_
#define STAMPEDE_CORE_VALUES_VALUE_WRITER_H_

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/functional/function_ref.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/hash.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/payload.h"
#include "stampede/core/values/visit.h"

namespace stampede::internal {

// Gives the nodes of a part the names that they have in the run. The part's replicas begin at
// `first`. Its clients after the first `clients` are the sessions of replicas.
struct NodeShift {
  std::uint16_t first = 0;
  std::uint16_t clients = UINT16_MAX;
  STAMPEDE_FIELDS(NodeShift, first, clients)

  NodeId operator()(NodeId node) const {
    if (!node.is_client()) return NodeId::Replica(static_cast<std::uint16_t>(first + node.index()));
    if (node.index() < clients) return node;
    return NodeId::Replica(static_cast<std::uint16_t>(node.index() - clients));
  }
};

class ValueWriter {
 public:
  virtual void Null() = 0;
  virtual void Bool(bool value) = 0;
  virtual void Signed(std::int64_t value) = 0;
  virtual void Unsigned(std::uint64_t value) = 0;
  virtual void Double(double value) = 0;
  virtual void String(std::string_view value) = 0;
  virtual void Node(NodeId value) = 0;
  virtual void Enumerator(std::span<const std::string_view> /*all*/, std::string_view name) {
    String(name);
  }

  virtual void BeginList() = 0;
  virtual void BeginObject() = 0;
  virtual void Key(std::string_view name) = 0;  // of the next value
  virtual void NextIsKey() = 0;                 // the next value is the key of the one after it
  // Begins an object whose only key is `name` or, if that is empty, `index`.
  virtual void BeginAlternative(std::string_view name, std::size_t index) = 0;
  virtual void End() = 0;

  // Whether the next value is to be left out, with all its parts.
  bool Skips() { return picks_ && !Wants(); }
  virtual bool Wants() { return true; }

  // Of the entries first..last of a log, the first that the writer does not know from before.
  // `chain_at` is SharedLog::ChainAt. The list has begun.
  virtual std::uint64_t FirstWanted(std::uint64_t first, std::uint64_t /*last*/,
                                    absl::FunctionRef<std::uint64_t(std::uint64_t)> /*chain_at*/) {
    return first;
  }
  // The next value has this digest of its own, and what is written may show only a part of it.
  virtual void Digest(std::uint64_t) {}
  // Whether the next value, a service, is to be written as "state DIGEST" though it has fields.
  virtual bool WantsStateDigest() { return false; }

  // These three serve a writer that asks what a type can hold. It is given default values.
  // The alternative of the next value, a variant, that is to be written.
  virtual std::size_t Choose(std::span<const std::string_view> /*names*/, std::size_t held) {
    return held;
  }
  // Whether an empty optional is to get a value, or the open container one more element.
  virtual bool WantsExample() { return false; }
  // The next value writes itself, so another one of its type may have other parts.
  virtual void WritesItself() {}

  // That of the value that is being written.
  NodeShift& shift() { return shift_; }

 protected:
  ValueWriter() = default;
  // A writer that `picks` is asked before each value, and again and again until it is given one.
  explicit ValueWriter(bool picks) : picks_(picks) {}
  ~ValueWriter() = default;

 private:
  bool picks_ = false;
  NodeShift shift_;
};

// One line of JSON with what `write` writes. Link stampede::json.
std::string WrittenAsText(absl::FunctionRef<void(ValueWriter&)> write);

// A map with such keys is written as an object, any other map as a list of [key, value].
template <class K>
concept JsonKey = std::same_as<K, std::string> || std::same_as<K, NodeId> || NamedEnum<K> ||
    kIsNumber<K> ||(std::integral<K> && !std::same_as<K, bool>);

template <class T>
constexpr std::string_view ListedName() {
  if constexpr (HasFields<T>) return T::kTypeName;
  return {};
}

// The names of a variant's alternatives. One is empty if the type has no field list, or an earlier
// alternative has the same name.
template <class... Types>
constexpr auto AlternativeNames(const std::variant<Types...>*) {
  std::array<std::string_view, sizeof...(Types)> names = {ListedName<Types>()...};
  for (std::size_t i = 0; i < names.size(); ++i) {
    for (std::size_t earlier = 0; earlier < i; ++earlier) {
      if (names[earlier] == names[i]) names[i] = {};
    }
  }
  return names;
}
template <class Variant>
inline constexpr auto kAlternativeNames = AlternativeNames(static_cast<Variant*>(nullptr));

template <class T>
inline constexpr auto kFieldNames = T::FieldNames();

template <class T>
void WriteValue(ValueWriter& out, const T& value);

template <class T>
[[gnu::noinline]] void WriteDefault(ValueWriter& out);

template <class... Types>
void WriteDefaultAmong(const std::variant<Types...>*, std::size_t index, ValueWriter& out) {
  ((index-- == 0 ? WriteDefault<Types>(out) : void()), ...);
}

template <template <class...> class Tuple, class... Types>
void WriteDefaultParts(const Tuple<Types...>*, ValueWriter& out) {
  (WriteDefault<std::remove_cvref_t<Types>>(out), ...);
}

template <class T>
void WriteDefault(ValueWriter& out) {
  if constexpr (HasDefault<T>) {
    WriteValue(out, T());
  } else if (out.Skips()) {
    return;
  } else if constexpr (kIsTuple<T>) {
    out.BeginList();
    WriteDefaultParts(static_cast<T*>(nullptr), out);
    out.End();
  } else if constexpr (kIsVariant<T>) {
    const std::size_t index = out.Choose(kAlternativeNames<T>, 0);
    out.BeginAlternative(kAlternativeNames<T>[index], index);
    WriteDefaultAmong(static_cast<T*>(nullptr), index, out);
    out.End();
  } else {
    out.WritesItself();  // nothing is known of the type
    out.Null();
  }
}

template <class T>
void WriteOwnDigest([[maybe_unused]] ValueWriter& out, [[maybe_unused]] const T& value) {
  [[maybe_unused]] Hasher hasher;
  if constexpr (requires { value.AddTo(hasher); }) {
    value.AddTo(hasher);
    out.Digest(hasher.value());
  }
}

// Not inlined: one copy serves all fields of a type.
template <class T>
[[gnu::noinline]] void WriteValue(ValueWriter& out, const T& value) {
  if (out.Skips()) return;
  if constexpr (std::same_as<T, bool>) {
    out.Bool(value);
  } else if constexpr (requires { value.WriteData(out); }) {
    out.WritesItself();
    value.WriteData(out);
  } else if constexpr (requires { value.AsData(); }) {
    WriteOwnDigest(out, value);
    WriteValue(out, value.AsData());
  } else if constexpr (kIsSharedLog<T>) {
    WriteOwnDigest(out, value);
    WriteValue(out, value.Abridged());
  } else if constexpr (NamedEnum<T>) {
    static constexpr auto kNames = EnumNames(T{});
    out.Enumerator(kNames, EnumName(value));
  } else if constexpr (std::is_integral_v<T>) {
    std::is_signed_v<T> ? out.Signed(static_cast<std::int64_t>(value))
                        : out.Unsigned(static_cast<std::uint64_t>(value));
  } else if constexpr (Real<T>) {
    out.Double(static_cast<double>(value));
  } else if constexpr (kIsNumber<T>) {
    WriteValue(out, value.value());
  } else if constexpr (TimeLike<T>) {
    out.Signed(value.microseconds());
  } else if constexpr (TextLike<T>) {
    out.String(value);
  } else if constexpr (std::same_as<T, Payload>) {
    out.String(value.bytes());
  } else if constexpr (std::same_as<T, std::monostate>) {
    out.Null();
  } else if constexpr (std::same_as<T, NodeId>) {
    out.Node(out.shift()(value));
  } else if constexpr (std::same_as<T, ReplicaSet>) {
    out.BeginList();
    for (const NodeId replica : value) WriteValue(out, replica);
    if (out.WantsExample()) WriteDefault<NodeId>(out);
    out.End();
  } else if constexpr (kIsOptional<T>) {
    if (value.has_value()) return WriteValue(out, *value);
    out.WantsExample() ? WriteDefault<typename T::value_type>(out) : out.Null();
  } else if constexpr (kIsVariant<T>) {
    const std::size_t index = out.Choose(kAlternativeNames<T>, value.index());
    out.BeginAlternative(kAlternativeNames<T>[index], index);
    if (index == value.index()) {
      Visit([&](const auto& alternative) { WriteValue(out, alternative); }, value);
    } else {
      WriteDefaultAmong(&value, index, out);
    }
    out.End();
  } else if constexpr (kIsTuple<T>) {
    out.BeginList();
    std::apply([&](const auto&... part) { (WriteValue(out, part), ...); }, value);
    out.End();
  } else if constexpr (HasFields<T>) {
    [[maybe_unused]] const std::string_view* name = kFieldNames<T>.data();
    out.BeginObject();
    WithFields(value,
               [&](const auto&... field) { ((out.Key(*name++), WriteValue(out, field)), ...); });
    out.End();
  } else if constexpr (requires {
                         { value.ToString() } -> std::same_as<std::string>;
                       }) {
    WriteOwnDigest(out, value);
    out.String(value.ToString());
  } else if constexpr (SortedMap<T>) {
    constexpr bool kIsObject = JsonKey<typename T::key_type>;
    kIsObject ? out.BeginObject() : out.BeginList();
    for (const auto& [key, mapped] : value) {
      kIsObject ? out.NextIsKey() : out.BeginList();
      WriteValue(out, key);
      WriteValue(out, mapped);
      if (!kIsObject) out.End();
    }
    if (out.WantsExample()) {
      kIsObject ? out.NextIsKey() : out.BeginList();
      WriteDefault<typename T::key_type>(out);
      WriteDefault<typename T::mapped_type>(out);
      if (!kIsObject) out.End();
    }
    out.End();
  } else {
    static_assert(Sequence<T>, "give the type a STAMPEDE_FIELDS list");
    out.BeginList();
    for (const typename T::value_type& element : value) WriteValue(out, element);
    if (out.WantsExample()) WriteDefault<typename T::value_type>(out);
    out.End();
  }
}

// The entries of a SharedLog from `first` on, as a list. It takes the time of those that the writer
// wants.
template <class Log>
struct LogEntries {
  const Log* log = nullptr;
  std::uint64_t first = 0;

  void WriteData(ValueWriter& out) const {
    out.BeginList();
    const auto chain_at = [this](std::uint64_t at) { return log->ChainAt(at); };
    for (auto at = out.FirstWanted(first, log->size(), chain_at); at <= log->size(); ++at)
      WriteValue(out, log->At(at));
    if (out.WantsExample()) WriteDefault<std::remove_cvref_t<decltype(log->At(0))>>(out);
    out.End();
  }
};

// A SharedLog from `first` on, as files hold it.
template <class Log>
struct LogView {
  LogView(const Log& log, std::uint64_t first)
      : size(log.size()), dropped(first - 1), entries{&log, first} {}

  std::uint64_t size;
  std::uint64_t dropped;
  LogEntries<Log> entries;
  STAMPEDE_FIELDS(LogView, size, dropped, entries)
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_VALUES_VALUE_WRITER_H_
