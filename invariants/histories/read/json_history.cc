// Reads Stampede's own format, JSON Lines, and the same objects in an array or concatenated.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/notation.h"
#include "stampede/histories/read/readers.h"

namespace stampede {
namespace {

// Reads {"process": ..., ...} field by field, without a Datum for the whole object.
class RecordReader {
 public:
  explicit RecordReader(PassedOver& passed_over) : passed_over_(passed_over) {}

  // Returns false if the object is not an operation. REQUIRES: the record is cleared.
  absl::StatusOr<bool> Read(TextScanner& scanner, Record& record) {
    const std::string_view whole = scanner.rest_of_record();
    JsonScanner json(whole);
    absl::Status status;
    unsigned had = 0;
    for (bool more = json.Enter('{'); more && status.ok(); more = status.ok() && json.Next('{'))
      status = ReadField(json, record, had);
    if (status = FinishJson(json, status, scanner); !status.ok()) return status;
    CompleteTransaction(had, record);
    if (!IsOperation(had)) {
      Count(kNoOperation, passed_over_);
      return false;
    }
    const std::string_view missing = MissingField(had);
    if (missing.empty()) return true;
    return Expected("\"" + std::string(missing) + "\"", whole.substr(0, json.place()));
  }

 private:
  // The fields that SetField() would fill with a plain string as it is.
  static std::string* WordOf(RecordField field, Record& record) {
    return field == kTypeField       ? &record.type
           : field == kFunctionField ? &record.function
           : field == kKeyField      ? &record.key
                                     : nullptr;
  }

  absl::Status ReadField(JsonScanner& json, Record& record, unsigned& had) {
    // Most lines have the keys of the line before.
    if (had == 0) next_key_ = 0;
    if (next_key_ == keys_.size()) keys_.emplace_back();
    Key& known = keys_[next_key_++];
    if (!json.TakeKey(known.json)) {
      const std::string_view key = json.Key();
      if (!json.ok()) return absl::OkStatus();
      known = {std::string(key), Unquoted(key), RecordFieldOf(Unquoted(key))};
    }
    if ((had & known.field) != 0)
      return absl::InvalidArgumentError("the key '" + std::string(NameOfField(known.field)) +
                                        "' stands twice");
    had |= known.field | kSome;
    datum_.Clear();
    if (std::string* word = WordOf(known.field, record);
        word != nullptr && json.Rest().starts_with('"')) {
      const std::string_view string = json.Value();
      if (!json.ok()) return absl::OkStatus();
      if (string[1] != ':' && string.find('\\') == string.npos) {
        record.has_key |= known.field == kKeyField;
        word->clear();
        word->append(string.data() + 1, string.size() - 2);
        return absl::OkStatus();
      }
      datum_ = Datum::Text(Unquoted(string));
    } else if (auto status = ReadJson(json, datum_, 0); !status.ok() || !json.ok()) {
      return status;
    }
    return SetField(known.field, known.name, datum_, record, passed_over_);
  }

  static constexpr unsigned kSome = 1U << 31;  // set in `had` by any key, known or not

  struct Key {
    std::string json;
    std::string name;
    RecordField field = kOtherField;
  };
  PassedOver& passed_over_;
  std::vector<Key> keys_;
  std::size_t next_key_ = 0;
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
    TextScanner scanner(line, number);
    SkipJsonBlanks(scanner);
    if (scanner.peek() != '{') {
      if (!IsCommentLine(line)) return Expected("an object, {...}", line);
      ++passed_over["comments"];
      return absl::OkStatus();
    }
    const auto is_operation = reader.Read(scanner, record);
    if (!is_operation.ok()) return is_operation.status();
    SkipJsonBlanks(scanner);
    if (!scanner.done()) return NotJson("the end of the line", scanner);
    return *is_operation ? sink(record) : absl::OkStatus();
  });
}

absl::Status ReadJsonArray(std::string_view text, std::size_t header, RecordSink sink,
                           PassedOver& passed_over) {
  RecordReader reader(passed_over);
  Record record;
  Datum list;
  TextScanner scanner(text);
  SkipJsonBlanks(scanner);
  const bool in_array = scanner.peek() == '[';
  if (in_array) scanner.Skip();
  if (header > 0) scanner.SkipText(header - scanner.place());
  for (bool first = header == 0;; first = false) {
    SkipJsonBlanks(scanner);
    if (scanner.done() && !in_array) return absl::OkStatus();
    if (in_array && scanner.peek() == ']') break;
    if (!first && scanner.peek() == ',') {
      scanner.Skip();
      SkipJsonBlanks(scanner);
    } else if (!first && in_array) {
      return InLine(scanner.line(), NotJson(", or ]", scanner));
    }
    record.Clear();
    record.line = scanner.line();
    scanner.BeginRecord();
    absl::Status status;
    bool is_operation = true;
    if (scanner.peek() == '{') {
      const auto read = reader.Read(scanner, record);
      status = read.status();
      is_operation = read.ok() && *read;
    } else if (status = ReadJson(scanner, list); status.ok()) {
      status = RecordFromList(list, record);
    }
    if (!status.ok() && scanner.is_cut()) status = RecordTooLong();
    scanner.EndRecord();
    if (status.ok() && is_operation) status = sink(record);
    if (!status.ok()) return InLine(record.line, status);
  }
  scanner.Skip();
  SkipJsonBlanks(scanner);
  if (!scanner.done()) return InLine(scanner.line(), NotJson("the end of the file", scanner));
  return absl::OkStatus();
}

}  // namespace stampede
