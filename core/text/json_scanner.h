// Splits JSON into parts without building a tree. The parts stay as they were written, so no number
// is rounded, and each has its place in the text. Link stampede::json.
//
// This is the only JSON parser of our own. Nodes send, and histories hold, what no library reads
// together: integers of any size, lone surrogates, NaN, and bytes that are not UTF-8. nlohmann/json
// and simdjson's DOM refuse those, and simdjson's On-Demand does not check the values that it
// skips. Neither says where in a text with comments a value stands.
#ifndef STAMPEDE_CORE_TEXT_JSON_SCANNER_H_
#define STAMPEDE_CORE_TEXT_JSON_SCANNER_H_

#include <cstddef>
#include <string>
#include <string_view>

namespace stampede {

// Reads one text from left to right. After an error every function returns false or "".
class JsonScanner {
 public:
  // Traces hold the values of nodes a few levels down, and their reader stops at 64.
  static constexpr int kDeepest = 48;

  explicit JsonScanner(std::string_view text, int deepest = kDeepest, bool comments = false)
      : text_(text), deepest_(deepest), comments_(comments) {}

  // The text from the next key or value on.
  std::string_view Rest();
  // Goes into a list ('[') or an object ('{'). Returns whether it has a first part.
  bool Enter(char opener);
  // After a part: returns whether another follows, or else leaves the list or object.
  bool Next(char opener);
  // The next key of an object, with its quotes.
  std::string_view Key();
  // Takes the next key if it is `key`, which Key() has once returned, and a colon follows at once.
  bool TakeKey(std::string_view key);
  // The whole of the next value.
  std::string_view Value();
  // The next letters, digits, signs and points, for a caller who accepts more than JSON's numbers.
  std::string_view Word();
  // Returns whether the text has ended without an error.
  bool End();

  bool ok() const { return expected_.empty(); }
  // How much it has read. After an error, that is the place of the error.
  std::size_t place() const { return at_; }
  const std::string& expected() const { return expected_; }
  // "expected a value at byte 7". REQUIRES: !ok().
  std::string Error() const;

 private:
  void SkipValue(int depth);
  void SkipString();
  void SkipNumber();
  void SkipDigits();
  void SkipSpace();
  void SkipSpaceAndComments();
  template <class Fits>
  void SkipWhile(Fits fits);
  bool Take(char letter);
  bool Fail(std::string_view expected);

  std::string_view text_;
  int deepest_;
  bool comments_;
  std::size_t at_ = 0;
  std::string expected_;
};

inline void JsonScanner::SkipSpace() {
  if (at_ < text_.size() && text_[at_] == ' ' && ok()) ++at_;  // as after a comma or a colon
  if (at_ < text_.size() && (text_[at_] <= ' ' || text_[at_] == '/')) SkipSpaceAndComments();
}

inline bool JsonScanner::Take(char letter) {
  if (at_ == text_.size() || text_[at_] != letter || !ok()) return false;
  ++at_;
  return true;
}

inline std::string_view JsonScanner::Rest() {
  SkipSpace();
  return ok() ? text_.substr(at_) : "";
}

inline bool JsonScanner::TakeKey(std::string_view key) {
  const std::string_view rest = Rest();
  if (key.empty() || rest.size() <= key.size() || rest[key.size()] != ':' || !rest.starts_with(key))
    return false;
  at_ += key.size() + 1;
  return true;
}

inline bool JsonScanner::Enter(char opener) {
  SkipSpace();
  if (!Take(opener)) return Fail(opener == '[' ? "a list" : "an object");
  SkipSpace();
  return !Take(opener == '[' ? ']' : '}');
}

inline bool JsonScanner::Next(char opener) {
  SkipSpace();
  if (Take(',')) return true;
  if (!Take(opener == '[' ? ']' : '}')) Fail(opener == '[' ? "',' or ']'" : "',' or '}'");
  return false;
}

// The content of a string that a JsonScanner has returned. Different contents stay different: bytes
// that are not UTF-8 are copied, and a lone surrogate is encoded like any other code point.
std::string Unquoted(std::string_view string);

}  // namespace stampede

#endif  // STAMPEDE_CORE_TEXT_JSON_SCANNER_H_
