#include "stampede/replay/report/internal/change_text.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "stampede/core/internal/message_text.h"
#include "stampede/replay/internal/json_difference.h"
#include "stampede/replay/state_text.h"

namespace stampede::report {
namespace {

using ::stampede::internal::Clipped;

// A change of a table or log, in few words. The step's own line says more than the value written.
std::string ShowEdit(const Json& edit) {
  constexpr std::size_t kMaxLength = 36;
  return Clipped(absl::StrReplaceAll(
                     JsonLine(edit),
                     {{"\\\"", ""}, {"\"", ""}, {"{", ""}, {"}", ""}, {":", " "}, {",", ", "}}),
                 kMaxLength);
}

}  // namespace

std::string ShowChanges(const std::string& before, const std::string& after, bool is_complete) {
  constexpr std::size_t kShort = 56;
  const std::vector<std::string> all =
      stampede::StateChanges(before, after, is_complete ? 400 : 40, is_complete ? 4'000 : 120);
  // The short changes are the terms, roles and counters. Elements of lists shift with each
  // insertion, and "disk.term" only repeats "term".
  const auto rank = [&all](const std::string& one) {
    const std::size_t colon = one.find(':');
    const std::size_t dot = one.find('.');
    if (colon == std::string::npos ||
        (dot < colon && std::ranges::count(all, one.substr(dot + 1)) > 0))
      return 3;
    return one.size() > kShort ? 2 : int{one.find_first_of("0123456789") < colon};
  };
  std::vector<std::string> changes = all;
  std::ranges::stable_sort(changes, std::less(), rank);
  if (is_complete) return absl::StrJoin(changes, ", ");
  for (std::string& one : changes) one = Clipped(one, changes.size() == 1 ? kLineWidth : kShort);
  return Clipped(absl::StrJoin(changes, ", "), 2 * kLineWidth);
}

std::string ShowDifference(const std::string& key, const Json& first, const Json& second) {
  const std::string whole = key + ": " + JsonLine(first) + " | " + JsonLine(second);
  if (whole.size() <= kLineWidth / 2) return whole;
  const auto places = FieldDifferences(first, second, 1);
  if (places.empty()) return Clipped(whole, kLineWidth);
  return key + absl::StrReplaceAll(places[0].field, {{"/", "."}}) + ": " +
         Clipped(places[0].first, kLineWidth / 2) + " | " +
         Clipped(places[0].second, kLineWidth / 2);
}

std::string ShowWrites(const StepView& view, const RunControl& control) {
  const Json disk = ParseJson(control.DiskOf(view.node)).value_or(Json());
  const Json step = ParseJson(view.TraceLine()).value_or(Json::object());
  std::vector<std::string> edits;
  for (const Json& effect : step.value("effects", Json::array())) {
    if (!effect.contains("write")) continue;
    const Json& write = effect["write"];
    const bool is_record = write.is_object() && disk.is_object() && !disk.empty() &&
                           write.size() == disk.size() && write.contains(disk.begin().key());
    if (is_record) edits.clear();
    edits.push_back(is_record ? ShowChanges(JsonLine(disk), JsonLine(write), false)
                              : ShowEdit(write));
  }
  if (const std::size_t count = edits.size(); count > 2)
    edits = {edits[0], "and " + std::to_string(count - 1) + " more"};
  const std::string text = absl::StrJoin(edits, "; ");
  return "(" + (text.empty() ? "no change" : Clipped(text, kLineWidth)) + ")";
}

}  // namespace stampede::report
