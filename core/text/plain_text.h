// Normalizes text files that have byte-order marks, UTF-16 or UTF-32, or other line ends than LF.
#ifndef STAMPEDE_CORE_TEXT_PLAIN_TEXT_H_
#define STAMPEDE_CORE_TEXT_PLAIN_TEXT_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace stampede {

// Appends a code point.
void AddUtf8(std::uint32_t letter, std::string& text);

// The start of the UTF-8 letter that holds byte `at`: a text can be cut there. At most text.size().
inline std::size_t StartOfLetter(std::string_view text, std::size_t at) {
  if (at >= text.size()) return text.size();
  while (at > 0 && (static_cast<unsigned char>(text[at]) & 0xC0) == 0x80) --at;
  return at;
}

// Converts the bytes of a text file to UTF-8 with LF line ends:
// - UTF-16 and UTF-32 become UTF-8. They are detected by a byte-order mark, or by the NULs among
//   the first four bytes (RFC 4627, section 3).
// - Byte-order marks are removed, including marks between concatenated files.
// - CRLF becomes LF, and so does CR in a file without LF. Quoted cells of a table are unchanged.
// - NULs and Ctrl-Z at the end are removed.
// All other bytes stay, even invalid UTF-8. Invalid UTF-16 or UTF-32 is an error.
//
// A text that is already plain is scanned but not copied.
absl::Status MakePlain(std::string& text);

// Like MakePlain, but leaves `text` unchanged. The result is a view of `text` or of `copy`.
absl::StatusOr<std::string_view> PlainText(std::string_view text, std::string& copy);

}  // namespace stampede

#endif  // STAMPEDE_CORE_TEXT_PLAIN_TEXT_H_
