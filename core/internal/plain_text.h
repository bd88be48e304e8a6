// Text files as systems write them: with byte-order marks, in UTF-16, with other line ends.
#ifndef STAMPEDE_CORE_INTERNAL_PLAIN_TEXT_H_
#define STAMPEDE_CORE_INTERNAL_PLAIN_TEXT_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace stampede {

// Appends a code point.
void AddUtf8(std::uint32_t letter, std::string& text);

// Makes UTF-8 with LF as line ends out of the bytes of a text file:
// - UTF-16 and UTF-32 become UTF-8: where a byte-order mark says so, or where the NULs among the
//   first four bytes do (RFC 4627, section 3);
// - byte-order marks are removed, also those between files that were joined;
// - CRLF becomes LF, and so does CR in a file without LF. In a quoted cell of a table they are
//   text, and stay;
// - NULs and Ctrl-Z at the end are removed.
// All else stays, even if it is not UTF-8. An error where UTF-16 or UTF-32 is broken.
//
// A text that is plain already is looked through and not copied.
absl::Status MakePlain(std::string& text);

// The same for a text that belongs to the caller: the result is `text`, or a view of `copy`.
absl::StatusOr<std::string_view> PlainText(std::string_view text, std::string& copy);

}  // namespace stampede

#endif  // STAMPEDE_CORE_INTERNAL_PLAIN_TEXT_H_
