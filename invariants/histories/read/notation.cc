#include "stampede/histories/read/notation.h"

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/number_text.h"

namespace stampede {

// --- Errors --------------------------------------------------------------------------------------

std::string Excerpt(std::string_view text) {
  return internal::WithoutControls(internal::Clipped(text, 60), '?');
}

absl::Status Expected(std::string_view expected, std::string_view found, std::string_view where) {
  return absl::InvalidArgumentError(std::string(where) + "expected " + std::string(expected) +
                                    ", found '" + Excerpt(found) + "'");
}

absl::Status InLine(std::uint32_t line, const absl::Status& status) {
  return absl::Status(status.code(),
                      "line " + std::to_string(line) + ": " + std::string(status.message()));
}

absl::Status RecordTooLong() {
  return absl::ResourceExhaustedError("longer than 16 MiB");
}

// --- Numbers -------------------------------------------------------------------------------------

std::optional<std::int64_t> ParseInteger(std::string_view text) {
  return internal::ParseNumber(text);
}

namespace {

std::string_view TakeDigits(std::string_view& text) {
  const std::size_t end = std::min(text.find_first_not_of("0123456789"), text.size());
  const std::string_view digits = text.substr(0, end);
  text.remove_prefix(end);
  return digits;
}

}  // namespace

std::optional<Decimal> ParseDecimal(std::string_view text) {
  constexpr std::int64_t kLargest = 1'000'000;  // the largest exponent
  constexpr std::int64_t kSpreadsheet = 11;     // the most digits that a spreadsheet shows in full
  constexpr std::size_t kShown = 6;             // the digits that it shows with an exponent
  Decimal number;
  if (text.starts_with('-') || text.starts_with('+')) {
    number.negative = text.starts_with('-');
    text.remove_prefix(1);
  }
  const std::string_view whole = TakeDigits(text);
  std::string_view fraction;
  if (text.starts_with('.')) {
    text.remove_prefix(1);
    fraction = TakeDigits(text);
  }
  if (whole.empty() && fraction.empty()) return std::nullopt;
  number.digits = std::string(whole) + std::string(fraction);
  number.exponent = static_cast<std::int64_t>(whole.size());
  const bool has_exponent = text.starts_with('e') || text.starts_with('E');
  if (has_exponent) {
    text.remove_prefix(1);
    if (text.starts_with('+')) text.remove_prefix(1);
    const auto power = ParseInteger(text);
    if (!power.has_value() || *power > kLargest || *power < -kLargest) return std::nullopt;
    number.exponent += *power;
  } else if (!text.empty()) {
    return std::nullopt;
  }
  const std::size_t first = number.digits.find_first_not_of('0');
  if (first == std::string::npos) return Decimal();
  number.digits.erase(0, first);
  number.exponent -= static_cast<std::int64_t>(first);
  number.digits.erase(number.digits.find_last_not_of('0') + 1);
  number.rounded = has_exponent && number.exponent > kSpreadsheet && number.digits.size() <= kShown;
  return number;
}

std::optional<std::int64_t> Decimal::whole() const {
  constexpr std::int64_t kMostDigits = 19;
  if (digits.empty()) return 0;
  if (exponent < static_cast<std::int64_t>(digits.size()) || exponent > kMostDigits) {
    return std::nullopt;
  }
  const std::string zeros(static_cast<std::size_t>(exponent) - digits.size(), '0');
  return ParseInteger((negative ? "-" : "") + digits + zeros);
}

std::string Decimal::text() const {
  constexpr std::int64_t kMostZeros = 40;
  const auto size = static_cast<std::int64_t>(digits.size());
  const std::string sign = negative ? "-" : "";
  if (digits.empty()) return "0";
  if (exponent > size + kMostZeros || exponent < -kMostZeros) {
    return sign + "0." + digits + "e" + std::to_string(exponent);
  }
  if (exponent >= size)
    return sign + digits + std::string(static_cast<std::size_t>(exponent - size), '0');
  if (exponent <= 0)
    return sign + "0." + std::string(static_cast<std::size_t>(-exponent), '0') + digits;
  const auto point = static_cast<std::size_t>(exponent);
  return sign + digits.substr(0, point) + "." + digits.substr(point);
}

bool SetNumber(std::string_view text, Datum& datum) {
  if (const auto integer = ParseInteger(text)) {
    datum.kind = Datum::Kind::kNumber;
    datum.number = *integer;
    datum.text.clear();
    return true;
  }
  const auto decimal = ParseDecimal(text);
  if (!decimal.has_value()) return false;
  const auto whole = decimal->whole();
  datum.kind = whole.has_value() ? Datum::Kind::kNumber : Datum::Kind::kOther;
  datum.number = whole.value_or(0);
  datum.text = whole.has_value() ? "" : decimal->text();
  return true;
}

// --- JSON ----------------------------------------------------------------------------------------

namespace {

// The nesting limit for lists and maps. Files are untrusted.
constexpr int kDeepest = 64;

// Most lists and maps are this short, and would grow several times. In a long record the
// spare room could add up to gigabytes.
Datum& NewItem(std::size_t place_in_record, Datum& list) {
  constexpr std::size_t kShortRecord = 4'096;
  if (list.items.empty() && place_in_record < kShortRecord) list.items.reserve(12);
  return list.items.emplace_back();
}

void SetText(std::string_view string, Datum& datum) {
  datum.kind = Datum::Kind::kText;
  if (string.find('\\') != string.npos) {
    datum.text = Unquoted(string);
  } else if (!string.empty()) {
    datum.text.assign(string.substr(1, string.size() - 2));
  }
}

}  // namespace

absl::Status NotJson(std::string_view expected, const TextScanner& scanner) {
  if (scanner.done()) {
    return absl::InvalidArgumentError("not JSON: expected " + std::string(expected) +
                                      ", found the end");
  }
  return Expected(expected, scanner.rest().substr(0, scanner.rest().find('\n')), "not JSON: ");
}

std::string JsonQuoted(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string quoted = "\"";
  for (const char letter : text) {
    const auto byte = static_cast<unsigned char>(letter);
    if (byte < 0x20) {
      quoted += "\\u00";
      quoted += kDigits[byte >> 4];
      quoted += kDigits[byte & 15];
      continue;
    }
    if (letter == '"' || letter == '\\') quoted += '\\';
    quoted += letter;
  }
  return quoted + "\"";
}

absl::Status ReadJson(JsonScanner& json, Datum& datum, int depth) {
  const std::string_view rest = json.Rest();
  const char first = rest.empty() ? '\0' : rest[0];
  if (first == '"') {
    SetText(json.Value(), datum);
  } else if (first == '{' || first == '[') {
    if (depth >= kDeepest) return absl::InvalidArgumentError("it nests more than 64 deep");
    datum.kind = first == '{' ? Datum::Kind::kMap : Datum::Kind::kList;
    for (bool more = json.Enter(first); more; more = json.Next(first)) {
      if (first == '{') SetText(json.Key(), NewItem(json.place(), datum));
      if (auto status = ReadJson(json, NewItem(json.place(), datum), depth + 1); !status.ok())
        return status;
    }
  } else if (const std::string_view word = json.Word(); word == "true" || word == "false") {
    datum.kind = Datum::Kind::kBool;
    datum.truth = word == "true";
  } else if (word != "null" && word != "NaN" && !SetNumber(word, datum)) {
    return NotJson("a value", TextScanner(rest));
  }
  return absl::OkStatus();  // Python writes NaN for a missing value
}

absl::Status FinishJson(const JsonScanner& json, const absl::Status& status, TextScanner& scanner) {
  scanner.SkipText(json.place());
  return json.ok() ? status : NotJson(json.expected(), scanner);
}

absl::Status ReadJson(TextScanner& scanner, Datum& datum) {
  datum.Clear();
  JsonScanner json(scanner.rest_of_record());
  const absl::Status status = ReadJson(json, datum, 0);
  return FinishJson(json, status, scanner);
}

// --- EDN -----------------------------------------------------------------------------------------

namespace {

bool IsBlank(char letter) {
  return letter == ' ' || letter == '\t' || letter == '\r' || letter == '\n' || letter == ',' ||
         letter == '\f';
}
bool EndsWord(char letter) {
  static constexpr std::array<bool, 256> kEnds = [] {
    std::array<bool, 256> ends{};
    for (const char one : std::string_view(" \t\r\n,\f()[]{}\";"))
      ends[static_cast<unsigned char>(one)] = true;
    return ends;
  }();
  return kEnds[static_cast<unsigned char>(letter)];
}

// A fast path for most elements of lists: plain digits, and then a separator.
bool TakePlainNumber(TextScanner& scanner, Datum& datum) {
  constexpr std::size_t kMostDigits = 18;
  std::size_t digits = 0;
  std::int64_t number = 0;
  char next = scanner.peek();
  for (; next >= '0' && next <= '9' && digits < kMostDigits; next = scanner.peek(++digits))
    number = number * 10 + (next - '0');
  if (digits == 0 || (digits > 1 && scanner.peek() == '0')) return false;
  if (next != ' ' && next != ',' && next != ']' && next != '}') return false;
  scanner.Skip(digits);
  datum.kind = Datum::Kind::kNumber;
  datum.number = number;
  return true;
}

absl::Status Read(TextScanner& scanner, Datum& datum, int depth);

absl::Status ReadText(TextScanner& scanner, std::string& text) {
  scanner.Skip();
  while (true) {
    text += scanner.TakeUntil([](char letter) { return letter == '"' || letter == '\\'; });
    if (scanner.done()) return absl::InvalidArgumentError("a string has no end: \" is missing");
    if (scanner.peek() == '"') break;
    if (scanner.peek(1) == 'u') {  // as in JSON, where two of them may make one letter
      const std::string_view rest = scanner.rest_of_record();
      std::size_t size = 0;
      while (size + 6 <= rest.size() && rest.substr(size).starts_with("\\u")) size += 6;
      const std::string string = '"' + std::string(rest.substr(0, size)) + '"';
      if (size == 0 || JsonScanner(string).Value() != string)
        return absl::InvalidArgumentError("\\u in a text is not followed by a letter's number");
      text += Unquoted(string);
      scanner.Skip(size);
      continue;
    }
    scanner.Skip();
    if (scanner.done()) continue;
    const std::size_t named = std::string_view("ntrbf").find(scanner.peek());
    text += named == std::string_view::npos ? scanner.peek() : "\n\t\r\b\f"[named];
    scanner.Skip();
  }
  scanner.Skip();
  return absl::OkStatus();
}

absl::Status ReadItems(TextScanner& scanner, char close, Datum& datum, int depth) {
  if (depth >= kDeepest) return absl::InvalidArgumentError("it nests more than 64 deep");
  const std::uint32_t opened = scanner.line();
  scanner.Skip();
  while (true) {
    SkipEdnBlanks(scanner);
    if (scanner.done()) {
      return absl::InvalidArgumentError("expected " + std::string(1, close) +
                                        " before the end, of what began in line " +
                                        std::to_string(opened));
    }
    if (scanner.peek() == close) break;
    if (scanner.peek() == ')' || scanner.peek() == ']' || scanner.peek() == '}') {
      return Expected(std::string(1, close), scanner.rest());
    }
    Datum& item = NewItem(scanner.taken_of_record(), datum);
    if (TakePlainNumber(scanner, item)) {
      if (scanner.peek() == ' ') scanner.Skip(1);
    } else if (auto status = Read(scanner, item, depth + 1); !status.ok()) {
      return status;
    }
  }
  scanner.Skip();
  return absl::OkStatus();
}

// Reads a number, symbol, keyword, nil, true or false.
absl::Status ReadWord(TextScanner& scanner, Datum& datum) {
  const std::string_view rest = scanner.rest();
  const std::string_view word = scanner.TakeUntil(EndsWord);
  if (word.empty()) return Expected("a value", rest);
  if (word == "nil" || word == "null") return absl::OkStatus();
  if (word == "true" || word == "false") {
    datum.kind = Datum::Kind::kBool;
    datum.truth = word == "true";
  } else if (word.front() == ':') {
    datum.kind = Datum::Kind::kKeyword;
    datum.text.append(word.data() + 1, word.size() - 1);
  } else {
    std::string_view digits = word;
    if (digits.size() > 1 && (digits.back() == 'N' || digits.back() == 'M')) {
      digits.remove_suffix(1);
    }
    if (SetNumber(digits, datum)) return absl::OkStatus();
    datum.kind = Datum::Kind::kOther;
    datum.text = word;
  }
  return absl::OkStatus();
}

// Reads a form that starts with #: a set, a discarded value (#_), or a tag and its value.
absl::Status ReadDispatch(TextScanner& scanner, Datum& datum, int depth) {
  if (scanner.peek(1) == '{') {
    scanner.Skip();
    datum.kind = Datum::Kind::kList;
    datum.truth = true;  // marks the list as a set, whose order is irrelevant
    return ReadItems(scanner, '}', datum, depth);
  }
  if (depth >= kDeepest) return absl::InvalidArgumentError("it nests more than 64 deep");
  scanner.Skip();
  if (scanner.peek() == '#') {  // ##NaN, ##Inf and ##-Inf
    const std::string_view word = scanner.TakeUntil(EndsWord);
    if (word == "#NaN") return absl::OkStatus();
    datum.kind = Datum::Kind::kOther;
    datum.text = word.substr(1);
    return absl::OkStatus();
  }
  if (scanner.peek() == '_') {
    scanner.Skip();
    Datum ignored;
    if (auto status = Read(scanner, ignored, depth + 1); !status.ok()) return status;
  } else if (scanner.TakeUntil(EndsWord).empty() && scanner.peek() != '"') {
    return Expected("a tag after #", scanner.rest());
  }
  return Read(scanner, datum, depth + 1);
}

absl::Status Read(TextScanner& scanner, Datum& datum, int depth) {
  SkipEdnBlanks(scanner);
  switch (scanner.peek()) {
    case '"': datum.kind = Datum::Kind::kText; return ReadText(scanner, datum.text);
    case '(': datum.kind = Datum::Kind::kList; return ReadItems(scanner, ')', datum, depth);
    case '[': datum.kind = Datum::Kind::kList; return ReadItems(scanner, ']', datum, depth);
    case '{': {
      datum.kind = Datum::Kind::kMap;
      auto status = ReadItems(scanner, '}', datum, depth);
      if (status.ok() && datum.items.size() % 2 != 0) {
        return absl::InvalidArgumentError("the last key of a map has no value");
      }
      return status;
    }
    case '#': return ReadDispatch(scanner, datum, depth);
    case '\\': {
      scanner.Skip();
      datum.kind = Datum::Kind::kText;
      const std::string_view word = scanner.TakeUntil(EndsWord);
      datum.text = word;
      if (word.empty() && !scanner.done()) {
        datum.text = scanner.peek();
        scanner.Skip();
      }
      return absl::OkStatus();
    }
    default: return ReadWord(scanner, datum);
  }
}

}  // namespace

void SkipEdnBlanks(TextScanner& scanner) {
  while (!scanner.done()) {
    if (scanner.peek() == ';') {
      scanner.TakeUntil([](char letter) { return letter == '\n'; });
    } else if (IsBlank(scanner.peek())) {
      scanner.Skip();
    } else {
      break;
    }
  }
}

absl::Status ReadEdn(TextScanner& scanner, Datum& datum) {
  datum.Clear();
  return Read(scanner, datum, 0);
}

}  // namespace stampede
