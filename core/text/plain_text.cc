#include "stampede/core/text/plain_text.h"

#include <cstddef>
#include <cstdint>
#include <utility>

namespace stampede {
namespace {

constexpr std::string_view kMark = "\xEF\xBB\xBF";  // the byte-order mark in UTF-8
constexpr std::string_view kPadding = std::string_view("\0\x1A", 2);  // NUL and Ctrl-Z
constexpr std::uint32_t kMarkLetter = 0xFEFF;

// The size of a code unit in bytes, and its byte order.
struct Units {
  std::size_t size = 1;
  bool big_endian = false;
};

std::uint32_t UnitAt(std::string_view bytes, Units units) {
  std::uint32_t unit = 0;
  for (std::size_t i = 0; i < units.size; ++i) {
    const std::size_t place = units.big_endian ? i : units.size - 1 - i;
    unit = unit << 8 | static_cast<unsigned char>(bytes[place]);
  }
  return unit;
}

// Detects the encoding from the first four bytes: text has no NULs, and our files begin with ASCII.
Units UnitsOf(std::string_view text) {
  for (const Units units : {Units{4, false}, Units{4, true}, Units{2, false}, Units{2, true}}) {
    if (text.size() < units.size) continue;
    const std::uint32_t first = UnitAt(text, units);
    if (first == kMarkLetter) return units;
    if (text.size() < 4 || first == 0 || first > 0x7F) continue;
    const std::uint32_t second = UnitAt(text.substr(4 - units.size), units);
    if (second != 0 && second <= 0x7F) return units;
  }
  return {};
}

absl::StatusOr<std::string> Decode(std::string_view bytes, Units units) {
  std::string text;
  text.reserve(bytes.size() / units.size + 1);
  std::size_t line = 1;
  while (bytes.size() >= units.size) {
    std::uint32_t letter = UnitAt(bytes, units);
    bytes.remove_prefix(units.size);
    if (units.size == 2 && letter >= 0xD800 && letter < 0xDC00 && bytes.size() >= 2) {
      const std::uint32_t second = UnitAt(bytes, units);
      if (second >= 0xDC00 && second < 0xE000) {
        letter = 0x10000 + ((letter - 0xD800) << 10) + (second - 0xDC00);
        bytes.remove_prefix(2);
      }
    }
    if (letter > 0x10FFFF || (letter >= 0xD800 && letter < 0xE000)) break;
    line += letter == '\n' ? 1 : 0;
    AddUtf8(letter, text);
    if (bytes.empty()) return text;
  }
  const std::string name = "UTF-" + std::to_string(8 * units.size);
  return absl::InvalidArgumentError("line " + std::to_string(line) + ": the file begins as " +
                                    name + ", and this is not " + name +
                                    "; was it cut short, or joined with a file in UTF-8?");
}

// Tracks the quotes of a table (RFC 4180), where a quoted cell may hold line ends. JSON and EDN
// escape line ends in strings as \r and \n, so their quotes are ignored.
class Quotes {
 public:
  explicit Quotes(std::string_view text) {
    const std::size_t first = text.find_first_not_of(" \t\r\n");
    is_table_ = first != text.npos && std::string_view("{[(").find(text[first]) == text.npos;
  }

  // Consumes the next character and returns whether it is inside quotes.
  bool Surround(char letter) {
    if (letter == '"' && is_table_) {
      // A quote opens only at the start of a cell. A doubled quote closes and reopens the cell.
      quoted_ = !quoted_ && std::string_view("\n\r,;\t|\"").find(before_) != std::string_view::npos;
    }
    before_ = letter;
    return quoted_;
  }

 private:
  bool is_table_ = false;
  bool quoted_ = false;
  char before_ = '\n';
};

bool HasLineFeeds(std::string_view text) {
  Quotes quotes(text);
  for (const char letter : text) {
    if (!quotes.Surround(letter) && letter == '\n') return true;
  }
  return false;
}

// Normalizes line ends and removes byte-order marks. Works in place: the text only gets shorter.
void MendLines(std::string& text) {
  const bool line_feeds = HasLineFeeds(text);
  Quotes quotes(text);
  std::size_t size = 0;
  bool line_begins = true;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::string_view rest = std::string_view(text).substr(i, 3);
    if (line_begins && rest == kMark) {
      i += kMark.size() - 1;
      continue;
    }
    char letter = text[i];
    if (!quotes.Surround(letter) && letter == '\r') {
      // On Windows, Python's csv module ends lines with CR CR LF if the file is opened as text.
      if (rest.starts_with("\r\n") || rest == "\r\r\n") continue;
      if (!line_feeds) letter = '\n';
    }
    text[size++] = letter;
    line_begins = letter == '\n';
  }
  text.resize(size);
}

// Removes a leading byte-order mark and trailing padding.
std::string_view Trimmed(std::string_view text) {
  if (text.starts_with(kMark)) text.remove_prefix(kMark.size());
  return text.substr(0, text.find_last_not_of(kPadding) + 1);
}

bool LinesNeedMending(std::string_view text) {
  return text.find('\r') != text.npos || text.find(kMark) != text.npos;
}

}  // namespace

void AddUtf8(std::uint32_t letter, std::string& text) {
  const auto add = [&text](std::uint32_t byte) { text += static_cast<char>(byte); };
  if (letter < 0x80) return add(letter);
  const auto add_rest = [&](int bits) {
    for (bits -= 6; bits >= 0; bits -= 6) add(0x80 | (letter >> bits & 0x3F));
  };
  if (letter < 0x800) {
    add(0xC0 | letter >> 6);
    return add_rest(6);
  }
  if (letter < 0x10000) {
    add(0xE0 | letter >> 12);
    return add_rest(12);
  }
  add(0xF0 | letter >> 18);
  add_rest(18);
}

absl::Status MakePlain(std::string& text) {
  if (const Units units = UnitsOf(text); units.size != 1) {
    auto decoded = Decode(text, units);
    if (!decoded.ok()) return decoded.status();
    text = *std::move(decoded);
  }
  if (const std::string_view trimmed = Trimmed(text); trimmed.size() != text.size()) {
    const auto begin = static_cast<std::size_t>(trimmed.data() - text.data());
    text.resize(begin + trimmed.size());
    text.erase(0, begin);
  }
  if (LinesNeedMending(text)) MendLines(text);
  return absl::OkStatus();
}

absl::StatusOr<std::string_view> PlainText(std::string_view text, std::string& copy) {
  if (UnitsOf(text).size == 1) {
    text = Trimmed(text);
    if (!LinesNeedMending(text)) return text;
  }
  copy = text;
  if (auto status = MakePlain(copy); !status.ok()) return status;
  return std::string_view(copy);
}

}  // namespace stampede
