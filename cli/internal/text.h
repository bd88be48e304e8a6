// Text: numbers, durations and colors for people; and what users and files bring in, which stays
// text wherever it is put: in a shell, on a terminal, in Markdown, in a spreadsheet. XML has
// XmlText (hunt/junit.h).
#ifndef STAMPEDE_CLI_INTERNAL_TEXT_H_
#define STAMPEDE_CLI_INTERNAL_TEXT_H_

#include <charconv>
#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "stampede/hunt/run_ranges.h"
#include "stampede/hunt/text_style.h"

namespace stampede {

// As std::printf writes one number.
std::string Decimal(const char* format, double value);

// 1234567 as "1,234,567".
std::string WithCommas(std::uint64_t number);

// "1 run", "1,234 runs".
std::string Counted(std::uint64_t count, std::string_view one, std::string_view many);

// 5234567.8 as "5.2M", 4200 as "4,200".
std::string Rounded(double number);

// Microseconds as "412 ms", "3.2 s", "4m10s", "3h12m", "2d4h".
std::string ShowSpan(std::int64_t microseconds);

// "60s", "500ms", "5m", "2h".
absl::StatusOr<std::chrono::milliseconds> ParseSpan(std::string_view text);

// The numbers of "3..7", "3,5,7" or "5", each once, in ascending order.
absl::StatusOr<std::vector<std::uint16_t>> ParseNumbers(std::string_view text);

// "5..9", or "9" for 0..9.
absl::StatusOr<RunRange> ParseRange(std::string_view text);

// Nothing where the text is not a number: it is a path then. An error where the number is too
// large.
std::optional<absl::StatusOr<std::uint64_t>> ParseRunSeed(std::string_view text);

// Whether the user's NO_COLOR says so. An empty one does not (https://no-color.org).
bool ColorsAreOff();
bool IsTerminal(int file_descriptor);
using Style = TextStyle;
// The colors of a terminal.
Style ColoredStyle();
// The same for standard output; empty strings where that is no terminal or colors are off.
Style StyleOfOutput();
// `color` is one of the style's.
std::string Colored(std::string_view color, std::string_view text, const Style& style);

// --- What users and files bring in ---------------------------------------------------------------

// One word of a shell's line: quoted where the shell would not leave it as it is.
std::string ShellWord(std::string_view text);
// A part of a shell's line that a file holds: the same words, each quoted anew, so that no sign
// between them commands the shell.
std::string ShellWords(std::string_view line);

// The program's name, as it stands in the lines that a user is told to type.
class Program {
 public:
  // `typed` is argv[0]: a name that the shell looks up, or a path.
  explicit Program(std::string_view typed) : typed_(typed) {}

  // `arguments` as a line that can be pasted into the shell which the program was started from.
  std::string Typed(std::string_view arguments) const {
    return ShellWord(typed_) + " " + std::string(arguments);
  }
  // The same for files: it does not depend on where the program lies.
  std::string Recorded(std::string_view arguments) const {
    return ShellWord(name()) + " " + std::string(arguments);
  }

  // The last part of the path.
  std::string name() const { return typed_.substr(typed_.find_last_of('/') + 1); }  // npos + 1 is 0
  const std::string& typed() const { return typed_; }

 private:
  std::string typed_;
};

// What a terminal shows and does not obey: control characters, and marks that turn the direction of
// writing, are shown ("\x1b", "\u202e"), but for tabs and line breaks. Where it is `styled`, the
// sequences of our own styles (StyleOfOutput) stay as they are.
std::string Printable(std::string_view text, bool styled);
// The same on one line: a title with line breaks could pass for lines of ours.
std::string OneLine(std::string_view text);

// The text with the new part of each pair in place of the old one.
std::string Replaced(
    std::string_view text,
    std::initializer_list<std::pair<absl::string_view, absl::string_view>> replacements);

// In a paragraph or a cell of a table.
std::string MarkdownText(std::string_view text);

// A cell of a CSV file, which no spreadsheet takes for a formula.
std::string CsvCell(std::string_view text);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_TEXT_H_
