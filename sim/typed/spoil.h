// Changes a value of any field type a little, for the saboteur.
#ifndef STAMPEDE_SIM_TYPED_SPOIL_H_
#define STAMPEDE_SIM_TYPED_SPOIL_H_

#include <string>
#include <tuple>
#include <type_traits>

#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/payload.h"
#include "stampede/core/values/visit.h"

namespace stampede::internal {

// A string that was a number stays one, because a HistoryOf may parse it.
inline void SpoilString(std::string& text) {
  if (text.empty() || text.back() < '0' || text.back() > '9') {
    text += '1';
  } else {
    text.back() = text.back() == '9' ? '1' : static_cast<char>(text.back() + 1);
  }
}

// Changes every field of `value` that can be changed. A value without such a field stays.
template <class T>
void Spoil(T& value) {
  const auto all = [](auto&... part) { (Spoil(part), ...); };
  if constexpr (std::is_const_v<T>) {
    return;
  } else if constexpr (std::same_as<T, bool>) {
    value = !value;
  } else if constexpr (std::is_integral_v<T>) {
    value = static_cast<T>(value ^ 1);
  } else if constexpr (Real<T>) {
    value = value == 0 ? 1 : -value;
  } else if constexpr (kIsNumber<T>) {
    value = T(static_cast<decltype(value.value())>(value.value() ^ 1));
  } else if constexpr (TimeLike<T>) {
    value = value + Microseconds(1);
  } else if constexpr (NamedEnum<T>) {
    const std::size_t next = static_cast<std::size_t>(value) + 1;
    value = static_cast<T>(next < EnumCount<T>() ? next : 0);
  } else if constexpr (std::same_as<T, NodeId>) {
    value = NodeId::Replica(value == NodeId::Replica(0) ? 1 : 0);
  } else if constexpr (std::same_as<T, std::string>) {
    SpoilString(value);
  } else if constexpr (std::same_as<T, Payload>) {
    std::string bytes(value.bytes());
    SpoilString(bytes);
    value = Payload(std::move(bytes));
  } else if constexpr (kIsOptional<T>) {
    if constexpr (HasDefault<typename T::value_type>) {
      Spoil(value.has_value() ? *value : EmplaceDefault(value));
    }
  } else if constexpr (kIsVariant<T>) {
    Visit(all, value);
  } else if constexpr (kIsTuple<T> || kIsArray<T>) {
    std::apply(all, value);
  } else if constexpr (CallsWithFields<T>) {
    value.CallWithFields(all);
  } else if constexpr (requires { value.erase(value.begin()); }) {
    if (!value.empty()) value.erase(value.begin());
  }
}

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_TYPED_SPOIL_H_
