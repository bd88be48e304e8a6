#include "stampede/cli/internal/text.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <unistd.h>

#include "absl/strings/str_replace.h"
#include "absl/time/time.h"
#include "stampede/cli/internal/maelstrom_options.h"
#include "stampede/core/text/number_text.h"

namespace stampede {
namespace {

constexpr std::string_view kPlainInShells =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_./+-@%:,=";

// The length of the style's escape sequence at the start of `text`; 0 if there is none.
std::size_t StyleAtStart(std::string_view text) {
  static const Style style = ColoredStyle();
  for (const std::string_view sequence :
       {style.bold, style.red, style.green, style.yellow, style.dim, style.plain}) {
    if (text.starts_with(sequence)) return sequence.size();
  }
  return 0;
}

std::string Hex(const char* format, unsigned number) {
  char text[16];
  std::snprintf(text, sizeof(text), format, number);
  return text;
}

// A control character at the start of a text: its size in bytes and its escaped form.
struct Obeyed {
  std::size_t size = 0;  // 0: there is none
  std::string shown;
};
Obeyed ObeyedAtStart(std::string_view text) {
  const auto byte = [text](std::size_t i) {
    return i < text.size() ? static_cast<unsigned char>(text[i]) : 0u;
  };
  if (byte(0) < 0x20 && text[0] != '\n' && text[0] != '\t') return {1, Hex("\\x%02x", byte(0))};
  if (byte(0) == 0x7F) return {1, "\\u007f"};
  // The C1 control characters (U+0080 to U+009F), which some terminals interpret.
  if (byte(0) == 0xC2 && byte(1) >= 0x80 && byte(1) < 0xA0) return {2, Hex("\\u%04x", byte(1))};
  if (byte(0) == 0xD8 && byte(1) == 0x9C) return {2, "\\u061c"};
  if (byte(0) != 0xE2 || (byte(1) != 0x80 && byte(1) != 0x81)) return {};
  const unsigned code = 0x2000 + (byte(1) - 0x80) * 0x40 + (byte(2) - 0x80);
  const bool turns = code == 0x200E || code == 0x200F || (code >= 0x202A && code <= 0x202E) ||
                     (code >= 0x2066 && code <= 0x2069);
  const bool breaks = code == 0x2028 || code == 0x2029;
  return turns || breaks ? Obeyed{3, Hex("\\u%04x", code)} : Obeyed{};
}

}  // namespace

absl::StatusOr<std::chrono::milliseconds> ParseSpan(std::string_view text) {
  absl::Duration span;
  if (!absl::ParseDuration(std::string(text), &span) || span < absl::Milliseconds(1) ||
      span > absl::Hours(1'000'000)) {
    return absl::InvalidArgumentError("'" + std::string(text) +
                                      "' is not a duration such as 60s, 500ms, 5m or 2h");
  }
  return absl::ToChronoMilliseconds(span);
}

absl::StatusOr<std::vector<std::uint16_t>> ParseNumbers(std::string_view text) {
  const auto wrong = absl::InvalidArgumentError(
      "'" + std::string(text) + "' is not a number, a list such as 3,5,7 or a range such as 3..7");
  std::vector<std::uint16_t> numbers;
  std::uint16_t low = 0;
  std::uint16_t high = 0;
  const std::size_t dots = text.find("..");
  if (dots != std::string_view::npos) {
    if (!internal::ParseNumber(text.substr(0, dots), low) ||
        !internal::ParseNumber(text.substr(dots + 2), high) || low > high || high - low > 1000) {
      return wrong;
    }
    for (int number = low; number <= high; ++number) {
      numbers.push_back(static_cast<std::uint16_t>(number));
    }
    return numbers;
  }
  while (true) {
    const std::size_t comma = text.find(',');
    if (!internal::ParseNumber(text.substr(0, comma), low)) return wrong;
    numbers.push_back(low);
    if (comma == std::string_view::npos) break;
    text.remove_prefix(comma + 1);
  }
  std::sort(numbers.begin(), numbers.end());
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
  return numbers;
}

absl::StatusOr<RunRange> ParseRange(std::string_view text) {
  const std::size_t dots = text.find("..");
  const bool from_zero = dots == std::string_view::npos;
  RunRange range;
  if ((from_zero || internal::ParseNumber(text.substr(0, dots), range.from)) &&
      internal::ParseNumber(from_zero ? text : text.substr(dots + 2), range.to) &&
      range.from <= range.to) {
    return range;
  }
  return absl::InvalidArgumentError(
      "'" + std::string(text) +
      "' is neither a number of runs nor a range such as 500..1000, which excludes its end");
}

std::optional<absl::StatusOr<std::uint64_t>> ParseRunSeed(std::string_view text) {
  if (text.empty() || text.find_first_not_of("0123456789") != std::string_view::npos) {
    return std::nullopt;
  }
  std::uint64_t seed = 0;
  if (internal::ParseNumber(text, seed)) return seed;
  return absl::InvalidArgumentError(std::string(text) +
                                    " is not a run seed: run seeds are below 2^64");
}

const char* EnvironmentVariable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr || *value == '\0' ? nullptr : value;
}

bool ColorsAreOff() {
  return EnvironmentVariable("NO_COLOR") != nullptr;
}

bool IsTerminal(int file_descriptor) {
  return isatty(file_descriptor) != 0;
}

Style ColoredStyle() {
  return {"\x1b[1m", "\x1b[31m", "\x1b[32m", "\x1b[33m", "\x1b[2m", "\x1b[0m"};
}

Style StyleOfOutput() {
  return IsTerminal(STDOUT_FILENO) && !ColorsAreOff() ? ColoredStyle() : Style();
}

std::string Colored(std::string_view color, std::string_view text, const Style& style) {
  return std::string(color) + std::string(text) + std::string(style.plain);
}

std::string Replaced(
    std::string_view text,
    std::initializer_list<std::pair<absl::string_view, absl::string_view>> replacements) {
  // absl::string_view may be a different type from std::string_view.
  return absl::StrReplaceAll({text.data(), text.size()}, replacements);
}

std::string ShellWord(std::string_view text) {
  if (!text.empty() && text.find_first_not_of(kPlainInShells) == std::string_view::npos) {
    return std::string(text);
  }
  return "'" + Replaced(text, {{"'", "'\\''"}}) + "'";
}

std::vector<std::string> TakeRepeatedOption(std::vector<std::string>& words,
                                            const std::string& option) {
  const std::string joined = option + "=";
  std::vector<std::string> values;
  for (auto word = words.begin(); word != words.end() && *word != "--";) {
    const bool is_joined = word->starts_with(joined);
    if (!is_joined && *word != option) {
      ++word;
      continue;
    }
    const bool has_next = !is_joined && word + 1 != words.end();
    values.push_back(is_joined ? word->substr(joined.size()) : has_next ? word[1] : "");
    word = words.erase(word, word + (has_next ? 2 : 1));
  }
  return values;
}

std::string TakeNodeOption(std::vector<std::string>& words, const std::string& option) {
  const std::vector<std::string> values = TakeRepeatedOption(words, option);
  return values.empty() ? "" : values.back();
}

std::vector<std::string> SplitShellWords(std::string_view line) {
  std::vector<std::string> words;
  std::string word;
  bool in_word = false;
  bool quoted = false;
  const auto end_word = [&] {
    if (in_word) words.push_back(word);
    word.clear();
    in_word = false;
  };
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char letter = line[i];
    if (letter == '\'') {
      quoted = !quoted;
      in_word = true;
    } else if (!quoted && (letter == ' ' || letter == '\t' || letter == '\n')) {
      end_word();
    } else {
      // ShellWord writes a quote as '\''.
      if (!quoted && letter == '\\' && i + 1 < line.size()) ++i;
      word += line[i];
      in_word = true;
    }
  }
  end_word();
  TakeNodeOption(words);
  TakeNodeOption(words, "--cluster");
  TakeNodeOption(words, "--baseline");
  MaelstromOptions::TakeFrom(words);
  return words;
}

std::string ShellWords(std::string_view line) {
  std::string quoted_again;
  for (const std::string& one : SplitShellWords(line))
    quoted_again += (quoted_again.empty() ? "" : " ") + ShellWord(one);
  return quoted_again;
}

std::string Printable(std::string_view text, bool styled) {
  std::string shown;
  shown.reserve(text.size());
  const auto is_plain = [](char letter) { return letter >= ' ' && letter != 0x7F; };
  while (!text.empty()) {
    const auto odd = std::find_if_not(text.begin(), text.end(), is_plain);
    auto size = static_cast<std::size_t>(odd - text.begin());
    if (size == 0) {
      if (styled) size = StyleAtStart(text);
      if (const Obeyed command = ObeyedAtStart(text); size == 0 && command.size > 0) {
        shown += command.shown;
        text.remove_prefix(command.size);
        continue;
      }
      size = std::max<std::size_t>(1, size);
    }
    shown += text.substr(0, size);
    text.remove_prefix(size);
  }
  return shown;
}

std::string OneLine(std::string_view text) {
  return Replaced(Printable(text, false), {{"\n", "\\n"}, {"\t", "\\t"}});
}

std::string MarkdownText(std::string_view text) {
  return Replaced(text, {{"<", "&lt;"},
                         {"&", "&amp;"},
                         {"\n", " "},
                         {"\r", " "},
                         {"\\", "\\\\"},
                         {"`", "\\`"},
                         {"*", "\\*"},
                         {"_", "\\_"},
                         {"[", "\\["},
                         {"]", "\\]"},
                         {"|", "\\|"}});
}

std::string CsvCell(std::string_view text) {
  // Excel, LibreOffice and Google Sheets read a cell that begins with one of these as a formula.
  const bool formula = !text.empty() && std::string_view("=+-@\t\r").find(text[0]) != text.npos;
  if (!formula && text.find_first_of(",\"\r\n") == std::string_view::npos) return std::string(text);
  return (formula ? "\"'" : "\"") + Replaced(text, {{"\"", "\"\""}}) + "\"";
}

}  // namespace stampede
