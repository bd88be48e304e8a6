// Parses configuration fields in the syntax of --set, and describes them for listings. Link
// stampede::json.
#ifndef STAMPEDE_CORE_TEXT_SETTING_TEXT_H_
#define STAMPEDE_CORE_TEXT_SETTING_TEXT_H_

#include <concepts>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "stampede/core/text/setting_info.h"
#include "stampede/core/values/value_reader.h"
#include "stampede/core/values/value_writer.h"

namespace stampede {

namespace internal {

struct ConfigShape;

// As much of a field's type as its text depends on.
struct ValueShape {
  enum class Kind : std::uint8_t {
    kBool,
    kName,
    kNumber,
    kReal,
    kDuration,
    kTime,
    kNode,
    kString,
    kOptional,
    kList,
    kJson
  };
  Kind kind{};
  std::span<const std::string_view> names = {};  // of kName
  const ValueShape* inner = nullptr;             // of kOptional and kList
  ConfigShape (*fields)() = nullptr;             // of kJson, if it is a struct
};

template <class Config>
ConfigShape ShapeOfFields();

template <class T>
const ValueShape* ShapeOfValue() {
  using Kind = ValueShape::Kind;
  static const ValueShape shape = []() -> ValueShape {
    if constexpr (std::same_as<T, bool>) {
      return {Kind::kBool};
    } else if constexpr (NamedEnum<T>) {
      static constexpr auto kNames = EnumNames(T{});
      return {Kind::kName, kNames};
    } else if constexpr (requires { T::DefectNames(); }) {
      return {Kind::kName, T::DefectNames()};
    } else if constexpr (std::is_integral_v<T> || kIsNumber<T>) {
      return {Kind::kNumber};
    } else if constexpr (Real<T>) {
      return {Kind::kReal};
    } else if constexpr (TimeLike<T>) {
      return {std::same_as<T, Duration> ? Kind::kDuration : Kind::kTime};
    } else if constexpr (std::same_as<T, NodeId>) {
      return {Kind::kNode};
    } else if constexpr (std::same_as<T, std::string> || std::same_as<T, Payload>) {
      return {Kind::kString};
    } else if constexpr (kIsOptional<T>) {
      return {Kind::kOptional, {}, ShapeOfValue<typename T::value_type>()};
    } else if constexpr (std::same_as<T, ReplicaSet>) {
      return {Kind::kList, {}, ShapeOfValue<NodeId>()};
    } else if constexpr (Sequence<T> && !SortedMap<T> && !kIsArray<T> && !HasFields<T>) {
      return {Kind::kList, {}, ShapeOfValue<typename T::value_type>()};
    } else if constexpr (HasFields<T>) {
      return {Kind::kJson, {}, nullptr, &ShapeOfFields<T>};
    } else {
      return {Kind::kJson};
    }
  }();
  return &shape;
}

// The fields of a configuration.
struct ConfigShape {
  std::span<const std::string_view> names;
  std::vector<const ValueShape*> fields;
};

template <class Config>
ConfigShape ShapeOfFields() {
  return []<class... Fields>(TypeList<Fields...>) {
    return ConfigShape{kFieldNames<Config>, {ShapeOfValue<Fields>()...}};
  }(decltype(WithFields(std::declval<const Config&>(), ListTypes()))());
}
template <class Config>
ConfigShape ShapeOfConfig(const Config&) {
  return ShapeOfFields<Config>();
}

// SetField() and SettingsOf(), for a configuration that `read` reads and `write` writes.
absl::Status SetFieldOf(const ConfigShape& shape, std::string_view name, const std::string& text,
                        absl::FunctionRef<void(ValueReader&)> read);
std::vector<SettingInfo> DescribeSettings(const ConfigShape& shape,
                                          absl::FunctionRef<void(ValueWriter&)> write);

}  // namespace internal

// Sets the field `name` from command-line text. "raft.batch" is a field of the field `raft`. An
// error lists the valid names or values.
template <class Config>
absl::Status SetField(std::string_view name, const std::string& text, Config& config) {
  return internal::SetFieldOf(internal::ShapeOfConfig(config), name, text,
                              [&](internal::ValueReader& in) { internal::ReadValue(in, config); });
}

// Describes each field, with its default value from `usual`.
template <class Config>
std::vector<SettingInfo> SettingsOf(const Config& usual) {
  return internal::DescribeSettings(
      internal::ShapeOfConfig(usual),
      [&](internal::ValueWriter& out) { internal::WriteValue(out, usual); });
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_TEXT_SETTING_TEXT_H_
