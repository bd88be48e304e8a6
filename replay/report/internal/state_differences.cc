#include "stampede/replay/report/internal/state_differences.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/core/text/message_text.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/internal/json_spans.h"
#include "stampede/scenarios/run_values.h"

namespace stampede::report {
namespace {

// External nodes report under this key what they must agree on.
bool IsOfData(const Change& change) {
  return change.path == "data" || change.path.starts_with("data.");
}

std::vector<Change> DifferencesOf(NodeId a, NodeId b, const CheckedRun& run, bool hides_state) {
  std::vector<Change> all = ChangesBetween(ShownState(a, StateOf(run, a), hides_state),
                                           ShownState(b, StateOf(run, b), hides_state));
  constexpr std::size_t kShort = 30;
  std::ranges::stable_sort(all, {}, [](const Change& change) {
    return std::pair(!IsOfData(change), change.before.size() + change.after.size() > kShort);
  });
  return all;
}

// Replicas of one group differ in many fields, such as their roles. The best pair differs in its
// data, or else in what it has committed.
std::vector<NodeId> PairThatDisagrees(const CheckedRun& run, bool hides_state) {
  std::vector<NodeId> best;
  int best_rank = 0;
  const ClusterLayout layout = run.layout();
  for (const ReplicaGroup group : layout) {
    std::vector<NodeId> up;
    for (const NodeId id : group.members()) {
      if (run.IsUp(id) && run.summaries()[id.index()].member) up.push_back(id);
    }
    for (std::size_t i = 1; i < up.size(); ++i) {
      const std::vector<Change> all = DifferencesOf(up[0], up[i], run, hides_state);
      const bool lags =
          run.summaries()[up[0].index()].committed != run.summaries()[up[i].index()].committed;
      const int rank = all.empty() ? 0 : IsOfData(all[0]) ? 3 : lags ? 2 : 1;
      if (rank > best_rank) best = {up[0], up[i]};
      best_rank = std::max(best_rank, rank);
    }
  }
  return best;
}

}  // namespace

std::string ShownState(NodeId node, std::string state, bool hides_state) {
  if (!state.starts_with('{') || (!hides_state && !node.is_client())) return state;
  const std::vector<JsonSpan> parts = PartsOfJson(state);
  if (node.is_client()) return PartOfJson(parts, "built_in", "").empty() ? state : "{}";
  std::string lifted;
  // A row says "leader" itself. Of two fields with one name, the second keeps its path.
  std::set<std::string_view> keys;
  const auto add = [&](const JsonSpan& part, const char* parent) {
    lifted.append(lifted.empty() ? "\"" : ",\"").append(keys.insert(part.key).second ? "" : parent);
    lifted.append(part.key.substr(1)).append(":").append(part.value);
  };
  const std::string_view summary = PartOfJson(parts, "summary");
  const std::string_view own = PartOfJson(parts, "state");
  if (!summary.starts_with('{')) return state;
  for (const JsonSpan& field : PartsOfJson(summary)) {
    if (field.key != "\"leading\"") add(field, "summary.");
  }
  for (const JsonSpan& part : parts) {
    const bool is_lifted =
        part.key == "\"summary\"" || (part.key == "\"state\"" && own.starts_with('{'));
    if (!is_lifted && part.value != "null") add(part, "");
  }
  if (own.starts_with('{')) {
    for (const JsonSpan& field : PartsOfJson(own)) add(field, "state.");
  }
  return "{" + lifted + "}";
}

bool IsEndOfExecution(const Change& change) {
  return change.path.starts_with("executed") && (change.after.empty() || change.after == "[]");
}

std::vector<std::string> ShowDifferences(const Violation& violation, std::vector<NodeId> named,
                                         const CheckedRun& run, bool hides_state) {
  constexpr std::size_t kMaxFields = 5;
  constexpr std::size_t kMaxValue = 40;
  std::erase_if(named, [](NodeId node) { return node.is_client(); });
  if (violation.invariant == kConvergenceName) named = PairThatDisagrees(run, hides_state);
  if (named.size() != 2) return {};
  // It compares states at one index. A node that has moved on no longer has the state that
  // differed.
  const auto committed = [&](NodeId node) { return run.summaries()[node.index()].committed; };
  if (violation.invariant == "same-states" && committed(named[0]) != committed(named[1])) return {};
  const std::vector<Change> all = DifferencesOf(named[0], named[1], run, hides_state);
  const auto show = [](const std::string& json) {
    return json.empty() ? "none" : stampede::internal::Clipped(PlainValue(json), kMaxValue);
  };
  std::vector<std::string> items;
  for (std::size_t i = 0; i < std::min(all.size(), kMaxFields); ++i)
    items.push_back(absl::StrCat(all[i].path, " ", show(all[i].before), " | ", show(all[i].after)));
  if (all.size() > kMaxFields)
    items.push_back(absl::StrCat("and ", all.size() - kMaxFields, " more"));
  if (items.empty()) return items;
  items[0].insert(0,
                  absl::StrCat(named[0].ToString(), " and ", named[1].ToString(), " differ in: "));
  for (std::string& item : items) item = run.layout().WithNames(item);
  return items;
}

}  // namespace stampede::report
