#include "stampede/core/text/json_scanner.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "absl/strings/ascii.h"

namespace stampede {

template <class Fits>
void JsonScanner::SkipWhile(Fits fits) {
  std::size_t at = at_;  // a member would be stored for each byte
  while (at < text_.size() && fits(static_cast<unsigned char>(text_[at]))) ++at;
  if (ok()) at_ = at;
}

std::string_view JsonScanner::Key() {
  SkipSpace();
  const std::size_t begin = at_;
  if (at_ == text_.size() || text_[at_] != '"') Fail("a key in quotes");
  SkipString();
  const std::string_view key = text_.substr(begin, at_ - begin);
  SkipSpace();
  return Take(':') || Fail("':'") ? key : "";
}

std::string_view JsonScanner::Value() {
  SkipSpace();
  const std::size_t begin = at_;
  at_ < text_.size() && text_[at_] == '"' ? SkipString() : SkipValue(0);
  return ok() ? text_.substr(begin, at_ - begin) : "";
}

std::string_view JsonScanner::Word() {
  SkipSpace();
  const std::size_t begin = at_;
  SkipWhile([](unsigned char byte) {
    return absl::ascii_isalnum(byte) || byte == '-' || byte == '+' || byte == '.';
  });
  return text_.substr(begin, at_ - begin);
}

bool JsonScanner::End() {
  SkipSpace();
  return at_ == text_.size() ? ok() : Fail("the end of the line");
}

std::string JsonScanner::Error() const {
  return "expected " + expected_ + " at byte " + std::to_string(at_ + 1);
}

void JsonScanner::SkipValue(int depth) {
  SkipSpace();
  const char first = ok() && at_ < text_.size() ? text_[at_] : '\0';
  if (first == '"') return SkipString();
  if (first == '-' || absl::ascii_isdigit(static_cast<unsigned char>(first))) return SkipNumber();
  if (first == '[' || first == '{') {
    if (depth == deepest_)
      Fail("at most " + std::to_string(deepest_) + " levels of lists and objects");
    for (bool more = Enter(first); more; more = Next(first)) {
      if (first == '{') Key();
      SkipValue(depth + 1);
    }
    return;
  }
  for (const std::string_view word : {"true", "false", "null"}) {
    if (!ok() || !text_.substr(at_).starts_with(word)) continue;
    at_ += word.size();
    return;
  }
  Fail("a value");
}

void JsonScanner::SkipString() {
  if (!Take('"')) Fail("a string");
  while (ok()) {
    SkipWhile(
        [](unsigned char byte) { return byte > '"' ? byte != '\\' : byte == ' ' || byte == '!'; });
    if (Take('"')) return;
    if (!Take('\\')) {
      Fail("the rest of a string");
    } else if (Take('u')) {
      for (int i = 0; i < 4 && ok(); ++i) {
        const bool fits =
            at_ < text_.size() && absl::ascii_isxdigit(static_cast<unsigned char>(text_[at_]));
        fits ? static_cast<void>(++at_) : static_cast<void>(Fail("a hexadecimal digit"));
      }
    } else if (at_ < text_.size() &&
               std::string_view(R"("\/bfnrt)").find(text_[at_]) != std::string_view::npos) {
      ++at_;
    } else {
      Fail("an escape");
    }
  }
}

void JsonScanner::SkipNumber() {
  Take('-');
  if (!Take('0')) SkipDigits();
  if (Take('.')) SkipDigits();
  if (!Take('e') && !Take('E')) return;
  if (!Take('+')) Take('-');
  SkipDigits();
}

void JsonScanner::SkipDigits() {
  const std::size_t begin = at_;
  SkipWhile([](unsigned char byte) { return byte >= '0' && byte <= '9'; });
  if (at_ == begin) Fail("a digit");
}

void JsonScanner::SkipSpaceAndComments() {
  while (true) {
    if (comments_ && text_.substr(at_).starts_with("//")) {
      at_ = std::min(text_.find_first_of("\r\n", at_), text_.size());
    } else if (comments_ && text_.substr(at_).starts_with("/*")) {
      at_ = std::min(text_.find("*/", at_ + 2), text_.size() - 2) + 2;
    } else if (!Take(' ') && !Take('\t') && !Take('\r') && !Take('\n')) {
      return;
    }
  }
}

bool JsonScanner::Fail(std::string_view expected) {
  if (ok()) expected_ = expected;
  return false;
}

std::string Unquoted(std::string_view string) {
  std::string_view rest = string.substr(1, string.size() - 2);
  const auto take_unit = [&rest] {
    std::uint32_t unit = 0;
    std::from_chars(rest.data() + 2, rest.data() + 6, unit, 16);
    rest.remove_prefix(6);
    return unit;
  };
  std::string text;
  for (std::size_t plain; (plain = rest.find('\\')) != rest.npos;) {
    text += rest.substr(0, plain);
    rest.remove_prefix(plain);
    if (rest[1] != 'u') {
      const std::size_t named = std::string_view("ntrbf").find(rest[1]);
      text += named == rest.npos ? rest[1] : "\n\t\r\b\f"[named];
      rest.remove_prefix(2);
      continue;
    }
    std::uint32_t letter = take_unit();
    if (const std::string_view after = rest;
        letter >> 10 == 0xD800 >> 10 && rest.starts_with("\\u")) {
      const std::uint32_t low = take_unit();
      if (low >> 10 == 0xDC00 >> 10) {
        letter = 0x10000 + ((letter & 0x3FF) << 10 | (low & 0x3FF));
      } else {
        rest = after;
      }
    }
    const int more = letter < 0x80 ? 0 : letter < 0x800 ? 1 : letter < 0x10000 ? 2 : 3;
    text += static_cast<char>(more == 0 ? letter : (0xFF80U >> more) | letter >> (6 * more));
    for (int i = more; i-- > 0;) text += static_cast<char>(0x80 | (letter >> (6 * i) & 0x3F));
  }
  return std::move(text.append(rest));
}

}  // namespace stampede
