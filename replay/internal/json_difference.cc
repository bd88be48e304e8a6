#include "stampede/replay/internal/json_difference.h"

#include "absl/strings/str_join.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/internal/json_spans.h"

namespace stampede {
namespace {

using report::JsonSpan;

// The part at `likely` is tried first: the fields of a struct stay where they are.
std::string_view FindMember(const std::vector<JsonSpan>& parts, std::string_view key,
                            std::size_t& likely) {
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const std::size_t place = (likely + i) % parts.size();
    if (parts[place].key != key) continue;
    likely = place + 1;
    return parts[place].value;
  }
  return "";
}

// Returns false after kStop.
bool WalkFrom(const JsonDifference& here,
              absl::FunctionRef<JsonWalk(const JsonDifference&)> visit) {
  if (here.before == here.after) return true;
  if (const JsonWalk next = visit(here); next != JsonWalk::kInto) return next == JsonWalk::kPast;
  const std::vector<JsonSpan> before = report::PartsOfJson(here.before);
  const std::vector<JsonSpan> after = report::PartsOfJson(here.after);
  const bool is_list = here.after[0] == '[';
  std::size_t likely = 0;
  for (std::size_t i = 0; i < after.size(); ++i) {
    const std::string_view old = !is_list            ? FindMember(before, after[i].key, likely)
                                 : i < before.size() ? before[i].value
                                                     : "";
    if (!WalkFrom({&here, after[i].key, i, old, after[i].value}, visit)) return false;
  }
  for (std::size_t i = 0; i < before.size(); ++i) {
    const bool is_gone =
        is_list ? i >= after.size() : FindMember(after, before[i].key, likely).empty();
    if (is_gone && !WalkFrom({&here, before[i].key, i, before[i].value, ""}, visit)) return false;
  }
  return true;
}

void AppendPathAsJson(const JsonDifference& place, std::string& text) {
  if (place.parent == nullptr) return;
  AppendPathAsJson(*place.parent, text);
  if (place.parent->parent != nullptr) text += ',';
  place.key.empty() ? text += std::to_string(place.index) : text += place.key;
}

}  // namespace

bool JsonDifference::has_parts() const {
  return (before.starts_with('{') || before.starts_with('[')) && after.starts_with(before[0]);
}

std::string JsonDifference::name() const {
  return key.empty() ? std::to_string(index) : std::string(key.substr(1, key.size() - 2));
}

std::string JsonDifference::Path(char separator) const {
  if (parent == nullptr) return "";
  return parent->parent == nullptr ? name() : parent->Path(separator) + separator + name();
}

void WalkDifferences(std::string_view before, std::string_view after,
                     absl::FunctionRef<JsonWalk(const JsonDifference&)> visit) {
  WalkFrom({nullptr, "", 0, before, after}, visit);
}

std::string StateChangesText(std::string_view before, std::string_view now) {
  std::vector<std::string> changes;
  // The changes are applied in order, so a list must lose its last element first.
  std::ptrdiff_t removals = 0;  // from one list, at the end of `changes`
  const char* list = nullptr;
  WalkDifferences(before, now, [&](const JsonDifference& place) {
    if (place.has_parts()) return JsonWalk::kInto;
    std::string text = "[[";
    AppendPathAsJson(place, text);
    text.append(place.after.empty() ? "]" : "],").append(place.after).append("]");
    const char* const shortened =
        place.after.empty() && place.key.empty() && place.parent != nullptr
            ? place.parent->before.data()
            : nullptr;
    removals = shortened != nullptr && shortened == list ? removals + 1 : 0;
    list = shortened;
    changes.insert(changes.end() - removals, std::move(text));
    return JsonWalk::kPast;
  });
  return "[" + absl::StrJoin(changes, ",") + "]";
}

std::vector<FieldDifference> FieldDifferences(const Json& a, const Json& b, std::size_t most,
                                              std::size_t width) {
  const auto show = [width](std::string_view json) {
    if (json.empty()) return std::string("nothing");
    return json.size() > width ? std::string(json.substr(0, width - 3)) + "..." : std::string(json);
  };
  std::vector<FieldDifference> fields;
  WalkDifferences(JsonLine(a), JsonLine(b), [&](const JsonDifference& place) {
    if (fields.size() >= most) return JsonWalk::kStop;
    if (place.has_parts()) return JsonWalk::kInto;
    fields.push_back({(place.parent == nullptr ? "" : "/") + place.Path('/'), show(place.before),
                      show(place.after)});
    return JsonWalk::kPast;
  });
  return fields;
}

std::vector<std::string> JsonDifferences(const Json& a, std::string_view a_name, const Json& b,
                                         std::string_view b_name, std::size_t most) {
  std::vector<std::string> lines;
  for (const FieldDifference& field : FieldDifferences(a, b, most)) {
    lines.push_back(field.field + ": " + std::string(a_name) + " " + field.first + ", " +
                    std::string(b_name) + " " + field.second);
  }
  return lines;
}

}  // namespace stampede
