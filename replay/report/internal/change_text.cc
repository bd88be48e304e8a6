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
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/number_text.h"
#include "stampede/replay/internal/json_difference.h"

namespace stampede::report {
namespace {

constexpr std::size_t kShortValue = 26;  // characters
constexpr std::size_t kShortField = 32;  // with its name
constexpr char kLongValue[] = "...";

bool IsDigit(char letter) {
  return absl::ascii_isdigit(static_cast<unsigned char>(letter));
}
bool IsLetterOrDigit(char letter) {
  return absl::ascii_isalnum(static_cast<unsigned char>(letter));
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

// Of a long value, only a part that has a tracked value is shown, after its path. It is the last
// such part, because values follow their keys.
std::string BriefValue(std::string_view json, const TrackedValues& tracked, std::string& path) {
  const bool is_tracked = tracked.AreIn(json);
  if (json.size() <= (is_tracked ? 3 : 2) * kShortValue) {
    std::string plain = PlainValue(json);
    if (is_tracked || HasParts(json) || plain.size() <= kShortValue) return plain;
  }
  if (!is_tracked) return kLongValue;
  if (!HasParts(json)) return stampede::internal::Clipped(json, 8 * kShortValue);
  const auto parts = NamedParts(json);
  for (auto part = parts.rbegin(); part != parts.rend(); ++part) {
    if (!tracked.AreIn(part->second)) continue;
    path = PathTo(path, part->first);
    return BriefValue(part->second, tracked, path);
  }
  return kLongValue;
}

// What a value was is usually in an earlier row. It is repeated if the step takes something back.
std::string ShowBriefChange(const Change& change, const TrackedValues& tracked) {
  using stampede::internal::ParseNumber;
  std::string path = change.path;
  if (change.after.empty() || (change.after == "null" && !change.before.empty())) {
    const std::string before = BriefValue(change.before, tracked, path);
    return absl::StrCat(path, " ", before, change.before == "null" ? " -> absent" : " -> none");
  }
  const auto before = ParseNumber<std::int64_t>(change.before);
  const auto after = ParseNumber<std::int64_t>(change.after);
  const bool takes_back = (before.has_value() && after.has_value() && *after < *before) ||
                          (tracked.AreIn(change.before) && !tracked.AreIn(change.after));
  std::string ignored;
  const std::string value = BriefValue(change.after, tracked, takes_back ? ignored : path);
  const std::string old = takes_back ? BriefValue(change.before, tracked, path) + " -> " : "";
  return absl::StrCat(path, " ", old, value);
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

}  // namespace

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
      const std::size_t end = at + value.size();
      const bool continues_word = at > 0 && IsDigit(value[0]) && IsLetterOrDigit(text[at - 1]);
      if (!continues_word && (end == text.size() || !IsDigit(text[end]))) return true;
    }
    return false;
  });
}

bool HasValue(const std::vector<Change>& changes, const TrackedValues& tracked) {
  return std::ranges::any_of(changes, [&tracked](const Change& change) {
    return tracked.AreIn(change.before) || tracked.AreIn(change.after);
  });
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
  // Fields are the terms, roles and counters. The elements of a list shift with each insertion.
  enum class Rank : std::uint8_t { kTracked, kField, kElement, kLong };
  std::vector<std::pair<Rank, const Change*>> ranked;
  for (const Change& change : changes) {
    // "durable.view" says nothing if "view" has got the same value.
    const auto twin = by_path.find(std::string_view(change.path).substr(change.path.find('.') + 1));
    if (twin != by_path.end() && twin->second != &change && twin->second->after == change.after)
      continue;
    const bool is_tracked = tracked.AreIn(change.before) || tracked.AreIn(change.after);
    std::string path = change.path;
    const bool is_long =
        !change.after.empty() && BriefValue(change.after, tracked, path) == kLongValue;
    const bool is_element = std::ranges::any_of(change.path, IsDigit);
    ranked.emplace_back(is_tracked   ? Rank::kTracked
                        : is_long    ? Rank::kLong
                        : is_element ? Rank::kElement
                                     : Rank::kField,
                        &change);
  }
  std::ranges::stable_sort(ranked, {}, &std::pair<Rank, const Change*>::first);
  constexpr std::size_t kMaxTracked = 4;
  std::vector<std::string> items;
  std::size_t used = 0;
  for (const auto& [rank, change] : ranked) {
    const bool has_room = rank == Rank::kLong && change->before.empty() &&
                          used + PlainValue(change->after).size() <= width;
    std::string item = has_room ? ShowWholeChange(*change) : ShowBriefChange(*change, tracked);
    const bool must = items.empty() || (rank == Rank::kTracked && items.size() < kMaxTracked);
    if (!must && !has_room && (used + item.size() > width || rank == Rank::kLong)) {
      const std::size_t more = ranked.size() - items.size();
      items.push_back(absl::StrCat("+", more, more == 1 ? " field" : " fields"));
      break;
    }
    if (rank != Rank::kTracked) used += item.size() + 2;
    items.push_back(std::move(item));
  }
  return items;
}

std::string AbridgeFields(const std::string& fields, const TrackedValues& tracked,
                          std::size_t width) {
  if (fields.size() <= width) return fields;
  const bool has_braces = fields.starts_with('{') && fields.ends_with('}');
  std::vector<std::string> parts =
      SplitFields(has_braces ? fields.substr(1, fields.size() - 2) : fields);
  std::size_t size = fields.size();
  std::vector<std::string*> longest_first;
  for (std::string& part : parts) longest_first.push_back(&part);
  std::ranges::stable_sort(longest_first, std::greater(), &std::string::size);
  for (std::string* part : longest_first) {
    if (size <= width || part->size() <= kShortField) break;
    const std::size_t name = part->find(' ');
    std::string brief =
        tracked.AreIn(*part) ? stampede::internal::Clipped(*part, 2 * width)
        : parts.size() == 1 || name > kShortValue
            ? stampede::internal::Clipped(*part, parts.size() == 1 ? width : kShortValue)
            : part->substr(0, name) + " ...";
    if (brief.size() >= part->size()) continue;
    size -= part->size() - brief.size();
    *part = std::move(brief);
  }
  std::string text = absl::StrJoin(parts, ", ");
  if (text.size() > 3 * width) text = stampede::internal::Clipped(text, 3 * width);
  return has_braces ? "{" + text + "}" : text;
}

}  // namespace stampede::report
