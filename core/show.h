// Show(): readable text for a value, derived from its field list: Prepare{view 1, op 3, commit 2}.
#ifndef STAMPEDE_CORE_SHOW_H_
#define STAMPEDE_CORE_SHOW_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/visit.h"

namespace stampede {

namespace internal {

// The shortest text that reads back as the same value: "0.1", "1e+30", "-0", "inf", "nan".
std::string RealText(double value);
std::string RealText(float value);

// Builds the text of Show(). Its functions are compiled once.
class TextWriter {
 public:
  void Append(std::string_view text);
  void Signed(std::int64_t value);
  void Unsigned(std::uint64_t value);
  void Quoted(std::string_view text);
  void Replicas(ReplicaSet replicas);
  // Appends `name` and `bracket`. Returns where the list that this opens begins.
  std::size_t Open(std::string_view name, char bracket);
  // Separates the next element from those of the list at `begin`. A field has a `name`.
  void Next(std::size_t begin, std::string_view name = {});

  std::string Take() && { return std::move(text_); }

 private:
  std::string text_;
};

template <class T>
void ShowTo(TextWriter& out, const T& value);

template <class T>
void ShowField(TextWriter& out, std::size_t begin, std::string_view name, const T& field) {
  if constexpr (requires { field.IsPlain(); }) {
    if (field.IsPlain()) return;
  }
  out.Next(begin, name);
  ShowTo(out, field);
}

// Not inlined: one copy serves all fields of a type.
template <class T>
[[gnu::noinline]] void ShowTo(TextWriter& out, const T& value) {
  if constexpr (requires {
                  { value.ToString() } -> std::same_as<std::string>;
                }) {
    out.Append(value.ToString());
  } else if constexpr (std::same_as<T, bool>) {
    out.Append(value ? "true" : "false");
  } else if constexpr (NamedEnum<T>) {
    out.Append(EnumName(value));
  } else if constexpr (std::is_integral_v<T>) {
    std::is_signed_v<T> ? out.Signed(static_cast<std::int64_t>(value))
                        : out.Unsigned(static_cast<std::uint64_t>(value));
  } else if constexpr (Real<T>) {
    out.Append(RealText(value));
  } else if constexpr (kIsNumber<T>) {
    ShowTo(out, value.value());
  } else if constexpr (TimeLike<T>) {
    out.Signed(value.microseconds());
    out.Append("us");
  } else if constexpr (TextLike<T>) {
    out.Quoted(value);
  } else if constexpr (std::same_as<T, std::monostate>) {
    out.Append("none");
  } else if constexpr (kIsOptional<T>) {
    value.has_value() ? ShowTo(out, *value) : out.Append("none");
  } else if constexpr (kIsVariant<T>) {
    Visit([&](const auto& alternative) { ShowTo(out, alternative); }, value);
  } else if constexpr (std::same_as<T, ReplicaSet>) {
    out.Replicas(value);
  } else if constexpr (kIsTuple<T>) {
    [[maybe_unused]] const std::size_t begin = out.Open("", '(');
    std::apply([&](const auto&... part) { ((out.Next(begin), ShowTo(out, part)), ...); }, value);
    out.Append(")");
  } else if constexpr (SortedMap<T>) {
    const std::size_t begin = out.Open("", '{');
    for (const auto& [key, mapped] : value) {
      out.Next(begin);
      ShowTo(out, key);
      out.Append(": ");
      ShowTo(out, mapped);
    }
    out.Append("}");
  } else if constexpr (Sequence<T>) {
    const std::size_t begin = out.Open("", SortedContainer<T> ? '{' : '[');
    for (const typename T::value_type& element : value) {
      out.Next(begin);
      ShowTo(out, element);
    }
    out.Append(SortedContainer<T> ? "}" : "]");
  } else {
    static_assert(HasFields<T>, "give the type a STAMPEDE_FIELDS list");
    static constexpr auto kNames = T::FieldNames();
    [[maybe_unused]] const std::string_view* name = kNames.data();
    [[maybe_unused]] const std::size_t begin = out.Open(T::kTypeName, '{');
    WithFields(value, [&](const auto&... field) {
      if constexpr (requires { T::kShowsWhatDiffers; }) {
        const T usual = T();
        WithFields(usual, [&](const auto&... plain) {
          ((SameBits(field, plain) ? void() : ShowField(out, begin, *name, field), ++name), ...);
        });
      } else {
        (ShowField(out, begin, *name++, field), ...);
      }
    });
    out.Append("}");
  }
}

}  // namespace internal

// One line of text for `value`. A type can define its own text with `std::string ToString() const`.
// A type with many fields that usually have their defaults can declare `static constexpr bool
// kShowsWhatDiffers = true`. Fields that equal those of T() are then omitted. A field whose
// IsPlain() returns true is always omitted. Times are in microseconds.
template <class T>
std::string Show(const T& value) {
  internal::TextWriter out;
  internal::ShowTo(out, value);
  return std::move(out).Take();
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_SHOW_H_
