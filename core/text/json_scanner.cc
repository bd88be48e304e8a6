#include "stampede/core/text/json_scanner.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "stampede/core/text/json.h"

namespace stampede {

template <class Fits>
void JsonScanner::SkipWhile(Fits fits) {
  std::size_t at = at_;  // a member would be stored for each byte
  while (at < text_.size() && fits(static_cast<unsigned char>(text_[at]))) ++at;
  if (ok()) at_ = at;
}

std::string_view JsonScanner::Rest() {
  SkipSpace();
  return ok() ? text_.substr(at_) : "";
}

bool JsonScanner::Enter(char opener) {
  SkipSpace();
  if (!Take(opener)) return Fail(opener == '[' ? "a list" : "an object");
  SkipSpace();
  return !Take(opener == '[' ? ']' : '}');
}

bool JsonScanner::Next(char opener) {
  SkipSpace();
  if (Take(',')) return true;
  if (!Take(opener == '[' ? ']' : '}')) Fail(opener == '[' ? "',' or ']'" : "',' or '}'");
  return false;
}

std::string_view JsonScanner::Key() {
  SkipSpace();
  const std::size_t begin = at_;
  if (!text_.substr(at_).starts_with('"')) Fail("a key in quotes");
  SkipString();
  const std::string_view key = text_.substr(begin, at_ - begin);
  SkipSpace();
  return Take(':') || Fail("':'") ? key : "";
}

std::string_view JsonScanner::Value() {
  SkipSpace();
  const std::size_t begin = at_;
  SkipValue(0);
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
  while (ok() && !Take('"')) {
    if (at_ == text_.size() || static_cast<unsigned char>(text_[at_]) < 0x20) {
      Fail("the rest of a string");
    } else if (!Take('\\')) {
      SkipWhile([](unsigned char byte) { return byte >= 0x20 && byte != '"' && byte != '\\'; });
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

inline void JsonScanner::SkipSpace() {
  if (at_ < text_.size() && (text_[at_] <= ' ' || text_[at_] == '/')) SkipSpaceAndComments();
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

inline bool JsonScanner::Take(char letter) {
  if (at_ == text_.size() || text_[at_] != letter || !ok()) return false;
  ++at_;
  return true;
}

bool JsonScanner::Fail(std::string_view expected) {
  if (ok()) expected_ = expected;
  return false;
}

std::string Unquoted(std::string_view string) {
  if (string.find('\\') != std::string_view::npos) {
    const Json json = Json::parse(string, nullptr, /*allow_exceptions=*/false);
    if (json.is_string()) return json.get<std::string>();  // else it is not Unicode
  }
  return std::string(string.substr(1, string.size() - 2));
}

}  // namespace stampede
