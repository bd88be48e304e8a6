#include "stampede/core/text/plain_text.h"

#include <algorithm>
#include <iconv.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"

namespace stampede {
namespace {

absl::StatusOr<std::string> FromUtf16(std::string_view bytes) {
  iconv_t converter = iconv_open("UTF-8", "UTF-16");
  if (reinterpret_cast<std::intptr_t>(converter) == -1)
    return absl::InvalidArgumentError(
        "the file is UTF-16, which this C library cannot convert: save it as UTF-8");
  std::string text(bytes.size() / 2 * 3, '\0');
  char* in = const_cast<char*>(bytes.data());  // iconv does not write to it
  char* out = text.data();
  std::size_t in_left = bytes.size();
  std::size_t out_left = text.size();
  iconv(converter, &in, &in_left, &out, &out_left);
  iconv_close(converter);
  text.resize(text.size() - out_left);
  if (in_left == 0) return text;
  return absl::InvalidArgumentError(
      absl::StrCat("line ", std::ranges::count(text, '\n') + 1,
                   ": the file begins as UTF-16, and this is not UTF-16; was it cut short, or "
                   "joined with a file in UTF-8?"));
}

}  // namespace

absl::StatusOr<std::string_view> DecodedText(std::string_view bytes, std::string& copy) {
  if (bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF")) {
    auto decoded = FromUtf16(bytes);
    if (!decoded.ok()) return decoded.status();
    bytes = copy = *std::move(decoded);
  }
  while (bytes.starts_with(kByteOrderMark)) bytes.remove_prefix(kByteOrderMark.size());
  bytes = bytes.substr(0, bytes.find_last_not_of(std::string_view("\0\x1A", 2)) + 1);
  // Further on, a NUL is damage, of which the file's reader knows more.
  if (bytes.substr(0, 4).find('\0') == bytes.npos) return bytes;
  return absl::InvalidArgumentError(
      "the file begins with NUL bytes, so it is neither UTF-8 nor UTF-16 with a byte-order mark. "
      "If it is text, convert it, as with `iconv -f UTF-16LE -t UTF-8`");
}

std::string_view WithLineFeeds(std::string_view text, std::string& copy) {
  if (text.find('\r') == text.npos && text.find(kByteOrderMark) == text.npos) return text;
  const absl::string_view lone_cr = text.find('\n') == text.npos ? "\n" : "\r";
  copy = absl::StrReplaceAll(absl::string_view(text.data(), text.size()),
                             {{"\r\r\n", "\n"}, {"\r\n", "\n"}, {"\r", lone_cr}});
  absl::StrReplaceAll({{"\n\xEF\xBB\xBF", "\n"}}, &copy);
  return copy;
}

absl::StatusOr<std::string_view> PlainText(std::string_view bytes, std::string& copy) {
  const auto text = DecodedText(bytes, copy);
  if (!text.ok()) return text;
  return WithLineFeeds(*text, copy);
}

}  // namespace stampede
