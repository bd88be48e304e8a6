// Reads Stampede's own format, JSON Lines, and the same objects in an array or concatenated.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>

#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/notation.h"
#include "stampede/histories/read/readers.h"

namespace stampede {
namespace {

// The bytes that need no escape in a JSON string.
constexpr std::array<bool, 256> kIsPlain = [] {
  std::array<bool, 256> plain{};
  for (std::size_t letter = 0x20; letter < plain.size(); ++letter) plain[letter] = true;
  plain['"'] = plain['\\'] = false;
  return plain;
}();

// Reads {"process": ..., ...} field by field. Most lines have a few known fields with short strings
// and integers. A fast path parses these straight into the record. Everything else goes through
// ReadJson and SetField, which hold the full rules and the error messages.
class RecordReader {
 public:
  explicit RecordReader(PassedOver& passed_over) : passed_over_(passed_over) {}

  void SetText(std::string_view text, std::uint32_t line) {
    at_ = text.data();
    end_ = text_end_ = at_ + text.size();
    line_ = line;
  }
  // As in TextScanner.
  void BeginRecord() {
    if (text_end_ - at_ > static_cast<std::ptrdiff_t>(kLongestRecord)) end_ = at_ + kLongestRecord;
  }
  void EndRecord() { end_ = text_end_; }
  bool is_cut() const { return done() && end_ != text_end_; }

  std::uint32_t line() const { return line_; }
  bool done() const { return at_ == end_; }
  char Peek() const { return at_ == end_ ? '\0' : *at_; }
  void Skip() { ++at_; }
  void SkipBlanks() {
    while (at_ != end_ && (*at_ == ' ' || *at_ == '\t' || *at_ == '\r' || *at_ == '\n')) {
      line_ += *at_++ == '\n' ? 1 : 0;
    }
  }
  std::string_view rest() const { return {at_, static_cast<std::size_t>(end_ - at_)}; }
  absl::Status Expects(std::string_view what) const { return NotJson(what, TextScanner(rest())); }

  // Reads the next object. Returns false if it is not an operation. REQUIRES: Peek() is {, and the
  // record is cleared.
  absl::StatusOr<bool> Read(Record& record) {
    const std::string_view whole = rest();
    unsigned had = 0;
    do {
      Skip();
      SkipBlanks();
      if (Peek() == '}' && had == 0) break;
      if (auto status = ReadField(record, had); !status.ok()) return status;
      SkipBlanks();
    } while (Peek() == ',');
    if (Peek() != '}') return Expects(", or }");
    Skip();
    CompleteTransaction(had, record);
    if (!IsOperation(had)) {
      Count(kNoOperation, passed_over_);
      return false;
    }
    const std::string_view missing = MissingField(had);
    if (missing.empty()) return true;
    return Expected("\"" + std::string(missing) + "\"",
                    whole.substr(0, whole.size() - rest().size()));
  }

  // Reads any JSON value.
  absl::Status ReadAny(Datum& datum) {
    TextScanner scanner(rest(), line_);
    const auto status = ReadJson(scanner, datum);
    at_ += scanner.place();
    line_ = scanner.line();
    return status;
  }

 private:
  absl::Status ReadField(Record& record, unsigned& had) {
    RecordField field = KnownField();
    if (field == kOtherField) {
      if (Peek() != '"') return Expects("a key in quotes");
      if (auto status = ReadAny(datum_); !status.ok()) return status;
      name_ = datum_.text;
      field = RecordFieldOf(name_);
    }
    if ((had & field) != 0) {
      return absl::InvalidArgumentError("the key '" + std::string(NameOfField(field)) +
                                        "' stands twice");
    }
    had |= field | kSome;
    SkipBlanks();
    if (Peek() != ':') return Expects(": after a key");
    Skip();
    SkipBlanks();
    const char* const value = at_;
    if (ReadPlain(field, record) && EndsValue()) return absl::OkStatus();
    at_ = value;
    if (field == kValueField) record.value.Clear();
    record.has_key = record.has_key && field != kKeyField;
    record.has_time = record.has_time && field != kTimeField;
    record.has_index = record.has_index && field != kIndexField;
    if (auto status = ReadAny(datum_); !status.ok()) return status;
    return SetField(field, name_, datum_, record, passed_over_);
  }

  RecordField KnownField() {
    if (Take("\"process\"")) return kProcessField;
    if (Take("\"type\"")) return kTypeField;
    if (Take("\"f\"")) return kFunctionField;
    if (Take("\"key\"")) return kKeyField;
    if (Take("\"value\"")) return kValueField;
    if (Take("\"time\"")) return kTimeField;
    return Take("\"index\"") ? kIndexField : kOtherField;
  }

  // The fast path for a field's value. On false, the caller must undo any partial changes.
  bool ReadPlain(RecordField field, Record& record) {
    switch (field) {
      case kProcessField:
        if (Peek() != '"') {
          if (!ReadNumber()) return false;
        } else if (!ReadText() || token_.starts_with(':') || token_.starts_with("nemesis")) {
          return false;
        }
        record.process.assign(token_);
        return true;
      case kTypeField: return ReadWord(record.type);
      case kFunctionField: return ReadWord(record.function);
      case kKeyField:
        if (!(Peek() == '"' ? ReadText() : ReadNumber())) return false;
        record.has_key = true;
        record.key.assign(token_);
        return true;
      case kValueField: record.has_value = true; return ReadValue(record.value);
      case kTimeField:
        record.has_time = ReadNumber();
        record.time = {number_, 0, RecordTime::Kind::kNumber};
        return record.has_time;
      case kIndexField:
        record.has_index = ReadNumber();
        record.index = number_;
        return record.has_index;
      default: return false;
    }
  }
  bool ReadWord(std::string& word) {
    if (Peek() != '"' || !ReadText() || token_.starts_with(':')) return false;
    word.assign(token_);
    return true;
  }
  bool ReadValue(Datum& value) {
    if (!Take("[")) return ReadScalar(value);
    value.kind = Datum::Kind::kList;
    SkipBlanks();
    if (Take("]")) return true;
    do {
      SkipBlanks();
      if (!ReadScalar(value.items.emplace_back()) || !EndsValue()) return false;
      SkipBlanks();
    } while (Take(","));
    return Take("]");
  }
  bool ReadScalar(Datum& value) {
    switch (Peek()) {
      case 'n': return Take("null");
      case '"':
        if (!ReadText()) return false;
        value.kind = Datum::Kind::kText;
        value.text.assign(token_);
        return true;
      default:
        if (!ReadNumber()) return false;
        value.kind = Datum::Kind::kNumber;
        value.number = number_;
        return true;
    }
  }
  bool ReadText() {
    const char* const start = ++at_;
    while (at_ != end_ && kIsPlain[static_cast<unsigned char>(*at_)]) ++at_;
    token_ = {start, static_cast<std::size_t>(at_ - start)};
    return Take("\"");
  }
  // Reads an integer in canonical form with at most 18 digits, so that it cannot overflow.
  bool ReadNumber() {
    constexpr std::ptrdiff_t kMostDigits = 18;
    const char* const start = at_;
    const bool negative = Take("-");
    const char* const digits = at_;
    number_ = 0;
    while (at_ != end_ && *at_ >= '0' && *at_ <= '9' && at_ - digits < kMostDigits) {
      number_ = number_ * 10 + (*at_++ - '0');
    }
    if (at_ == digits || (*digits == '0' && (negative || at_ - digits > 1))) return false;
    if (negative) number_ = -number_;
    token_ = {start, static_cast<std::size_t>(at_ - start)};
    return true;
  }
  // Whether the value ends here: 5 could be the start of 5.5.
  bool EndsValue() const {
    const char next = Peek();
    return next == ',' || next == '}' || next == ']' || next == ' ' || next == '\n' ||
           next == '\r' || next == '\t';
  }
  // Consumes `text` if it comes next. The constant length makes this a single comparison.
  template <std::size_t kSize>
  bool Take(const char (&text)[kSize]) {
    constexpr std::size_t kLength = kSize - 1;
    if (static_cast<std::size_t>(end_ - at_) < kLength) return false;
    if (std::memcmp(at_, text, kLength) != 0) return false;
    at_ += kLength;
    return true;
  }

  static constexpr unsigned kSome = 1U << 31;  // set in `had` by any key, known or not

  PassedOver& passed_over_;
  const char* at_ = nullptr;
  const char* end_ = nullptr;
  const char* text_end_ = nullptr;
  std::uint32_t line_ = 1;
  std::string_view token_;  // the text or number that was read last
  std::int64_t number_ = 0;
  std::string name_;  // the last key that KnownField did not match
  Datum datum_;
};

bool IsCommentLine(std::string_view line) {
  const std::size_t first = line.find_first_not_of(" \t");
  return first != line.npos && (line[first] == '#' || line.substr(first).starts_with("//"));
}

}  // namespace

absl::Status ReadJsonLines(std::string_view text, std::uint32_t first_line, RecordSink sink,
                           PassedOver& passed_over) {
  RecordReader reader(passed_over);
  Record record;
  return ForEachLine(text, [&](std::string_view line, std::uint32_t number) {
    if (number < first_line) return absl::OkStatus();
    record.Clear();
    record.line = number;
    reader.SetText(line, number);
    reader.SkipBlanks();
    if (reader.Peek() != '{') {
      if (!IsCommentLine(line)) return Expected("an object, {...}", line);
      ++passed_over["comments"];
      return absl::OkStatus();
    }
    const auto is_operation = reader.Read(record);
    if (!is_operation.ok()) return is_operation.status();
    reader.SkipBlanks();
    if (!reader.done()) return reader.Expects("the end of the line");
    return *is_operation ? sink(record) : absl::OkStatus();
  });
}

absl::Status ReadJsonArray(std::string_view text, std::size_t header, RecordSink sink,
                           PassedOver& passed_over) {
  RecordReader reader(passed_over);
  Record record;
  Datum list;
  reader.SetText(text, 1);
  reader.SkipBlanks();
  const bool in_array = reader.Peek() == '[';
  if (in_array) reader.Skip();
  if (header > 0) {
    const std::string_view before = text.substr(0, header);
    const auto lines = std::count(before.begin(), before.end(), '\n');
    reader.SetText(text.substr(header), static_cast<std::uint32_t>(lines) + 1);
  }
  for (bool first = header == 0;; first = false) {
    reader.SkipBlanks();
    if (reader.done() && !in_array) return absl::OkStatus();
    if (in_array && reader.Peek() == ']') break;
    if (!first && reader.Peek() == ',') {
      reader.Skip();
      reader.SkipBlanks();
    } else if (!first && in_array) {
      return InLine(reader.line(), reader.Expects(", or ]"));
    }
    record.Clear();
    record.line = reader.line();
    reader.BeginRecord();
    absl::Status status;
    bool is_operation = true;
    if (reader.Peek() == '{') {
      const auto read = reader.Read(record);
      status = read.status();
      is_operation = read.ok() && *read;
    } else if (status = reader.ReadAny(list); status.ok()) {
      status = RecordFromList(list, record);
    }
    if (!status.ok() && reader.is_cut()) status = RecordTooLong();
    reader.EndRecord();
    if (status.ok() && is_operation) status = sink(record);
    if (!status.ok()) return InLine(record.line, status);
  }
  reader.Skip();
  reader.SkipBlanks();
  if (!reader.done()) return InLine(reader.line(), reader.Expects("the end of the file"));
  return absl::OkStatus();
}

}  // namespace stampede
