#include "stampede/scenarios/internal/updated_text.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "stampede/core/text/json.h"
#include "stampede/core/text/json_scanner.h"

namespace stampede::internal {
namespace {

// A value in the text, with its key or index.
using WrittenValue = std::pair<std::string, std::string_view>;

// The members of an object or a list. Other values have none.
std::vector<WrittenValue> WrittenPartsOf(std::string_view value) {
  constexpr int kMaxDepth = 100;
  JsonScanner scanner(value, kMaxDepth, /*comments=*/true);
  const char opener = scanner.Rest().starts_with('{') ? '{' : '[';
  std::vector<WrittenValue> parts;
  for (bool more = scanner.Enter(opener); more; more = scanner.Next(opener)) {
    std::string key = opener == '{' ? Unquoted(scanner.Key()) : std::to_string(parts.size());
    parts.emplace_back(std::move(key), scanner.Value());
  }
  return parts;
}

// The comments inside a value, so that they survive its replacement.
std::string CommentsIn(std::string_view value) {
  std::string comments;
  while (!value.empty()) {
    std::size_t length = 1;
    if (value.starts_with('"')) length = JsonScanner(value).Value().size();
    if (value.starts_with("//")) length = value.find('\n') + 1;
    if (value.starts_with("/*")) length = value.find("*/", 2) + 2;
    if (value.starts_with('/')) comments.append(value.substr(0, length)).append(" ");
    value.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return comments;
}

// Adds the expected values of the steps below `owner`, in the order in which they run.
void AddExpectedValues(std::string_view owner, std::vector<WrittenValue>& values) {
  for (const WrittenValue& part : WrittenPartsOf(owner)) {
    if (part.first == "is" || part.first == "answers") values.push_back(part);
    if (part.first != "steps") continue;
    for (const WrittenValue& step : WrittenPartsOf(part.second))
      AddExpectedValues(step.second, values);
  }
}

const std::string* ExpectedValueOf(const scenario::Step& step) {
  if (step.repetition.value > 1) return nullptr;  // the text has the step only once
  if (const auto* check = std::get_if<scenario::Check>(&step.action)) return &check->fields;
  const auto* invoke = std::get_if<scenario::Invoke>(&step.action);
  return invoke != nullptr && invoke->answers.has_value() ? &*invoke->answers : nullptr;
}

class ValuePatcher {
 public:
  explicit ValuePatcher(std::string_view text) : text_(text) {}

  // REQUIRES: `written` is a part of the text, behind those of earlier calls.
  void Replace(const std::string& path, std::string_view written, const Json& found) {
    const Json old = ParseJson(written, /*comments=*/true).value_or(Json());
    if (JsonLine(old) == JsonLine(found)) return;
    const std::vector<WrittenValue> parts = WrittenPartsOf(written);
    const auto is_found = [&](const WrittenValue& part) {
      return found.is_array() || found.contains(part.first);
    };
    if (!parts.empty() && old.type() == found.type() && old.size() == found.size() &&
        std::ranges::all_of(parts, is_found)) {
      for (std::size_t i = 0; i < parts.size(); ++i)
        Replace(path + "." + parts[i].first, parts[i].second,
                found.is_array() ? found[i] : found[parts[i].first]);
      return;
    }
    const auto begin = static_cast<std::size_t>(written.data() - text_.data());
    const auto line = 1 + std::ranges::count(text_.substr(0, begin), '\n');
    updated_.changes.push_back("line " + std::to_string(line) + ", " + JsonLine(Json(path)) + ": " +
                               JsonLine(old) + " -> " + JsonLine(found));
    updated_.text.append(text_.substr(copied_, begin - copied_))
        .append(CommentsIn(written))
        .append(JsonLine(found));
    copied_ = begin + written.size();
  }

  UpdatedText Finish() && {
    if (!updated_.changes.empty()) updated_.text.append(text_.substr(copied_));
    return std::move(updated_);
  }

 private:
  const std::string_view text_;
  std::size_t copied_ = 0;
  UpdatedText updated_;
};

}  // namespace

UpdatedText WithFoundValues(const scenario::Scenario& scenario, const ScenarioResult& result) {
  if (result.checked.empty()) return {};
  const std::string_view text = *scenario.text.value;
  std::vector<WrittenValue> values;
  AddExpectedValues(text.substr(text.starts_with("\xEF\xBB\xBF") ? 3 : 0), values);
  // A stale file has steps that were left out.
  if (std::ssize(values) != std::ranges::count_if(scenario.steps, ExpectedValueOf)) return {};
  ValuePatcher patcher(text);
  auto value = values.begin();
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    const std::string* expected = ExpectedValueOf(scenario.steps[i]);
    if (expected == nullptr) continue;
    const auto found = result.checked.find(i);
    if (found != result.checked.end() && found->second != *expected)
      patcher.Replace(value->first, value->second, *ParseJson(found->second));
    ++value;
  }
  return std::move(patcher).Finish();
}

}  // namespace stampede::internal
