#include "stampede/replay/internal/json_spans.h"

#include <algorithm>
#include <cstddef>
#include <limits>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/json_scanner.h"

namespace stampede::report {
namespace {

class ChangeList {
 public:
  std::string Take() && { return "[" + std::move(changes_) + "]"; }

  void Compare(std::string_view before, std::string_view now) {
    if (before == now) return;
    const bool has_parts = now.starts_with('{') || now.starts_with('[');
    if (!has_parts || !before.starts_with(now[0])) return Add(now);
    now[0] == '{' ? CompareObjects(PartsOfJson(before), PartsOfJson(now))
                  : CompareLists(PartsOfJson(before), PartsOfJson(now));
  }

 private:
  using Parts = std::vector<JsonSpan>;

  // The part at `likely` is tried first: the fields of a struct stay where they are.
  static std::string_view Find(const Parts& parts, std::string_view key, std::size_t& likely) {
    for (std::size_t i = 0; i < parts.size(); ++i) {
      const std::size_t place = (likely + i) % parts.size();
      if (parts[place].key != key) continue;
      likely = place + 1;
      return parts[place].value;
    }
    return "";
  }
  void CompareObjects(const Parts& before, const Parts& now) {
    std::size_t likely = 0;
    for (const JsonSpan& part : now)
      CompareAt(part.key, Find(before, part.key, likely), part.value);
    for (const JsonSpan& part : before) {
      if (Find(now, part.key, likely).empty()) CompareAt(part.key, part.value, "");
    }
  }
  void CompareLists(const Parts& before, const Parts& now) {
    for (std::size_t i = 0; i < now.size(); ++i) {
      if (i >= before.size() || before[i].value != now[i].value)
        CompareAt(std::to_string(i), i < before.size() ? before[i].value : "", now[i].value);
    }
    for (std::size_t i = before.size(); i-- > now.size();)
      CompareAt(std::to_string(i), before[i].value, "");
  }
  // An empty value is absent.
  void CompareAt(std::string_view step, std::string_view before, std::string_view now) {
    const std::size_t length = path_.size();
    path_.append(length == 0 ? "" : ",").append(step);
    Compare(before, now);
    path_.resize(length);
  }
  void Add(std::string_view value) {
    changes_.append(changes_.empty() ? "[[" : ",[[")
        .append(path_)
        .append(value.empty() ? "]" : "],")
        .append(value)
        .append("]");
  }

  std::string path_;
  std::string changes_;
};

}  // namespace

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

std::string StateChangesText(std::string_view before, std::string_view now) {
  ChangeList list;
  list.Compare(before, now);
  return std::move(list).Take();
}

}  // namespace stampede::report
