// Reads decimal numbers. Unlike absl::SimpleAtoi, these accept no blanks and no plus sign.
#ifndef STAMPEDE_CORE_TEXT_NUMBER_TEXT_H_
#define STAMPEDE_CORE_TEXT_NUMBER_TEXT_H_

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <system_error>

namespace stampede::internal {

// Reads a number and removes it from the front of `text`. False if there is none, or it overflows.
template <class T>
bool TakeNumber(std::string_view& text, T& number) {
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc()) return false;
  text.remove_prefix(static_cast<std::size_t>(stop - text.data()));
  return true;
}

// ParseNumber fails unless the whole text is the number.
template <class T>
bool ParseNumber(std::string_view text, T& number) {
  return TakeNumber(text, number) && text.empty();
}
template <class T = std::int64_t>
std::optional<T> ParseNumber(std::string_view text) {
  T number{};
  if (!ParseNumber(text, number)) return std::nullopt;
  return number;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_TEXT_NUMBER_TEXT_H_
