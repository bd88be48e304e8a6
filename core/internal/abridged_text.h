// Text for people leaves out parts of long values. `compare` reads that text too, so while it does,
// such a text ends with a digest of the whole value.
#ifndef STAMPEDE_CORE_INTERNAL_ABRIDGED_TEXT_H_
#define STAMPEDE_CORE_INTERNAL_ABRIDGED_TEXT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace stampede::internal {

// How many bytes of a payload its text shows.
inline constexpr std::size_t kShownBytes = 240;
// A digest is this text, a decimal number and ']'.
inline constexpr std::string_view kDigestPrefix = " [digest ";

inline thread_local bool abridged_text_has_digests = false;

inline std::string DigestOfAbridged(std::uint64_t digest) {
  return abridged_text_has_digests ? std::string(kDigestPrefix) + std::to_string(digest) + "]" : "";
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_INTERNAL_ABRIDGED_TEXT_H_
