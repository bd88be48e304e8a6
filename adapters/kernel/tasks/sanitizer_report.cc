#include "stampede/kernel/tasks/sanitizer_report.h"

#include <algorithm>
#include <array>
#include <utility>

#include "stampede/core/text/message_text.h"

namespace stampede::kernel {
namespace {

// The words before the first detail, such as an address.
std::string KindIn(const std::string& text) {
  return text.substr(
      0, std::min({text.find(" on "), text.find(" ("), text.find(':'), text.find(" 0x")}));
}

// "bank.c:41:7", "bank.c:41", "<unknown>" or "(server+0x11b3)". Go logs a panic that it has caught
// as "serving 10.1.0.1:4321: runtime error: ".
bool EndsWithPlace(std::string_view text) {
  const auto take_number = [&text] {
    const std::size_t colon = text.find_last_not_of("0123456789");
    const bool has_one = colon != text.npos && colon + 1 < text.size() && text[colon] == ':';
    if (has_one) text = text.substr(0, colon);
    return has_one;
  };
  if (!take_number())
    return text.ends_with("<unknown>") || (text.ends_with(')') && text.find("+0x") != text.npos);
  return take_number() ||
         std::ranges::any_of(std::array{".c", ".cc", ".cpp", ".cxx", ".h", ".hpp"},
                             [text](const char* end) { return text.ends_with(end); });
}

// "" if no report begins with this line.
std::string ClaimAgainst(const std::string& line) {
  constexpr std::string_view kTool = "Sanitizer: ";
  constexpr std::string_view kUndefined = ": runtime error: ";
  if (line.ends_with("WARNING: DATA RACE")) return "Go's race detector reports nothing: data race";
  if (const std::size_t end = line.find(kTool); end != line.npos) {
    const std::size_t begin = line.rfind(' ', end) + 1;
    const std::string_view before(line.data(), begin);
    if (before.ends_with("WARNING: ") || before.ends_with("ERROR: ")) {
      return line.substr(begin, end - begin) +
             "Sanitizer reports nothing: " + KindIn(line.substr(end + kTool.size()));
    }
  }
  const std::size_t at = line.find(kUndefined);
  if (at == line.npos || !EndsWithPlace(std::string_view(line).substr(0, at))) return "";
  return "UndefinedBehaviorSanitizer reports nothing: " +
         KindIn(line.substr(at + kUndefined.size()));
}

}  // namespace

std::string WithoutColours(std::string line) {
  for (std::size_t at = 0; (at = line.find("\x1B[", at)) != std::string::npos;) {
    const std::size_t end = line.find_first_not_of("0123456789;", at + 2);
    if (end != std::string::npos && line[end] == 'm') {
      line.erase(at, end + 1 - at);
    } else {
      ++at;
    }
  }
  return line;
}

void SanitizerReport::Take(Thread& writer, std::string_view bytes) {
  constexpr std::size_t kLongestLine = 4'096;
  for (const char byte : bytes) {
    if (byte == '\n') {
      TakeLine(writer.id, WithoutColours(std::exchange(writer.line, {})));
    } else {
      if (writer.line.size() == kLongestLine) writer.line.erase(0, kLongestLine / 2);
      writer.line += byte;
    }
  }
}

void SanitizerReport::TakeLine(int writer, const std::string& line) {
  constexpr std::size_t kMostLines = 60;
  if (!has_begun()) {
    claim_ = internal::AsAscii(internal::Clipped(ClaimAgainst(line), 160));
    writer_ = writer;
  }
  if (!has_begun() || is_whole_ || writer != writer_ || line.empty()) return;
  // UndefinedBehaviorSanitizer may have no last line. The program's own lines then follow.
  const bool is_summary = line.starts_with("SUMMARY: ");
  const bool is_foreign = claim_.starts_with("Undefined") && !lines_.empty() && line[0] != ' ' &&
                          line.find(": note: ") == line.npos && !is_summary;
  is_whole_ = is_summary || is_foreign || line.starts_with("==========");
  if (is_summary || (!is_whole_ && lines_.size() < kMostLines))
    lines_.push_back(internal::AsAscii(internal::Clipped(line, 240)));
}

}  // namespace stampede::kernel
