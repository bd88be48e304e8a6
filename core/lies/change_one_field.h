// A helper for a protocol's Lie hook (docs/byzantine.md).
#ifndef STAMPEDE_CORE_LIES_CHANGE_ONE_FIELD_H_
#define STAMPEDE_CORE_LIES_CHANGE_ONE_FIELD_H_

#include <concepts>
#include <cstdint>
#include <iterator>
#include <string>
#include <tuple>

#include "stampede/core/fields.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/values/field_type.h"
#include "stampede/core/values/payload.h"
#include "stampede/core/values/visit.h"

namespace stampede {

// Makes one small change somewhere in `value`, as `bits` say: a number goes up or down by one, a
// flag flips, a string grows, an optional loses its value, or a container loses or repeats an
// element. Small changes pass a receiver's sanity checks (ByzzFuzz, Winter et al., OOPSLA 2023).
//
// It also changes nested fields, so pass only what the liar can sign: std::tie(m.view, m.digest).
// Node ids, and containers that are empty, stay as they are.
template <class T>
void ChangeOneField(T&& value, std::uint64_t bits) {
  using Value = std::remove_reference_t<T>;
  [[maybe_unused]] const std::uint64_t choice = Draw(bits, 1);
  [[maybe_unused]] const std::uint64_t rest = Draw(bits, 2);
  [[maybe_unused]] const bool heads = Below(Draw(bits, 3), 2) == 0;
  [[maybe_unused]] const auto change_one = [&](auto&... part) {
    [[maybe_unused]] std::uint64_t place = Below(choice, sizeof...(part));
    ((place-- == 0 ? ChangeOneField(part, rest) : void()), ...);
  };
  if constexpr (std::is_const_v<Value>) {
    return;  // the key of a set or a map
  } else if constexpr (std::same_as<Value, bool>) {
    value = !value;
  } else if constexpr (std::integral<Value>) {
    const auto wide = static_cast<std::uint64_t>(value);
    value = static_cast<Value>(heads || (std::unsigned_integral<Value> && wide == 0) ? wide + 1
                                                                                     : wide - 1);
  } else if constexpr (std::floating_point<Value>) {
    value += heads ? 1 : -1;
  } else if constexpr (kIsNumber<Value>) {
    auto number = value.value();
    ChangeOneField(number, rest);
    value = Value(number);
  } else if constexpr (TimeLike<Value>) {
    value = value + Microseconds(heads ? 1 : -1);
  } else if constexpr (NamedEnum<Value>) {
    value = static_cast<Value>(Below(choice, EnumCount<Value>()));
  } else if constexpr (std::same_as<Value, std::string>) {
    value += '1';  // a number stays one
  } else if constexpr (std::same_as<Value, Payload>) {
    value = Payload(std::string(value.bytes()) + '1');
  } else if constexpr (std::same_as<Value, ReplicaSet>) {
    std::uint64_t place = Below(choice, static_cast<std::uint64_t>(value.size()));
    for (const NodeId id : ReplicaSet(value)) {
      if (place-- == 0) value.Remove(id);
    }
  } else if constexpr (kIsOptional<Value>) {
    if (value.has_value()) heads ? value.reset() : ChangeOneField(*value, rest);
  } else if constexpr (kIsVariant<Value>) {
    internal::Visit(change_one, value);
  } else if constexpr (kIsTuple<Value> || kIsArray<Value>) {
    std::apply(change_one, value);
  } else if constexpr (HasFields<Value>) {
    WithFields(value, change_one);
  } else if constexpr (requires { value.erase(value.begin()); }) {
    if (value.empty()) return;
    const auto element =
        std::next(value.begin(), static_cast<std::ptrdiff_t>(Below(choice, value.size())));
    if (heads) return ChangeOneField(*element, rest);
    if (Below(rest, 2) == 0) return static_cast<void>(value.erase(element));
    value.insert(element, typename Value::value_type(*element));
  }
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_LIES_CHANGE_ONE_FIELD_H_
