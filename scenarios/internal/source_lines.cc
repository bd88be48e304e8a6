#include "stampede/scenarios/internal/source_lines.h"

#include <algorithm>

#include "absl/functional/function_ref.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/json_scanner.h"
#include "stampede/core/text/number_text.h"

namespace stampede::internal {
namespace {

// Calls visit(pointer, line, string) for each value of a JSON text, up to its first error. The line
// of an object's member is that of its key. `string` is the value if it is one, with its escapes.
class PlaceScanner {
 public:
  using Visit = absl::FunctionRef<void(const std::string&, std::uint32_t, std::string_view)>;
  PlaceScanner(std::string_view text, Visit visit)
      : uncounted_(text.substr(text.starts_with("\xEF\xBB\xBF") ? 3 : 0)),
        scanner_(uncounted_, /*deepest=*/0, /*comments=*/true),
        visit_(visit) {}

  void Scan() { Value("", Line(), 0); }

 private:
  void Value(const std::string& pointer, std::uint32_t line, int depth) {
    constexpr int kDeepest = 64;
    if (scanner_.Rest().empty() || depth > kDeepest) return;
    const char first = scanner_.Rest()[0];
    const bool has_parts = first == '{' || first == '[';
    visit_(pointer, line, has_parts ? "" : Inside(scanner_.Value()));
    std::size_t index = 0;
    for (bool more = has_parts && scanner_.Enter(first); more; more = scanner_.Next(first)) {
      const std::uint32_t of_part = Line();
      const std::string step =
          first == '{' ? std::string(Inside(scanner_.Key())) : std::to_string(index++);
      Value(pointer + "/" + step, of_part, depth + 1);
    }
  }
  static std::string_view Inside(std::string_view value) {
    return value.starts_with('"') ? value.substr(1, value.size() - 2) : "";
  }
  std::uint32_t Line() {
    const std::size_t passed = uncounted_.size() - scanner_.Rest().size();
    line_ += static_cast<std::uint32_t>(std::ranges::count(uncounted_.substr(0, passed), '\n'));
    uncounted_.remove_prefix(passed);
    return line_;
  }

  std::string_view uncounted_;
  JsonScanner scanner_;
  Visit visit_;
  std::uint32_t line_ = 1;
};

constexpr std::string_view kStepsPointer = "/steps/";

// `step 3, "until"` for "/steps/2/until", and `"cluster.replicas"` for "/cluster/replicas".
std::string PointerInWords(std::string_view pointer) {
  std::string words;
  std::string_view rest = pointer.substr(std::min(pointer.size(), kStepsPointer.size()));
  if (std::size_t step = 0; pointer.starts_with(kStepsPointer) && TakeNumber(rest, step)) {
    words = "step " + std::to_string(step + 1);
    pointer = rest;
  }
  if (pointer.empty()) return words;
  std::string keys(pointer.substr(1));
  std::replace(keys.begin(), keys.end(), '/', '.');
  return words + (words.empty() ? "\"" : ", \"") + keys + "\"";
}

std::string_view FirstQuoted(std::string_view message) {
  const std::size_t begin = message.find('\'');
  const std::size_t end = begin == std::string_view::npos ? begin : message.find('\'', begin + 1);
  return end == std::string_view::npos ? "" : message.substr(begin + 1, end - begin - 1);
}

// The line of the value at `pointer`, or else of the innermost value around it. A key or string
// within it that equals `word` is more exact. `twice`: the key is the second of its object.
std::uint32_t LineOfPlace(std::string_view text, const std::string& pointer, std::string_view word,
                          bool twice) {
  std::uint32_t around = 0;
  std::uint32_t of_word = 0;
  std::vector<std::string> keys;
  const std::string as_key = "/" + std::string(word);
  PlaceScanner(text, [&](const std::string& here, std::uint32_t line, std::string_view string) {
    if (!here.empty() && (pointer + "/").starts_with(here + "/")) around = line;
    if (word.empty() || of_word != 0 || !(here + "/").starts_with(pointer + "/")) return;
    if (twice && here.ends_with(as_key)) {
      if (std::find(keys.begin(), keys.end(), here) != keys.end()) of_word = line;
      std::erase_if(keys, [&](const std::string& key) {
        return !here.starts_with(key.substr(0, key.rfind('/')));
      });
      keys.push_back(here);
    } else if (!twice &&
               (here == pointer + as_key || (string == word && !here.ends_with("/title")))) {
      of_word = line;
    }
  }).Scan();
  return of_word != 0 ? of_word : around;
}

}  // namespace

std::vector<std::uint32_t> LinesOfSteps(std::string_view text) {
  std::vector<std::uint32_t> lines;
  PlaceScanner(text, [&](const std::string& pointer, std::uint32_t line, std::string_view) {
    if (pointer.starts_with(kStepsPointer) && pointer.rfind('/') + 1 == kStepsPointer.size())
      lines.push_back(line);
  }).Scan();
  return lines;
}

std::string PlacedMessage(std::string_view message, std::string_view text) {
  std::string pointer;
  if (const std::size_t end = message.find(": ");
      message.starts_with('/') && end != std::string_view::npos) {
    pointer = message.substr(0, end);
    message.remove_prefix(end + 2);
  }
  if (pointer == "/options/defect") pointer = "/defect";  // a run gets it as an option
  // The parser's errors name their line, but for that of a key which stands twice.
  const bool twice = !ParseJson(text, /*comments=*/true).ok();
  const std::uint32_t line = LineOfPlace(text, pointer, FirstQuoted(message), twice);
  std::string place = line == 0 ? "" : "line " + std::to_string(line);
  if (!pointer.empty()) place += (place.empty() ? "" : ", ") + PointerInWords(pointer);
  return (place.empty() ? "" : place + ": ") + std::string(message);
}

}  // namespace stampede::internal
