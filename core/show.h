// Show(): readable text for a value, derived from its field list: Prepare{view 1, op 3, commit 2}.
#ifndef STAMPEDE_CORE_SHOW_H_
#define STAMPEDE_CORE_SHOW_H_

#include <cstddef>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/internal/kinds.h"
#include "stampede/core/internal/visit.h"
#include "stampede/core/node_id.h"
#include "stampede/core/run_context.h"

namespace stampede {

namespace internal {
// Adds "name value" to a list of fields.
void AddFieldText(std::string& text, std::string_view name, std::string_view value);
// "Type{fields}".
std::string StructText(std::string_view type, std::string_view fields);

template <class T>
void ShowField(std::string& text, std::string_view name, const T& field, const RunContext& run);
}  // namespace internal

// One line of text for `value`. A type can define its own text with `std::string ToString() const`,
// or `std::string ToString(const RunContext&) const` if it needs the run. A type with many fields
// that usually have their defaults can declare `static constexpr bool kShowsWhatDiffers = true`.
// Fields that equal those of T() are then omitted. A field whose IsPlain() returns true is always
// omitted. Times are in microseconds.
template <class T>
std::string Show(const T& value, const RunContext& run = {}) {
  if constexpr (requires {
                  { value.ToString(run) } -> std::same_as<std::string>;
                }) {
    return value.ToString(run);
  } else if constexpr (requires {
                         { value.ToString() } -> std::same_as<std::string>;
                       }) {
    return value.ToString();
  } else if constexpr (std::same_as<T, bool>) {
    return value ? "true" : "false";
  } else if constexpr (NamedEnum<T>) {
    return std::string(EnumName(value));
  } else if constexpr (std::is_integral_v<T>) {
    return std::to_string(value);
  } else if constexpr (kIsNumber<T>) {
    return std::to_string(value.value());
  } else if constexpr (TimeLike<T>) {
    return std::to_string(value.microseconds()) + "us";
  } else if constexpr (TextLike<T>) {
    return "\"" + std::string(value) + "\"";
  } else if constexpr (std::same_as<T, std::monostate>) {
    return "none";
  } else if constexpr (kIsOptional<T>) {
    return value.has_value() ? Show(*value, run) : "none";
  } else if constexpr (kIsVariant<T>) {
    return internal::Visit([&](const auto& alternative) { return Show(alternative, run); }, value);
  } else if constexpr (std::same_as<T, ReplicaSet>) {
    std::string text = "{";
    for (const NodeId replica : value) text += (text.size() > 1 ? " " : "") + replica.ToString();
    return text + "}";
  } else if constexpr (kIsTuple<T>) {
    return std::apply(
        [&](const auto&... part) {
          std::string text = "(";
          ((text += (text.size() > 1 ? ", " : "") + Show(part, run)), ...);
          return text + ")";
        },
        value);
  } else if constexpr (SortedMap<T>) {
    std::string text = "{";
    for (const auto& [key, mapped] : value) {
      text += (text.size() > 1 ? ", " : "") + Show(key, run) + ": " + Show(mapped, run);
    }
    return text + "}";
  } else if constexpr (Sequence<T>) {
    std::string text(1, SortedContainer<T> ? '{' : '[');
    for (const typename T::value_type& element : value) {
      text += (text.size() > 1 ? ", " : "") + Show(element, run);
    }
    return text + (SortedContainer<T> ? "}" : "]");
  } else {
    static_assert(HasFields<T>, "give the type a STAMPEDE_FIELDS list");
    std::string text;
    static constexpr auto kNames = T::FieldNames();
    const std::string_view* name = kNames.data();
    WithFields(value, [&](const auto&... field) {
      if constexpr (requires { T::kShowsWhatDiffers; }) {
        const T usual = T();
        WithFields(usual, [&](const auto&... plain) {
          ((field == plain ? void() : internal::ShowField(text, *name, field, run), ++name), ...);
        });
      } else {
        (internal::ShowField(text, *name++, field, run), ...);
      }
    });
    return internal::StructText(T::kTypeName, text);
  }
}

template <class T>
void internal::ShowField(std::string& text, std::string_view name, const T& field,
                         const RunContext& run) {
  if constexpr (requires { field.IsPlain(); }) {
    if (field.IsPlain()) return;
  }
  AddFieldText(text, name, Show(field, run));
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_SHOW_H_
