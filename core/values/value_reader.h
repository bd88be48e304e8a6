// Fills a value by its field list, from a reader that is compiled once. A source that uses it
// includes no library of JSON. core/text/json.h describes the format.
#ifndef STAMPEDE_CORE_VALUES_VALUE_READER_H_
#define STAMPEDE_CORE_VALUES_VALUE_READER_H_

#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "stampede/core/values/value_writer.h"

namespace stampede::internal {

// The reader stands at one value of its input, and keeps the first error with its place. A function
// returns false if the value does not fit, or after an error.
class ValueReader {
 public:
  using Names = std::span<const std::string_view>;

  virtual bool IsNull() const = 0;
  virtual void Null() = 0;
  virtual void Bool(bool& value) = 0;
  // A negative value is returned in two's complement.
  virtual bool Integer(std::int64_t least, std::uint64_t most, std::uint64_t& value) = 0;
  virtual bool Double(double& value) = 0;
  virtual bool Span(Duration& value) = 0;  // a number of microseconds, or text such as "5ms"
  virtual bool Name(Names names, std::size_t& index) = 0;
  virtual void NameList(Names names, std::uint64_t& bits) = 0;  // "a,b": a bit for each index
  virtual bool String(std::string& value) = 0;
  virtual void Node(NodeId& value) = 0;
  virtual void Replicas(ReplicaSet& value) = 0;

  // These check the shape of the value. Those that return a size return 0 if it does not fit.
  virtual void Fields(Names names) = 0;  // an object whose keys are among the names
  virtual void Parts(std::size_t count) = 0;
  virtual std::size_t List() = 0;
  virtual std::size_t Map(bool is_object) = 0;

  // These go to a part of the value. If they return true, Leave() goes back.
  virtual bool EnterField(std::string_view name) = 0;  // false, but no error, if it is missing
  virtual bool EnterElement(std::size_t index) = 0;    // of a list or an object
  virtual bool EnterKey(std::size_t index) = 0;        // of an object
  virtual bool EnterAlternative(Names names, std::size_t& index) = 0;
  virtual void Leave() = 0;

  // Reports that element `index` of a set, or the key of that of a map, equals an earlier one.
  virtual void StandsTwice(std::size_t index, bool is_map) = 0;

 protected:
  ~ValueReader() = default;
};

// Parses `json`, and gives `read` a reader of it. `where` is the place of `json`, for messages.
// Link stampede::json.
absl::Status ReadFromText(std::string_view json, const std::string& where,
                          absl::FunctionRef<void(ValueReader&)> read);

template <class T>
void ReadValue(ValueReader& in, T& value);

// Reads the part that the reader has gone to, if it has.
template <class T>
void ReadPart(bool entered, ValueReader& in, T& part) {
  if (!entered) return;
  ReadValue(in, part);
  in.Leave();
}

template <class Variant, std::size_t... kIndex>
void ReadAlternative(ValueReader& in, Variant& value, std::index_sequence<kIndex...>) {
  std::size_t index = 0;
  if (!in.EnterAlternative(kAlternativeNames<Variant>, index)) return;
  ((index == kIndex ? ReadPart(true, in, EmplaceDefault<kIndex>(value)) : void()), ...);
}

template <class Map>
void ReadMap(ValueReader& in, Map& map) {
  constexpr bool kIsObject = JsonKey<typename Map::key_type>;
  map.clear();
  for (std::size_t i = 0, size = in.Map(kIsObject); i < size; ++i) {
    std::pair<typename Map::key_type, typename Map::mapped_type> element{};
    if constexpr (kIsObject) {
      ReadPart(in.EnterKey(i), in, element.first);
      ReadPart(in.EnterElement(i), in, element.second);
    } else {
      ReadPart(in.EnterElement(i), in, element);
    }
    map.insert(std::move(element));
    if (map.size() != i + 1) return in.StandsTwice(i, true);
  }
}

// Not inlined: one copy serves all fields of a type.
template <class T>
[[gnu::noinline]] void ReadValue(ValueReader& in, T& value) {
  if constexpr (std::same_as<T, bool>) {
    in.Bool(value);
  } else if constexpr (NamedEnum<T>) {
    static constexpr auto kNames = EnumNames(T{});
    if (std::size_t index = 0; in.Name(kNames, index)) value = static_cast<T>(index);
  } else if constexpr (std::is_integral_v<T>) {
    std::uint64_t wide = 0;
    if (in.Integer(std::numeric_limits<T>::min(), std::numeric_limits<T>::max(), wide))
      value = static_cast<T>(wide);
  } else if constexpr (Real<T>) {
    if (double wide = 0; in.Double(wide)) value = static_cast<T>(wide);
  } else if constexpr (kIsNumber<T>) {
    typename T::Representation number = value.value();
    ReadValue(in, number);
    value = T(number);
  } else if constexpr (std::same_as<T, Duration>) {
    in.Span(value);
  } else if constexpr (TimeLike<T>) {
    std::int64_t microseconds = value.microseconds();
    ReadValue(in, microseconds);
    value = T(microseconds);
  } else if constexpr (std::same_as<T, std::string>) {
    in.String(value);
  } else if constexpr (std::same_as<T, Payload>) {
    if (std::string bytes; in.String(bytes)) value = Payload(std::move(bytes));
  } else if constexpr (std::same_as<T, NodeId>) {
    in.Node(value);
  } else if constexpr (std::same_as<T, ReplicaSet>) {
    in.Replicas(value);
  } else if constexpr (std::same_as<T, std::monostate>) {
    in.Null();
  } else if constexpr (requires { value.ReadData(in); }) {
    value.ReadData(in);
  } else if constexpr (requires { typename T::ReadFrom; }) {
    typename T::ReadFrom data;
    ReadValue(in, data);
    value.Assign(data);
  } else if constexpr (kIsSharedLog<T>) {
    std::vector<typename T::value_type> entries;
    ReadValue(in, entries);
    value = {};
    for (const auto& entry : entries) value.Append(entry);
  } else if constexpr (kIsOptional<T>) {
    value.reset();
    if (!in.IsNull()) ReadValue(in, EmplaceDefault(value));
  } else if constexpr (kIsVariant<T>) {
    ReadAlternative(in, value, std::make_index_sequence<std::variant_size_v<T>>());
  } else if constexpr (kIsTuple<T> || kIsArray<T>) {
    in.Parts(std::tuple_size_v<T>);
    [[maybe_unused]] std::size_t i = 0;
    std::apply([&](auto&... part) { (ReadPart(in.EnterElement(i++), in, part), ...); }, value);
  } else if constexpr (HasFields<T>) {
    [[maybe_unused]] const std::string_view* name = kFieldNames<T>.data();
    in.Fields(kFieldNames<T>);
    WithFields(value, [&](auto&... field) { (ReadPart(in.EnterField(*name++), in, field), ...); });
  } else if constexpr (SortedMap<T>) {
    ReadMap(in, value);
  } else {
    static_assert(Sequence<T>, "this type cannot be read from JSON");
    value.clear();
    for (std::size_t i = 0, size = in.List(); i < size && in.EnterElement(i); ++i) {
      typename T::value_type element{};
      ReadPart(true, in, element);
      if constexpr (SortedContainer<T>) {
        value.insert(std::move(element));
        if (value.size() != i + 1) return in.StandsTwice(i, false);
      } else {
        value.push_back(std::move(element));
      }
    }
  }
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_VALUES_VALUE_READER_H_
