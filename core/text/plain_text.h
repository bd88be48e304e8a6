// Turns the bytes of a text file into UTF-8 with LF line ends.
#ifndef STAMPEDE_CORE_TEXT_PLAIN_TEXT_H_
#define STAMPEDE_CORE_TEXT_PLAIN_TEXT_H_

#include <cstddef>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace stampede {

// The start of the UTF-8 letter that holds byte `at`: a text can be cut there. At most text.size().
inline std::size_t StartOfLetter(std::string_view text, std::size_t at) {
  if (at >= text.size()) return text.size();
  while (at > 0 && (static_cast<unsigned char>(text[at]) & 0xC0) == 0x80) --at;
  return at;
}

// Each of these returns a view of its argument if that needs no change, and else one of `copy`.

// A file is UTF-8, or UTF-16 with a byte-order mark. Removes the mark, and the NULs or Ctrl-Z with
// which a crash or an old tool ends a file. Bytes that are not UTF-8 are left to the file's reader.
absl::StatusOr<std::string_view> DecodedText(std::string_view bytes, std::string& copy);

// Replaces CRLF and the CR CR LF of Python's csv module on Windows with LF, and also CR if the text
// has no LF. Removes the byte-order marks between concatenated files.
std::string_view WithLineFeeds(std::string_view text, std::string& copy);

// Both.
absl::StatusOr<std::string_view> PlainText(std::string_view bytes, std::string& copy);

inline constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";  // in UTF-8

}  // namespace stampede

#endif  // STAMPEDE_CORE_TEXT_PLAIN_TEXT_H_
