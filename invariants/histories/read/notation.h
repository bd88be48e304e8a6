// Parses numbers, JSON and EDN, and builds the error messages that all readers share.
#ifndef STAMPEDE_HISTORIES_READ_NOTATION_H_
#define STAMPEDE_HISTORIES_READ_NOTATION_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "stampede/core/text/json_scanner.h"
#include "stampede/histories/datum.h"

namespace stampede {

// --- Errors --------------------------------------------------------------------------------------

// The first 60 bytes of `text` without control characters, for error messages.
std::string Excerpt(std::string_view text);

// The error "[WHERE]expected EXPECTED, found 'FOUND'"; an excerpt of `found` is shown.
absl::Status Expected(std::string_view expected, std::string_view found,
                      std::string_view where = "");

// Returns `status` with the prefix "line N: ".
absl::Status InLine(std::uint32_t line, const absl::Status& status);

// --- Numbers -------------------------------------------------------------------------------------

// Parses a decimal integer. Returns nullopt if `text` is not one, or it needs more than 64 bits.
std::optional<std::int64_t> ParseInteger(std::string_view text);

// An exact decimal number, 0.DIGITS * 10^exponent. The digits neither begin nor end with 0, so 5,
// 5.0, 5e0 and 5.00 have the same representation.
struct Decimal {
  bool negative = false;
  std::string digits;  // empty for zero
  std::int64_t exponent = 0;
  // The text has an exponent and too few digits for a number of its size: spreadsheets write
  // 1.7182E+18 for 1718200000101000000.
  bool rounded = false;

  // The value, if it is an integer that fits in 64 bits.
  std::optional<std::int64_t> whole() const;
  // A canonical text: equal numbers give equal texts.
  std::string text() const;
};

// Parses a number with an optional sign, fraction and exponent. Returns nullopt on failure.
std::optional<Decimal> ParseDecimal(std::string_view text);

// Sets `datum` to the number in `text`, in any notation. Returns false if it is not a number.
bool SetNumber(std::string_view text, Datum& datum);

// --- JSON and EDN --------------------------------------------------------------------------------

// The size limit of a record, in bytes. A parsed record needs several times its size in memory.
inline constexpr std::size_t kLongestRecord = std::size_t{16} << 20;
// The error for a record longer than kLongestRecord.
absl::Status RecordTooLong();

class TextScanner {
 public:
  explicit TextScanner(std::string_view text, std::uint32_t line = 1)
      : text_(text), end_(text.size()), line_(line) {}

  std::uint32_t line() const { return line_; }
  std::size_t place() const { return at_; }
  bool done() const { return at_ >= end_; }
  // The next character, or 0 at the end.
  char peek() const { return done() ? '\0' : text_[at_]; }
  char peek(std::size_t ahead) const { return at_ + ahead < end_ ? text_[at_ + ahead] : '\0'; }
  std::string_view rest() const { return text_.substr(at_); }
  std::string_view rest_of_record() const { return text_.substr(at_, end_ - std::min(at_, end_)); }

  // Advances by one character. REQUIRES: not done.
  void Skip() {
    if (text_[at_] == '\n') ++line_;
    ++at_;
  }
  // Advances by `letters` characters. REQUIRES: none of them is a line break.
  void Skip(std::size_t letters) { at_ += letters; }
  void SkipLineEnd() {
    ++at_;
    ++line_;
  }
  // Advances by `letters` characters of any kind.
  void SkipText(std::size_t letters) {
    const std::string_view text = text_.substr(at_, letters);
    for (std::size_t i = text.find('\n'); i != text.npos; i = text.find('\n', i + 1)) ++line_;
    at_ += letters;
  }

  // Consumes and returns the characters before the first one for which `ends` returns true.
  template <class Ends>
  std::string_view TakeUntil(Ends ends) {
    const std::size_t start = at_;
    while (!done() && !ends(text_[at_])) Skip();
    return text_.substr(start, at_ - start);
  }

  // Between BeginRecord and EndRecord, the scanner stops after kLongestRecord + `more` bytes.
  // `more` allows for a terminator that is read with the record. If parsing fails, is_cut tells
  // whether this limit was the cause.
  void BeginRecord(std::size_t more = 0) {
    begin_ = at_;
    end_ = std::min(text_.size(), at_ + kLongestRecord + more);
  }
  void EndRecord() { end_ = text_.size(); }
  std::size_t taken_of_record() const { return at_ - begin_; }
  bool is_cut() const { return done() && end_ < text_.size(); }

 private:
  std::string_view text_;
  std::size_t begin_ = 0;  // of the record
  std::size_t end_;
  std::size_t at_ = 0;
  std::uint32_t line_;
};

inline void SkipJsonBlanks(TextScanner& scanner) {
  while (scanner.peek() == ' ' || scanner.peek() == '\n' || scanner.peek() == '\t' ||
         scanner.peek() == '\r') {
    scanner.Skip();
  }
}

// Skips whitespace and reads the next JSON value (RFC 8259). It reuses the memory of `datum`,
// because histories have many short lines. Errors omit the line number; the scanner has it.
absl::Status ReadJson(TextScanner& scanner, Datum& datum);
// The same, inside `depth` lists and objects. An error of syntax stays in `json`.
absl::Status ReadJson(JsonScanner& json, Datum& datum, int depth);
// Moves `scanner` past what `json` has read of its record. Returns the error of `json`, or
// `status`.
absl::Status FinishJson(const JsonScanner& json, const absl::Status& status, TextScanner& scanner);

// Returns `text` as a quoted JSON string.
std::string JsonQuoted(std::string_view text);

// The error "not JSON: expected EXPECTED, found ...".
absl::Status NotJson(std::string_view expected, const TextScanner& scanner);

// Skips whitespace, commas and comments.
void SkipEdnBlanks(TextScanner& scanner);

// Like ReadJson, for Clojure's data notation EDN (github.com/edn-format/edn) as Jepsen writes it.
// Tags are skipped: #jepsen.history.Op{...} gives the map. Sets become lists and characters become
// texts. Other tokens, such as symbols, are kept verbatim.
absl::Status ReadEdn(TextScanner& scanner, Datum& datum);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_NOTATION_H_
