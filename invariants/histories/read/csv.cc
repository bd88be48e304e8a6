// Reads CSV tables (RFC 4180; also with semicolons, tabs or bars) with one operation or event per
// line. Columns are recognized by their names.
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/core/text/plain_text.h"
#include "stampede/histories/read/call_rows.h"
#include "stampede/histories/read/defaults.h"
#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/notation.h"
#include "stampede/histories/read/readers.h"
#include "stampede/histories/read/recorded_call.h"

namespace stampede {
namespace {

constexpr std::size_t kMostTitleLines = 30;  // lines searched for the column names
constexpr std::size_t kLongestTitles = 10'000;

// A table's first line end decides whether its rows end with LF or with CR.
char LineEndOf(std::string_view text) {
  const std::size_t end = text.find_first_not_of('\r', text.find_first_of("\r\n"));
  return end != text.npos && text[end] != '\n' ? '\r' : '\n';
}

// Reads the next row. A quoted field may contain separators, line breaks and doubled quotes.
absl::Status TakeRow(TextScanner& scanner, char separator, char line_end,
                     std::vector<std::string>& fields) {
  fields.assign(1, "");
  bool quoted = false;
  if (scanner.rest().starts_with(kByteOrderMark))
    scanner.Skip(kByteOrderMark.size());  // of a joined file
  while (!scanner.done()) {
    const char letter = scanner.peek();
    letter == line_end ? scanner.SkipLineEnd() : scanner.Skip(1);
    if (quoted) {
      if (letter != '"') {
        fields.back() += letter;
      } else if (scanner.peek() == '"') {
        fields.back() += letter;
        scanner.Skip();
      } else {
        quoted = false;
      }
    } else if (letter == '"' && fields.back().find_first_not_of(' ') == std::string::npos) {
      fields.back().clear();
      quoted = true;
    } else if (letter == separator) {
      fields.emplace_back();
    } else if (letter == line_end) {
      return absl::OkStatus();
    } else if (letter != '\r') {
      fields.back() += letter;
    }
  }
  if (scanner.is_cut()) return RecordTooLong();
  if (quoted) return absl::InvalidArgumentError("a field in quotes has no end");
  return absl::OkStatus();
}

// Unlike absl::StripAsciiWhitespace, keeps line breaks: in a quoted cell they are part of the
// value.
std::string Trimmed(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t");
  if (first == std::string_view::npos) return "";
  return std::string(text.substr(first, text.find_last_not_of(" \t") - first + 1));
}

bool IsEmpty(const std::vector<std::string>& row) {
  return std::all_of(row.begin(), row.end(),
                     [](const std::string& field) { return Trimmed(field).empty(); });
}

// The columns of a table and their separator.
struct Columns {
  char separator = ',';
  char line_end = '\n';
  std::vector<std::string> titles;
  std::vector<std::optional<CallField>> fields;  // by column
  std::vector<RecordField> of_events;            // by column

  bool Has(CallField field) const {
    return std::find(fields.begin(), fields.end(), field) != fields.end();
  }
  bool has_operations() const {
    using enum CallField;
    return Has(kFunction) &&
           (Has(kEvent) || int{Has(kCall)} + int{Has(kReturn)} + int{Has(kDuration)} >= 2);
  }
  // Whether the columns are the fields of events: process, type, f, value, ...
  bool has_events() const {
    unsigned had = 0;
    for (const RecordField field : of_events) had |= field;
    return MissingField(had).empty() && (had & kFunctionField) != 0;
  }
  // Whether this is a history although a column is missing.
  bool is_close() const {
    const int needed =
        int{Has(CallField::kCall)} + int{Has(CallField::kReturn)} + int{Has(CallField::kFunction)};
    return needed > 0 &&
           needed + std::ranges::count_if(fields,
                                          [](const auto& field) { return field.has_value(); }) >=
               5;
  }
  std::vector<std::string> unknown() const {
    std::vector<std::string> names;
    for (std::size_t i = 0; i < titles.size(); ++i) {
      if (!fields[i].has_value() && !titles[i].empty()) names.push_back(titles[i]);
    }
    return names;
  }
};

RecordField EventFieldOf(const std::string& title, const ReadOptions& options) {
  const auto meaning = MeaningOf(title, options);
  if (meaning == ColumnMeaning::kClient) return kProcessField;
  if (meaning == ColumnMeaning::kStatus) return kTypeField;
  if (meaning == ColumnMeaning::kOp) return kFunctionField;
  return RecordFieldOf(meaning.has_value() ? EnumName(*meaning) : title);
}

// Parses a line of column names, using the separator that gives the most known names.
Columns ColumnsOf(std::string_view line, const ReadOptions& options) {
  Columns best;
  std::size_t most = 0;
  for (const char separator : {',', ';', '\t', '|'}) {
    Columns columns;
    columns.separator = separator;
    TextScanner scanner(line);
    if (!TakeRow(scanner, separator, '\n', columns.titles).ok()) continue;
    std::size_t known = 0;
    for (std::string& title : columns.titles) {
      title = Trimmed(title);
      columns.fields.push_back(CallFieldOf(title, options));
      columns.of_events.push_back(EventFieldOf(title, options));
      known += columns.fields.back().has_value() ? 1 : 0;
    }
    if (known > most || best.titles.empty()) best = std::move(columns);
    most = std::max(most, known);
  }
  return best;
}

// Reads the column names, skipping the lines above them. `above` counts the non-blank ones.
Columns FindColumns(TextScanner& scanner, const ReadOptions& options, std::uint64_t& above) {
  const char line_end = LineEndOf(scanner.rest());
  TextScanner ahead = scanner;
  std::optional<Columns> first;
  for (std::size_t i = 0; i < kMostTitleLines && !ahead.done(); ++i) {
    const std::string_view line =
        ahead.TakeUntil([line_end](char letter) { return letter == line_end; });
    if (!ahead.done()) ahead.SkipLineEnd();
    if (line.find_first_not_of(" \t\r") == line.npos) continue;
    if (line.size() > kLongestTitles) break;
    Columns columns = ColumnsOf(line, options);
    columns.line_end = line_end;
    if (columns.has_operations() || columns.has_events()) {
      scanner = ahead;
      return columns;
    }
    ++above;
    if (!first.has_value() || (columns.is_close() && !first->is_close()))
      first = std::move(columns);
  }
  return first.value_or(Columns());
}

// Rejects two columns with the same meaning, and call and return times in different units.
absl::Status CheckColumns(const Columns& columns, const ReadOptions& options) {
  std::string_view units[2];
  for (std::size_t i = 0; i < columns.fields.size(); ++i) {
    const auto field = columns.fields[i];
    if (!field.has_value()) continue;
    const auto same = std::find(columns.fields.begin(), columns.fields.end(), field);
    const auto other = static_cast<std::size_t>(same - columns.fields.begin());
    const bool may_repeat = field == CallField::kClient || field == CallField::kDetail ||
                            (field == CallField::kKey && NamesColumn(options, ColumnMeaning::kKey));
    if (other != i && !may_repeat) {
      return absl::InvalidArgumentError(
          "the columns '" + columns.titles[other] + "' and '" + columns.titles[i] +
          "' mean the same: take one out, or give --column NAME=skip");
    }
    if (field == CallField::kCall) units[0] = UnitOf(columns.titles[i]);
    if (field == CallField::kReturn) units[1] = UnitOf(columns.titles[i]);
  }
  if (units[0] == units[1] || !columns.Has(CallField::kCall) || !columns.Has(CallField::kReturn))
    return absl::OkStatus();
  return absl::InvalidArgumentError("the times of calls and returns have different units");
}

// Converts a decimal comma in a semicolon-separated table: 0,5 is 0.5. Rejects a time such as
// 1,002, which could also mean 1002.
absl::Status TakeComma(bool time, std::string& cell) {
  const std::size_t comma = cell.find(',');
  if (comma == std::string::npos) return absl::OkStatus();
  std::string point = cell;
  point[comma] = '.';
  if (!ParseDecimal(point).has_value()) return absl::OkStatus();
  if (time && comma <= 3 && cell.size() - comma == 4 && cell[0] != '0') {
    return absl::InvalidArgumentError("the time " + cell + " can be " + point + " or " +
                                      cell.substr(0, comma) + cell.substr(comma + 1) +
                                      ": write it without a comma");
  }
  cell = std::move(point);
  return absl::OkStatus();
}

// Parses a cell. An empty cell, "null", "None" and the like are nil. "[1 2]", "[1, 2]" and "{...}"
// are lists and maps. Anything else is a text.
void SetValue(std::string text, Datum& value) {
  value.Clear();
  if (text.size() <= 4 && IsOneOf(Words::kNull, text)) return;
  if (text.starts_with('[') || text.starts_with('{')) {
    TextScanner json(text);
    if (ReadJson(json, value).ok() && json.done()) return;
    TextScanner edn(text);
    if (ReadEdn(edn, value).ok() && edn.done()) return;
    value.Clear();
  }
  value.kind = Datum::Kind::kText;
  value.text = std::move(text);
}

// Converts numeric texts in `value` to numbers, recursively.
absl::Status MakeNumbers(Datum& value) {
  for (Datum& item : value.items) {
    if (auto status = MakeNumbers(item); !status.ok()) return status;
  }
  const auto number = value.is_text() ? ParseDecimal(value.text) : std::nullopt;
  if (!number.has_value()) return absl::OkStatus();
  if (number->rounded) {
    return absl::InvalidArgumentError(
        "the value " + value.text +
        " has lost its last digits, as spreadsheets cut them: write it with all of them");
  }
  SetNumber(std::string(value.text), value);
  return absl::OkStatus();
}

// Converts the numbers in a list to texts.
void MakeTexts(Datum& list) {
  for (Datum& item : list.items) {
    if (item.is_number()) item = Datum::Text(std::to_string(item.number));
  }
}

// CSV does not distinguish numbers from texts. Values become numbers if all of them are numeric,
// and else those in lists become texts too.
class TableValues {
 public:
  explicit TableValues(const ReadOptions& options) {
    if (options.initial.has_value() && options.initial->kind == InitialValue::Kind::kNumber)
      initial_ = options.initial->number;
  }

  void Examine(const Record& record) {
    const auto function = ParseFunction(record.function);
    appends_ = appends_ || function == linearizability::Function::kAppend;
    reads_lists_ =
        reads_lists_ || (function == linearizability::Function::kRead && record.value.is_list());
    if (initial_.has_value() && record.value.AsNumber() == initial_)
      initial_cell_ = record.value.text;
    if (!are_numbers_ || IsAcknowledgement(record, function)) return;
    are_numbers_ = !record.value.is_text() || ParseDecimal(record.value.text).has_value();
    if (!are_numbers_ || !status_.ok()) return;
    value_ = record.value;
    if (auto status = MakeNumbers(value_); !status.ok()) status_ = InLine(record.line, status);
  }
  // Call after the last record.
  absl::Status status() const {
    if (are_numbers()) return status_;
    const std::string cell =
        initial_cell_.empty() ? std::to_string(initial_.value_or(0)) : initial_cell_;
    if (!initial_.has_value() || (!appends_ && cell == std::to_string(*initial_)))
      return absl::OkStatus();
    return absl::InvalidArgumentError("the values of this table are strings: give --initial '\"" +
                                      cell + "\"'");
  }
  void Convert(Record& record) const {
    const auto function = ParseFunction(record.function);
    if (const auto truth = record.value.AsBool();
        truth.has_value() && IsAcknowledgement(record, function)) {
      record.value.Clear();
      record.value.kind = Datum::Kind::kBool;
      record.value.truth = *truth;
    } else if (are_numbers()) {
      MakeNumbers(record.value).IgnoreError();  // Examine caught any error
    } else if (function != linearizability::Function::kTransfer) {
      if (record.value.is_list()) MakeTexts(record.value);
      if (initial_.has_value() && !appends_) MakeInitialNumber(record.value, *initial_);
    }
  }

 private:
  // --initial 0 means the cell 0, also among words.
  static void MakeInitialNumber(Datum& value, std::int64_t initial) {
    if (value.is_text() && value.text == std::to_string(initial)) value = Datum::Number(initial);
    for (Datum& item : value.items) MakeInitialNumber(item, initial);
  }
  // What is appended to a string is a string.
  bool are_numbers() const { return are_numbers_ && (!appends_ || reads_lists_); }
  // Whether the record's value is an answer such as "OK" or "true", and no value of the object.
  static bool IsAcknowledgement(const Record& record,
                                std::optional<linearizability::Function> function) {
    using enum linearizability::Function;
    return record.value.is_text() && !SameWord(record.type, "invoke") && function.has_value() &&
           function != kRead && function != kDequeue && function != kPop &&
           (SaysOk(record.value.text) || record.value.AsBool().has_value());
  }

  std::optional<std::int64_t> initial_;
  std::string initial_cell_;  // how the table spells that number
  bool are_numbers_ = true;
  bool appends_ = false;
  bool reads_lists_ = false;
  absl::Status status_;
  Datum value_;
};

// Reads the next non-empty row. Returns false at the end.
absl::StatusOr<bool> TakeFullRow(TextScanner& scanner, const Columns& columns, std::uint32_t& line,
                                 std::vector<std::string>& row) {
  while (!scanner.done()) {
    line = scanner.line();
    scanner.BeginRecord(1);  // with the line break
    if (auto status = TakeRow(scanner, columns.separator, columns.line_end, row); !status.ok()) {
      return InLine(line, status);
    }
    scanner.EndRecord();
    // Merged files repeat their header.
    const auto is_title = [](const auto& cell, const auto& title) {
      return Trimmed(cell) == title;
    };
    if (IsEmpty(row) || std::ranges::equal(row, columns.titles, is_title)) continue;
    if (row.size() == columns.titles.size()) return true;
    return InLine(line, Expected(std::to_string(columns.titles.size()) + " fields",
                                 std::to_string(row.size())));
  }
  return false;
}

absl::Status ReadEvents(TextScanner& scanner, const Columns& columns, const ReadOptions& options,
                        RecordSink sink, PassedOver& passed_over) {
  PackedRecords records;
  TableValues values(options);
  std::vector<std::string> row;
  std::uint32_t line = 0;
  Record record;
  Datum value;
  while (true) {
    const auto more = TakeFullRow(scanner, columns, line, row);
    if (!more.ok()) return more.status();
    if (!*more) break;
    record.Clear();
    record.line = line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      const std::string& title = columns.titles[i];
      if (title.empty()) continue;  // an unnamed column holds row numbers
      SetValue(Trimmed(row[i]), value);
      auto status = SetField(columns.of_events[i], title, value, record, passed_over);
      if (!status.ok()) return InLine(line, status);
    }
    if (auto status = ApplyMeanings(options, record); !status.ok()) return InLine(line, status);
    values.Examine(record);
    records.Add(record);
  }
  if (auto status = values.status(); !status.ok()) return status;
  for (std::size_t i = 0; i < records.size(); ++i) {
    records.Read(i, record);
    values.Convert(record);
    if (auto status = sink(record); !status.ok()) return InLine(record.line, status);
  }
  return absl::OkStatus();
}

// Calls `visit` with the fields of each row of a table of operations, and its line.
absl::Status ForEachRow(TextScanner scanner, const Columns& columns, RowVisitor visit) {
  std::vector<std::string> row;
  std::vector<Datum> values(columns.fields.size());
  std::uint32_t line = 0;
  while (true) {
    const auto more = TakeFullRow(scanner, columns, line, row);
    if (!more.ok() || !*more) return more.status();
    CallFields fields;
    for (std::size_t i = 0; i < row.size(); ++i) {
      const auto field = columns.fields[i];
      if (!field.has_value()) continue;
      std::string cell = Trimmed(row[i]);
      const bool time = field == CallField::kCall || field == CallField::kReturn;
      if (columns.separator == ';') {
        if (auto status = TakeComma(time, cell); !status.ok()) return InLine(line, status);
      }
      if (time || field == CallField::kKey || field == CallField::kClient) {
        values[i].Clear();
        if (!cell.empty()) values[i].kind = Datum::Kind::kText;
        values[i].text = std::move(cell);
      } else {
        SetValue(std::move(cell), values[i]);
      }
      fields.Set(*field, columns.titles[i], values[i]);
    }
    if (auto status = visit(fields, line); !status.ok()) return InLine(line, status);
  }
}

}  // namespace

bool HasTable(std::string_view text, const ReadOptions& options) {
  TextScanner scanner(text);
  std::uint64_t above = 0;
  const Columns columns = FindColumns(scanner, options, above);
  return columns.has_operations() || columns.has_events() || columns.is_close();
}

void SampleCsv(std::string_view text, CellVisitor visit) {
  TextScanner scanner(text);
  std::uint64_t above = 0;
  const Columns columns = FindColumns(scanner, {}, above);
  std::vector<std::string> row;
  std::uint32_t line = 0;
  for (int rows = 0; rows < kSampledRows && !scanner.done(); ++rows) {
    if (!TakeFullRow(scanner, columns, line, row).value_or(false)) continue;
    for (std::size_t i = 0; i < row.size(); ++i) visit(columns.titles[i], Trimmed(row[i]));
  }
}

absl::Status ReadCsv(std::string_view text, const ReadOptions& options, RecordSink sink,
                     PassedOver& passed_over) {
  TextScanner scanner(text);
  std::uint64_t above = 0;
  const Columns columns = FindColumns(scanner, options, above);
  if (above > 0) passed_over["lines above the names of the columns"] += above;
  if (!columns.has_operations() && columns.has_events()) {
    return ReadEvents(scanner, columns, options, sink, passed_over);
  }
  for (const auto& [meaning, what] :
       {std::pair(ColumnMeaning::kOp, "the operation"),
        std::pair(ColumnMeaning::kCall, "the time of the call"),
        std::pair(ColumnMeaning::kReturn, "the time of the return")}) {
    if (!columns.has_operations() && !columns.Has(*CallFieldOf(meaning)))
      return NoColumnFor(what, meaning, columns.unknown());
  }
  if (auto status = CheckColumns(columns, options); !status.ok())
    return InLine(scanner.line() - 1, status);
  RecordedCalls calls;
  TableValues table(options);
  const auto rows = [&](RowVisitor visit) { return ForEachRow(scanner, columns, visit); };
  auto read = ReadCallRows(rows, options, passed_over, [&](RecordedCall& call) {
    table.Examine(call.invocation);
    table.Examine(call.end);
    return calls.Add(call);
  });
  if (!read.ok()) return read;
  for (std::size_t i = 0; i < columns.titles.size(); ++i) {
    if (columns.fields[i].has_value() || columns.titles[i].empty() || calls.size() == 0) continue;
    passed_over["column " + columns.titles[i].substr(0, 64)] += calls.size();
  }
  if (auto status = table.status(); !status.ok()) return status;
  return calls.Give(
      options,
      [&](Record& record) {
        table.Convert(record);
        return sink(record);
      },
      passed_over);
}

}  // namespace stampede
