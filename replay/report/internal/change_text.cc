#include "stampede/replay/report/internal/change_text.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/number_text.h"
#include "stampede/replay/internal/json_difference.h"

namespace stampede::report {
namespace {

constexpr std::size_t kShortValue = 26;  // characters
constexpr std::size_t kValueWidth = 72;

bool IsDigit(char letter) {
  return absl::ascii_isdigit(static_cast<unsigned char>(letter));
}
bool IsLetter(char letter) {
  return absl::ascii_isalpha(static_cast<unsigned char>(letter)) || letter == '_';
}

// Whether the characters on both sides of `at` belong to one word or number. A number may be
// followed by a word, as in the appended values "c0.1c0.2".
bool IsInsideWord(std::string_view text, std::size_t at) {
  if (at == 0 || at == text.size()) return false;
  const char before = text[at - 1];
  const char after = text[at];
  if (before == '.') return at > 1 && IsDigit(text[at - 2]) && IsDigit(after);
  if (after == '.') return at + 1 < text.size() && IsDigit(before) && IsDigit(text[at + 1]);
  return IsLetter(before) ? IsLetter(after) || IsDigit(after) : IsDigit(before) && IsDigit(after);
}

std::set<std::string> WordsWithDigits(const std::string& text) {
  std::set<std::string> words;
  for (const absl::string_view word :
       absl::StrSplit(text, absl::ByAnyChar(" \n,:;=()[]{}\"'"), absl::SkipEmpty())) {
    if (word.size() > 1 && std::ranges::any_of(word, IsDigit)) words.emplace(word);
  }
  return words;
}

std::string PathTo(const std::string& parent, const std::string& name) {
  return parent.empty() ? name : parent + "." + name;
}

void AddShortFields(const std::string& path, std::string_view json, std::vector<Change>& fields) {
  constexpr std::size_t kMaxFields = 60;
  if (fields.size() >= kMaxFields) return;
  if (json.starts_with('{') && HasParts(json)) {
    for (const auto& [name, value] : NamedParts(json))
      AddShortFields(PathTo(path, name), value, fields);
  } else if (json.size() <= kShortValue && json != "[]") {
    fields.push_back({path, "", std::string(json)});
  }
}

bool IsLong(const Change& change) {
  return std::max(change.before.size(), change.after.size()) > kShortValue + 8;
}

bool IsEmptyValue(std::string_view json) {
  return json == "0" || json == "false" || json == "null" || json == "\"\"" || json == "[]" ||
         json == "{}";
}

// What a value was is usually in an earlier row. It is repeated if the step takes something back.
std::string ShowBriefChange(const Change& change, const TrackedValues& tracked) {
  using stampede::internal::ParseNumber;
  const auto show = [&tracked](const std::string& json) {
    return Abridged(PlainValue(json), tracked, kValueWidth);
  };
  if (change.after.empty() || (change.after == "null" && !change.before.empty())) {
    const bool is_known = IsLong(change) && !tracked.AreIn(change.before);
    return absl::StrCat(change.path, is_known ? "" : " " + show(change.before),
                        change.before == "null" ? " -> absent" : " -> none");
  }
  const auto before = ParseNumber<std::int64_t>(change.before);
  const auto after = ParseNumber<std::int64_t>(change.after);
  const bool takes_back = (before.has_value() && after.has_value() && *after < *before) ||
                          (tracked.AreIn(change.before) && !tracked.AreIn(change.after));
  return absl::StrCat(change.path, " ", takes_back ? show(change.before) + " -> " : "",
                      show(change.after));
}

// Splits "a 1, b {c 2, d 3}" at its outermost commas.
std::vector<std::string> SplitFields(std::string_view text) {
  std::vector<std::string> fields(1);
  int depth = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (!is_in_string && depth == 0 && text.substr(i).starts_with(", ")) {
      fields.emplace_back();
      ++i;
      continue;
    }
    const char letter = text[i];
    fields.back() += letter;
    if (letter == '"') is_in_string = !is_in_string;
    if (is_in_string && letter == '\\' && i + 1 < text.size()) fields.back() += text[++i];
    if (!is_in_string && std::string_view("{[(").find(letter) != std::string_view::npos) ++depth;
    if (!is_in_string && std::string_view("}])").find(letter) != std::string_view::npos) --depth;
  }
  return fields;
}

// Keeps the last element, those with a tracked value, and as many of the later ones as fit.
std::vector<std::string> AbridgedElements(const std::vector<std::string>& all,
                                          const TrackedValues& tracked, std::size_t width) {
  constexpr std::size_t kMaxTracked = 2;
  std::vector<std::string> kept;
  std::size_t used = 0;
  std::size_t skipped = 0;
  std::size_t with_value = 0;
  const auto count_skipped = [&] {
    if (skipped > 0) kept.push_back(absl::StrCat("+", std::exchange(skipped, 0), " more"));
  };
  for (auto element = all.rbegin(); element != all.rend(); ++element) {
    used += element->size() + 2;
    if (kept.empty() || used <= width || (tracked.AreIn(*element) && with_value++ < kMaxTracked)) {
      count_skipped();
      kept.push_back(Abridged(*element, tracked, width));
    } else {
      ++skipped;
    }
  }
  count_skipped();
  return {kept.rbegin(), kept.rend()};
}

// The long fields share the room that the short ones leave.
std::vector<std::string> AbridgedFields(std::vector<std::string> fields,
                                        const TrackedValues& tracked, std::size_t width) {
  constexpr std::size_t kMaxFields = 12;  // more are a table
  if (fields.size() > kMaxFields) return AbridgedElements(fields, tracked, width);
  std::vector<std::string*> shortest_first;
  shortest_first.reserve(fields.size());
  for (std::string& field : fields) shortest_first.push_back(&field);
  std::ranges::stable_sort(shortest_first, {}, &std::string::size);
  std::size_t left = fields.size();
  for (std::string* field : shortest_first) {
    *field = Abridged(*field, tracked, width / left--);
    width -= std::min(width, field->size() + 2);
  }
  return fields;
}

}  // namespace

TrackedValues::TrackedValues(const std::string& value) {
  if (value.empty()) return;
  const std::string quoted = JsonLine(Json(value));
  values_ = {value, quoted.substr(1, quoted.size() - 2)};
}

TrackedValues::TrackedValues(const std::string& violation,
                             const std::vector<std::string>& operations) {
  std::map<std::string, int> uses;
  for (const std::string& operation : operations) {
    for (const std::string& word : WordsWithDigits(operation)) ++uses[word];
  }
  for (const std::string& word : WordsWithDigits(violation)) {
    if (uses[word] == 1 || uses[word] == 2) values_.push_back(word);
  }
}

bool TrackedValues::AreIn(std::string_view text) const {
  return std::ranges::any_of(values_, [text](const std::string& value) {
    for (std::size_t at = text.find(value); at != text.npos; at = text.find(value, at + 1)) {
      if (!IsInsideWord(text, at) && !IsInsideWord(text, at + value.size())) return true;
    }
    return false;
  });
}

void UsedFields::Add(std::string_view json) {
  if (!HasParts(json)) return;
  for (const JsonSpan& part : PartsOfJson(json)) {
    if (!IsEmptyValue(part.value)) keys_.emplace(part.key);
    Add(part.value);
  }
}

std::string UsedFields::Keep(std::string_view json) const {
  if (!HasParts(json)) return std::string(json);
  std::vector<std::string> parts;
  for (const JsonSpan& part : PartsOfJson(json)) {
    if (part.key.empty()) parts.push_back(Keep(part.value));
    if (!part.key.empty() && keys_.contains(part.key))
      parts.push_back(std::string(part.key) + ":" + Keep(part.value));
  }
  return json[0] + absl::StrJoin(parts, ",") + json.back();
}

bool HasValue(const std::vector<Change>& changes, const TrackedValues& tracked) {
  return std::ranges::any_of(changes, [&tracked](const Change& change) {
    return tracked.AreIn(change.before) || tracked.AreIn(change.after) ||
           tracked.AreIn(change.path);
  });
}

std::string FieldOfPath(const std::string& path) {
  constexpr std::size_t kMaxLevels = 3;
  std::vector<absl::string_view> names;
  for (const absl::string_view name : absl::StrSplit(path, '.')) {
    if (names.size() == kMaxLevels || name.find_first_of("0123456789/ ") != name.npos) break;
    names.push_back(name);
  }
  return absl::StrJoin(names, ".");
}

std::vector<Change> ChangesBetween(std::string_view before, std::string_view after,
                                   const std::string& path) {
  std::vector<Change> changes;
  WalkDifferences(before, after, [&](const JsonDifference& place) {
    const bool is_short_list = place.after.starts_with('[') &&
                               std::max(place.before.size(), place.after.size()) <= kShortValue;
    if (place.has_parts() && !is_short_list) return JsonWalk::kInto;
    changes.push_back({place.parent == nullptr ? path : PathTo(path, place.Path('.')),
                       std::string(place.before), std::string(place.after)});
    return JsonWalk::kPast;
  });
  return changes;
}

std::vector<Change> ShortFieldsOf(std::string_view state) {
  std::vector<Change> fields;
  AddShortFields("", state, fields);
  return fields;
}

std::string ShowWholeChange(const Change& change) {
  const auto show = [](const std::string& json) {
    return json.empty() ? "absent" : PlainValue(json);
  };
  return absl::StrCat(change.path, " ", change.before.empty() ? "" : show(change.before) + " -> ",
                      show(change.after));
}

std::vector<std::string> ShowBriefChanges(const std::vector<Change>& changes,
                                          const TrackedValues& tracked, std::size_t width) {
  std::map<std::string_view, const Change*> by_path;
  for (const Change& change : changes) by_path[change.path] = &change;
  std::vector<const Change*> ranked;
  for (const Change& change : changes) {
    // "durable.view" says nothing if "view" has got the same value.
    const auto twin = by_path.find(std::string_view(change.path).substr(change.path.find('.') + 1));
    if (twin == by_path.end() || twin->second == &change || twin->second->after != change.after)
      ranked.push_back(&change);
  }
  constexpr std::ptrdiff_t kMaxTracked = 4;
  const auto others =
      std::stable_partition(ranked.begin(), ranked.end(), [&tracked](const Change* change) {
        return tracked.AreIn(change->before) || tracked.AreIn(change->after);
      });
  // One long value would take the room of several short ones.
  std::stable_partition(others, ranked.end(), [](const Change* change) {
    return !IsLong(*change) || change->after.empty();
  });
  const std::ptrdiff_t with_value = std::min(others - ranked.begin(), kMaxTracked);
  std::vector<std::string> items;
  std::size_t used = 0;
  for (const Change* change : ranked) {
    const std::size_t left = ranked.size() - items.size();
    // The last change takes little more room than its count would.
    if (used >= width && left > 1) {
      items.push_back(absl::StrCat("+", left, " fields"));
      break;
    }
    items.push_back(ShowBriefChange(*change, tracked));
    if (std::ssize(items) > with_value) used += items.back().size() + 2;
  }
  return items;
}

std::string Abridged(const std::string& text, const TrackedValues& tracked, std::size_t width) {
  if (text.size() <= std::max(width, 2 * kShortValue)) return text;
  // A name or a type may stand before the bracket.
  const std::size_t open = text.find_first_of("{[\"");
  const bool is_list = open != text.npos && text[open] == '[' && text.back() == ']';
  if (!is_list && (open == text.npos || text[open] != '{' || text.back() != '}')) {
    return stampede::internal::Clipped(
        text, tracked.AreIn(text) ? 8 * kShortValue : std::max(width, 2 * kShortValue));
  }
  const std::vector<std::string> parts =
      SplitFields(std::string_view(text).substr(open + 1, text.size() - open - 2));
  const std::size_t room = width - std::min(width, open + 2);
  return text.substr(0, open + 1) +
         absl::StrJoin(is_list ? AbridgedElements(parts, tracked, room)
                               : AbridgedFields(parts, tracked, room),
                       ", ") +
         text.back();
}

}  // namespace stampede::report
