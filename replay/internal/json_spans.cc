#include "stampede/replay/internal/json_spans.h"

#include <algorithm>
#include <cstddef>
#include <limits>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/json_scanner.h"

namespace stampede::report {

std::vector<JsonSpan> PartsOfJson(std::string_view json) {
  std::vector<JsonSpan> parts;
  JsonScanner scanner(json, std::numeric_limits<int>::max());
  for (bool more = scanner.Enter(json[0]); more; more = scanner.Next(json[0]))
    parts.push_back({json[0] == '{' ? scanner.Key() : "", scanner.Value()});
  return parts;
}

std::string_view PartOfJson(const std::vector<JsonSpan>& parts, std::string_view key,
                            std::string_view otherwise) {
  const auto found = std::find_if(parts.begin(), parts.end(), [&](const JsonSpan& part) {
    return part.key.substr(1, part.key.size() - 2) == key;
  });
  return found == parts.end() ? otherwise : found->value;
}

bool HasParts(std::string_view json) {
  return json.size() > 2 && (json[0] == '{' || json[0] == '[');
}

std::vector<std::pair<std::string, std::string_view>> NamedParts(std::string_view json) {
  std::vector<std::pair<std::string, std::string_view>> named;
  for (const JsonSpan& part : PartsOfJson(json)) {
    named.emplace_back(json[0] == '[' ? std::to_string(named.size())
                                      : std::string(part.key.substr(1, part.key.size() - 2)),
                       part.value);
  }
  return named;
}

std::string PlainValue(std::string_view json) {
  if (json == "null") return "none";
  if (json.starts_with('"')) {
    const std::string_view text = json.substr(1, json.size() - 2);
    const bool is_word = !text.empty() &&
                         !absl::ascii_isdigit(static_cast<unsigned char>(text[0])) &&
                         text != "none" && text != "true" && text != "false" &&
                         std::ranges::all_of(text, [](char letter) {
                           return absl::ascii_isalnum(static_cast<unsigned char>(letter)) ||
                                  letter == '-' || letter == '_';
                         });
    return std::string(is_word ? text : json);
  }
  if (!HasParts(json)) return std::string(json);
  std::vector<std::string> parts;
  for (const auto& [name, value] : NamedParts(json))
    parts.push_back((json[0] == '{' ? name + " " : "") + PlainValue(value));
  return json[0] + absl::StrJoin(parts, ", ") + json.back();
}

std::string PlainJson(std::string_view json) {
  if (!HasParts(json)) return std::string(json);
  const auto parsed = ParseJson(json);
  return parsed.ok() ? PlainValue(JsonLine(*parsed)) : std::string(json);
}

}  // namespace stampede::report
