// Puts strings of any origin, numbers and lists into messages.
#ifndef STAMPEDE_CORE_TEXT_MESSAGE_TEXT_H_
#define STAMPEDE_CORE_TEXT_MESSAGE_TEXT_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/text/plain_text.h"

namespace stampede::internal {

// At most `most` bytes in whole letters, and "..." if there were more.
inline std::string Clipped(std::string_view text, std::size_t most) {
  return std::string(text.substr(0, StartOfLetter(text, most))) + (text.size() > most ? "..." : "");
}

// The text of a long value leaves out parts of it. `compare` reads that text too, so while it does,
// the text ends with a digest of the whole value.
inline thread_local bool abridges_with_digests = false;

inline std::string DigestOfAbridged(std::uint64_t digest) {
  return abridges_with_digests ? " [digest " + std::to_string(digest) + "]" : "";
}

inline std::string WithoutControls(std::string text, char instead = ' ') {
  std::ranges::replace_if(
      text, [](unsigned char byte) { return byte < ' ' || byte == 0x7F; }, instead);
  return text;
}

// For bytes that need not be text: '?' stands for each that is not printable ASCII.
inline std::string AsAscii(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char byte) { return byte < ' ' || byte > '~'; }, '?');
  return text;
}

// In quotes, with a backslash before each quote and backslash.
inline std::string Quoted(std::string_view text) {
  std::string quoted = "\"";
  for (const char letter : text) {
    if (letter == '"' || letter == '\\') quoted += '\\';
    quoted += letter;
  }
  return quoted + '"';
}

// 1234567 as "1,234,567".
inline std::string WithCommas(std::uint64_t number) {
  std::string text = std::to_string(number);
  for (std::size_t at = text.size(); at > 3; at -= 3) text.insert(at - 3, 1, ',');
  return text;
}

// "a, b or c" if `last` is " or ". Beyond `most` words: "a, b or 5 more".
inline std::string ListOf(const std::vector<std::string>& words, std::string_view last,
                          std::size_t most = 12) {
  std::string list;
  for (std::size_t i = 0; i < std::min(words.size(), most); ++i)
    list.append(i == 0 ? "" : i + 1 == words.size() ? last : ", ").append(words[i]);
  if (words.size() <= most) return list;
  return list.append(last) + std::to_string(words.size() - most) + " more";
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_TEXT_MESSAGE_TEXT_H_
