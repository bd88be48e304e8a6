#include "stampede/histories/read/elements.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "absl/strings/ascii.h"
#include "stampede/histories/read/record.h"

namespace stampede {
namespace {

// Walks through the letters of a list, and tells where its elements begin.
class ElementScanner {
 public:
  // Returns whether an element begins with this letter.
  bool Take(char letter) {
    if (escaped_ || quoted_) {
      quoted_ = escaped_ || letter != '"';
      escaped_ = !escaped_ && letter == '\\';
      return false;
    }
    quoted_ = letter == '"';
    const bool opens = letter == '{' || letter == '[' || letter == '(';
    const bool begins = depth_ == 1 && (opens || letter == '#') && !tagged_;
    if (depth_ == 1 && (opens || letter == '#')) tagged_ = !opens;
    depth_ += opens ? 1 : letter == '}' || letter == ']' || letter == ')' ? -1 : 0;
    has_comment_ = has_comment_ || letter == ';';
    return begins;
  }
  int depth() const { return depth_; }
  bool is_outside() const { return depth_ <= 0; }
  bool is_quoted() const { return quoted_; }
  bool has_comment() const { return has_comment_; }

 private:
  int depth_ = 0;
  bool quoted_ = false;
  bool escaped_ = false;
  bool tagged_ = false;  // between an EDN tag and its map
  bool has_comment_ = false;
};

// Whether the first two elements begin on one line.
bool BeginsWithTwoOnALine(std::string_view text) {
  const std::size_t open = text.find_first_not_of(" \t\n");
  if (open == std::string_view::npos || (text[open] != '[' && text[open] != '(')) return false;
  const std::size_t first = text.find_first_not_of(" \t\n", open + 1);
  if (first == std::string_view::npos ||
      std::string_view("{[#").find(text[first]) == std::string_view::npos)
    return false;
  ElementScanner scanner;
  scanner.Take(text[open]);
  int begun = 0;
  for (std::size_t i = first; i < text.size() && text[i] != '\n' && !scanner.is_outside(); ++i) {
    if (scanner.Take(text[i]) && ++begun == 2) return true;
  }
  return false;
}

}  // namespace

std::optional<std::string> WithElementsAsLines(std::string_view text) {
  if (!BeginsWithTwoOnALine(text)) return std::nullopt;
  std::string lines;
  lines.reserve(text.size() + text.size() / 16);
  ElementScanner scanner;
  bool is_first = true;
  for (const char letter : text) {
    if (scanner.Take(letter) && !std::exchange(is_first, false)) lines += '\n';
    // A line break ends a comment of EDN, and may be part of its strings.
    if (scanner.has_comment() || (letter == '\n' && scanner.is_quoted())) return std::nullopt;
    lines += letter == '\n' ? ' ' : letter;
  }
  return lines;
}

std::optional<std::string> Unwrapped(std::string_view text) {
  constexpr std::string_view kBlank = " \t\r\n";
  std::size_t at = text.find_first_not_of(kBlank);
  if (at == text.npos || text[at] != '{') return std::nullopt;
  ElementScanner scanner;
  std::string_view longest;
  std::size_t opened = 0;
  do {
    const int depth = scanner.depth();
    scanner.Take(text[at]);
    if (depth == 1 && scanner.depth() == 2) opened = at;
    if (depth != 2 || scanner.depth() != 1 || text[opened] != '[') continue;
    const std::size_t key_end = text.rfind('"', opened);
    if (key_end == text.npos || text[text.find_first_not_of(kBlank, opened + 1)] != '{') continue;
    const std::size_t key = text.rfind('"', key_end - 1) + 1;
    // A single event may have such an array as its value.
    if (RecordFieldOf(text.substr(key, key_end - key)) != kOtherField) return std::nullopt;
    if (at + 1 - opened > longest.size()) longest = text.substr(opened, at + 1 - opened);
  } while (++at < text.size() && !scanner.is_outside());
  if (longest.empty() || !scanner.is_outside() || text.find_first_not_of(kBlank, at) != text.npos)
    return std::nullopt;
  const auto lines = std::count(text.data(), longest.data(), '\n');
  return std::string(static_cast<std::size_t>(lines), '\n').append(longest);
}

std::string AboutElements(std::string_view message) {
  std::string text;
  char quote = '\0';
  for (std::size_t i = 0; i < message.size(); ++i) {
    const std::string_view rest = message.substr(i);
    const std::size_t digit = rest.starts_with("line ")    ? 5
                              : rest.starts_with("lines ") ? 6
                                                           : rest.size();
    if (quote == '\0' && digit < rest.size() &&
        absl::ascii_isdigit(static_cast<unsigned char>(rest[digit]))) {
      text += "element";
      i += 3;
      continue;
    }
    if (rest[0] == quote) {
      quote = '\0';
    } else if (quote == '\0' &&
               (rest[0] == '"' || (rest[0] == '\'' && i > 0 && message[i - 1] == ' '))) {
      quote = rest[0];
    }
    text += rest[0];
  }
  return text;
}

}  // namespace stampede
