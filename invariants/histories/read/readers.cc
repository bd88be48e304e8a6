#include "stampede/histories/read/readers.h"

#include <algorithm>
#include <string>

#include "stampede/core/enum_names.h"
#include "stampede/histories/read/notation.h"

namespace stampede {

absl::Status ForEachLine(std::string_view text,
                         absl::FunctionRef<absl::Status(std::string_view, std::uint32_t)> visit) {
  constexpr std::size_t kMostLines = 0xFFFF'FFF0;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::size_t end = text.find('\n');
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    if (number > kMostLines) return absl::ResourceExhaustedError("the file has too many lines");
    const auto here = static_cast<std::uint32_t>(number);
    if (line.size() > kLongestRecord) return InLine(here, RecordTooLong());
    if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    if (auto status = visit(line, here); !status.ok()) return InLine(here, status);
  }
  return absl::OkStatus();
}

namespace {

// The number of bytes of a log to search for a line with an operation.
constexpr std::size_t kMostOfLog = std::size_t{1} << 20;

// Identifies the JSON format by the keys of the first object.
HistoryFormat FormatOfJson(TextScanner scanner, HistoryFormat otherwise,
                           const ReadOptions& options) {
  Datum first;
  SkipJsonBlanks(scanner);
  const std::uint32_t line = scanner.line();
  if (!ReadJson(scanner, first).ok() || !first.is_map()) return otherwise;
  if (first.Find("action") != nullptr && first.Find("proc") != nullptr) {
    return HistoryFormat::kTipocket;
  }
  if (IsWholeOperation(first, options)) return HistoryFormat::kOperations;
  // jq prints an object in many lines.
  return scanner.line() == line ? otherwise : HistoryFormat::kJson;
}

// The format of a text that begins with { or [. JSON has quoted keys; EDN has keywords.
HistoryFormat FormatOfData(TextScanner scanner, const ReadOptions& options) {
  const bool list = scanner.peek() == '[';
  TextScanner inside = scanner;
  inside.Skip();
  SkipEdnBlanks(inside);
  const std::string_view rest = inside.rest();
  if (!list) {
    if (rest.starts_with(':')) {
      // Porcupine's test data begins with :process and has a :key.
      const std::string_view line = rest.substr(0, rest.find('\n'));
      const bool store = rest.starts_with(":process") && line.find(":key") != line.npos;
      return store ? HistoryFormat::kPorcupine : HistoryFormat::kEdn;
    }
    return FormatOfJson(scanner, HistoryFormat::kJsonLines, options);
  }
  if (rest.starts_with('{')) {
    TextScanner key = inside;
    key.Skip();
    SkipEdnBlanks(key);
    return key.peek() == ':' ? HistoryFormat::kEdn
                             : FormatOfJson(inside, HistoryFormat::kJson, options);
  }
  if (rest.empty() || rest.starts_with(']')) return HistoryFormat::kJson;
  if (rest.starts_with('[')) {
    return rest.substr(0, rest.find(']')).find(" :") == rest.npos ? HistoryFormat::kJson
                                                                  : HistoryFormat::kEdn;
  }
  return HistoryFormat::kEdn;
}

bool LooksLikeLog(std::string_view text) {
  text = text.substr(0, kMostOfLog);
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    if (TellsOfOperation(text.substr(0, end), /*whole=*/false)) return true;
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
  return false;
}

// Whether `line` is a // or # comment, rather than an EDN tag such as #jepsen.history.Op{...}.
bool IsComment(std::string_view line) {
  return line.starts_with("//") ||
         (line.starts_with('#') && (line.size() < 2 || line[1] == ' ' || line[1] == '!' ||
                                    line.find_first_of("{[(") == line.npos));
}

}  // namespace

absl::Status NoColumnFor(std::string_view what, ColumnMeaning meaning,
                         const std::vector<std::string>& unknown) {
  constexpr std::size_t kMostShown = 8;
  std::string text = "no column names " + std::string(what);
  for (std::size_t i = 0; i < unknown.size() && i < kMostShown; ++i)
    text += (i == 0 ? "; these are not known: '" : ", '") + unknown[i].substr(0, 64) + "'";
  const std::string name = unknown.size() == 1 ? unknown[0].substr(0, 64) : "NAME";
  // The code tells LooksLikeHistory() that this is one.
  return absl::FailedPreconditionError(
      text + (unknown.empty()
                  ? ": add one called '" + std::string(EnumName(meaning)) + "'"
                  : ". If one does, give " + Advice("--column", name, EnumName(meaning))));
}

absl::StatusOr<HistoryFormat> GuessFormat(std::string_view text, const ReadOptions& options) {
  TextScanner scanner(text);
  SkipJsonBlanks(scanner);
  if (scanner.done()) return HistoryFormat::kJsonLines;
  const bool is_data = std::string_view("{[(").find(scanner.peek()) != std::string_view::npos;
  if (!is_data && HasTable(scanner.rest(), options)) return HistoryFormat::kCsv;
  if (scanner.peek() == ';') SkipEdnBlanks(scanner);
  const auto line_here = [&] { return scanner.rest().substr(0, scanner.rest().find('\n')); };
  while (IsComment(line_here())) {
    scanner.TakeUntil([](char letter) { return letter == '\n'; });
    SkipJsonBlanks(scanner);
  }
  const std::string_view line = line_here();
  if (scanner.peek() == '{') return FormatOfData(scanner, options);
  if (scanner.peek() == '[' && !TellsOfOperation(line, /*whole=*/false)) {
    return FormatOfData(scanner, options);
  }
  if (scanner.peek() == '[' && line.find(']') != line.npos &&
      line.substr(0, line.find(']')).find(" :") != line.npos) {
    return FormatOfData(scanner, options);
  }
  if (scanner.peek() == '(' || scanner.peek() == '#') return HistoryFormat::kEdn;
  if (TellsOfOperation(line, /*whole=*/true)) return HistoryFormat::kHistoryTxt;
  if (line.starts_with("INFO") || LooksLikeLog(scanner.rest())) return HistoryFormat::kJepsen;
  return InLine(
      scanner.line(),
      Expected("a history: JSON ({\"process\": ...), EDN ({:process ...), a log of Jepsen "
               "(... 0 :invoke :read nil) or a table (call,return,op,...)",
               line));
}

}  // namespace stampede
