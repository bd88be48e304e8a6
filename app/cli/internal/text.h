// Formats and parses numbers, durations and colors. Also escapes untrusted text for a shell, a
// terminal, Markdown or a spreadsheet. For XML, see XmlText (hunt/files/junit.h).
#ifndef STAMPEDE_CLI_INTERNAL_TEXT_H_
#define STAMPEDE_CLI_INTERNAL_TEXT_H_

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "stampede/hunt/files/figures.h"
#include "stampede/hunt/files/text_style.h"
#include "stampede/hunt/runs/run_ranges.h"

namespace stampede {

// Parses "60s", "500ms", "1.5m" or "1h30m".
absl::StatusOr<std::chrono::milliseconds> ParseSpan(std::string_view text);

// The numbers of "3..7", "3,5,7" or "5", each once, in ascending order.
absl::StatusOr<std::vector<std::uint16_t>> ParseNumbers(std::string_view text);

// Parses "5..9", or "9" for 0..9.
absl::StatusOr<RunRange> ParseRange(std::string_view text);

// Returns nullopt if the text is not a number, and so is a path. Returns an error if the number is
// too large.
std::optional<absl::StatusOr<std::uint64_t>> ParseRunSeed(std::string_view text);

// The value of an environment variable, or null. An empty one counts as unset, because CI systems
// set a variable that has no value to "".
const char* EnvironmentVariable(const char* name);

// Whether NO_COLOR is set and not empty (https://no-color.org).
bool ColorsAreOff();
bool IsTerminal(int file_descriptor);
using Style = TextStyle;
// The colors of a terminal.
Style ColoredStyle();
// ColoredStyle() if standard output is a terminal and colors are on; else empty strings.
Style StyleOfOutput();
// `color` is a field of `style`.
std::string Colored(std::string_view color, std::string_view text, const Style& style);

// --- Escaping text from users and files ----------------------------------------------------------

// Returns `text` as one shell word, quoted if necessary.
std::string ShellWord(std::string_view text);
// Splits a command line from a file into words. Leaves out --node, --cluster, --baseline and
// --maelstrom with its options, because a file must not choose what is executed.
std::vector<std::string> SplitShellWords(std::string_view line);
// Quotes each of those words again, so that the shell interprets no special character in it.
std::string ShellWords(std::string_view line);
// Removes each `OPTION VALUE` from `words`, and returns the values.
std::vector<std::string> TakeRepeatedOption(std::vector<std::string>& words,
                                            const std::string& option);
// The same, but returns the last value, or "" if there is none.
std::string TakeNodeOption(std::vector<std::string>& words, const std::string& option = "--node");

// The program's name, for the command lines that are suggested to the user.
class Program {
 public:
  // `typed` is argv[0]: a name that the shell looks up, or a path. `node` is the value of `option`.
  explicit Program(std::string_view typed, std::string_view node = "",
                   const std::string& option = "--node",
                   const std::map<std::string, std::string>& with_node = {})
      : typed_(typed),
        node_(node.empty() ? "" : " " + option + " " + ShellWord(node)),
        node_options_(with_node) {
    for (const auto& [name, value] : with_node) node_ += " " + name + " " + ShellWord(value);
  }

  // A command line with `arguments` that the user can paste into the shell that started the
  // program.
  std::string Typed(std::string_view arguments) const {
    return ShellWord(typed_) + " " + WithNode(arguments);
  }
  // Like Typed(), but without the program's folder, for command lines that are saved in files.
  std::string Recorded(std::string_view arguments) const {
    return ShellWord(name()) + " " + WithNode(arguments);
  }

  // The last part of the path.
  std::string name() const { return typed_.substr(typed_.find_last_of('/') + 1); }  // npos + 1 is 0
  const std::string& typed() const { return typed_; }
  const std::map<std::string, std::string>& node_options() const { return node_options_; }

 private:
  // After the command's name, where it is an option whatever follows.
  std::string WithNode(std::string_view arguments) const {
    return std::string(arguments).insert(std::min(arguments.find(' '), arguments.size()), node_);
  }

  std::string typed_;
  std::string node_;
  std::map<std::string, std::string> node_options_;
};

// Escapes text for a terminal. Control characters other than tabs and line breaks, and marks that
// change the writing direction, become "\x1b" or "\u202e". If `styled`, the escape sequences of our
// own styles (StyleOfOutput) are kept. JSON keeps its meaning, because each such character that it
// may contain gets the second form.
std::string Printable(std::string_view text, bool styled);
// Like Printable(), but on one line, so that a title with line breaks cannot fake our own output.
std::string OneLine(std::string_view text);

// Replaces each occurrence of a pair's first string with its second.
std::string Replaced(
    std::string_view text,
    std::initializer_list<std::pair<absl::string_view, absl::string_view>> replacements);

// Escapes text for a Markdown paragraph or table cell.
std::string MarkdownText(std::string_view text);

// Escapes text as a CSV cell that no spreadsheet interprets as a formula.
std::string CsvCell(std::string_view text);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_TEXT_H_
