#include "stampede/replay/report/internal/timeline_rule.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/report/internal/timeline_calls.h"
#include "stampede/replay/report/named_in_text.h"
#include "stampede/replay/same_finding.h"

namespace stampede::report {
namespace {

// Fewer repetitions than these are not worth folding.
constexpr std::size_t kMinIdleRepeats = 3;
constexpr std::size_t kMinRepeats = 7;
// In a timeline with more rows, steps of different nodes also repeat each other.
constexpr std::size_t kManyRows = 80;
constexpr std::size_t kMaxLinesOfBinaries = 36;

using Repeats = std::map<std::string, std::vector<RunEvent*>>;

// What does not happen has no causal past, and the step at the deadline is any step.
bool IsStuck(const RunEvents& run) {
  return run.violation.has_value() &&
         (IsOfLiveness(run.violation->invariant) || run.violation->invariant == kStormName);
}

bool IsCounted(const RunEvent& event) {
  return event.omitted != Omitted::kNo && event.omitted != Omitted::kRoutine &&
         event.omitted != Omitted::kMerged;
}

// Equal for events that do the same with other values.
std::string KindOf(const RunEvent& event, bool of_any_node) {
  std::string kind =
      absl::StrCat(event.type, "|", event.timing_type, "|", absl::StrJoin(event.outputs, ","), "|",
                   event.new_role, "|", event.results.size(), "|", absl::StrJoin(event.marks, ","));
  if (event.request != nullptr) absl::StrAppend(&kind, "|", KindOf(*event.request, true));
  if (of_any_node) return kind;
  std::set<std::string> fields;
  for (const Change& change : event.changes)
    fields.insert(change.path.substr(0, change.path.find('.')));
  for (const std::string& line : event.log) fields.insert(stampede::internal::WithoutData(line));
  return absl::StrCat(event.node.value_or(NodeId()).code(), "|", kind, "|",
                      event.kind == RowKind::kFault ? event.text : absl::StrJoin(fields, ","));
}

// A poll, or a loss on a cut link. "" if the event changes something.
std::string IdleKindOf(const RunEvent& event) {
  if (event.kind == RowKind::kOperation || !event.changes.empty() || !event.writes.empty())
    return "";
  const RunEvent* request = event.request;
  if (request != nullptr && !request->changes.empty()) return "";
  return absl::StrCat(KindOf(event, false), "|", event.from, "|",
                      event.call.empty() ? event.fields : event.call_fields, "|",
                      request == nullptr ? "" : request->call_fields);
}

Repeats GroupBy(RunEvents& run, const std::function<std::string(const RunEvent&)>& kind_of) {
  Repeats repeats;
  for (RunEvent& event : run.events) {
    if (event.omitted != Omitted::kNo || (!event.is_step() && event.kind != RowKind::kFault))
      continue;
    if (std::string kind = kind_of(event); !kind.empty()) repeats[kind].push_back(&event);
  }
  return repeats;
}

// Keeps the first and the last few of each kind that has at least `least` events.
void Fold(const Repeats& repeats, std::size_t least, std::size_t first, std::size_t last) {
  for (const auto& [kind, events] : repeats) {
    if (events.size() < least) continue;
    for (RunEvent* event : std::span(events).subspan(first, events.size() - first - last)) {
      if (!event->is_pinned) event->omitted = Omitted::kRepeated;
    }
    if (last == 0 && !events[0]->is_pinned) events[0]->times = events.size();
  }
}

// Whether the events would have gone on: the last is no longer ago than twice their longest pause.
bool LastUntil(Time end, const std::vector<RunEvent*>& events) {
  Duration longest;
  for (std::size_t i = 1; i < events.size(); ++i)
    longest = std::max(longest, events[i]->at - events[i - 1]->at);
  return events.back()->at + longest * 2 >= end;
}

// The loop is what repeats in the second half of the healed run, up to its end. Shows the last step
// of each kind, and what each replica holds by then.
void PinLoop(RunEvents& run) {
  const std::uint64_t end = run.links.size();
  const std::uint64_t begin = run.healed_after == end ? end / 2 : (run.healed_after + end) / 2;
  const Repeats repeats = GroupBy(run, [begin](const RunEvent& event) {
    return event.is_step() && event.step > begin ? KindOf(event, false) : "";
  });
  std::map<NodeId, RunEvent*> last_of_node;
  for (const auto& [kind, events] : repeats) {
    if (events.size() < kMinIdleRepeats || !LastUntil(run.events.back().at, events)) continue;
    RunEvent* last = events.back();
    last->is_pinned = true;
    last->times = events.size();
    for (RunEvent* event : events) {
      event->is_in_loop = true;
      if (!event->is_pinned) event->omitted = Omitted::kRepeated;
    }
    RunEvent*& own = last_of_node.try_emplace(last->node.value_or(NodeId()), last).first->second;
    own = std::max(own, last);
  }
  for (const auto& [node, event] : last_of_node) event->shows_state = !node.is_client();
}

// No step that is shown after it, but the one at the deadline, is outside of the loop.
void MarkStartOfLoop(RunEvents& run) {
  RunEvent* first = nullptr;
  for (RunEvent& event : run.events) {
    if (event.omitted != Omitted::kNo || !event.is_step()) continue;
    if (event.is_in_loop && first == nullptr && event.times > 0) first = &event;
    if (!event.is_in_loop && event.step != run.links.size()) first = nullptr;
  }
  if (first != nullptr) first->begins_loop = true;
}

void PinViolation(const Violation& violation, RunEvents& run) {
  for (const std::uint64_t step :
       NamedIn(violation, run.links.size(), run.nodes, run.layout).steps) {
    if (RunEvent* event = FindStep(run, step)) event->is_pinned = true;
  }
  if (IsStuck(run)) return;
  // The handler behind a step sent its message. The end of a sync only continues a handler.
  RunEvent* event = FindStep(run, violation.step);
  for (bool is_first = true; event != nullptr; is_first = false) {
    const bool continues = event->input == InputKind::kSynced;
    event->is_pinned = true;
    event->shows_state = is_first || !continues;
    event = is_first || continues ? FindStep(run, event->cause) : nullptr;
  }
}

void PinValues(const TrackedValues& tracked, RunEvents& run) {
  std::set<NodeId> reached;
  for (RunEvent& event : run.events) {
    if (!event.is_step() || event.is_routine) continue;
    const bool arrives =
        tracked.AreIn(event.fields) && reached.insert(event.node.value_or(NodeId())).second;
    event.is_pinned |= arrives || tracked.AreIn(event.text) || HasValue(event.changes, tracked) ||
                       (run.hides_state && HasValue(event.writes, tracked));
  }
}

void RankLines(RunEvents& run) {
  std::vector<RunEvent*> lines;
  for (auto event = run.events.rbegin(); event != run.events.rend(); ++event) {
    if (event->kind == RowKind::kOutput) lines.push_back(&*event);
  }
  std::ranges::stable_sort(lines, std::greater(), &RunEvent::worth);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (i >= kMaxLinesOfBinaries || lines[i]->worth <= 0) lines[i]->omitted = Omitted::kLowRank;
  }
}

// The row that counts a gap takes as much room as one event.
void CloseSmallGaps(RunEvents& run) {
  std::vector<RunEvent*> gap;
  for (RunEvent& event : run.events) {
    if (IsCounted(event)) gap.push_back(&event);
    if (event.omitted != Omitted::kNo && &event != &run.events.back()) continue;
    if (gap.size() == 1) gap[0]->omitted = Omitted::kNo;
    gap.clear();
  }
}

}  // namespace

RunEvent* FindStep(RunEvents& run, std::uint64_t step) {
  const auto found = std::ranges::lower_bound(run.events, step, {}, &RunEvent::step);
  return found != run.events.end() && found->step == step && found->is_step() ? &*found : nullptr;
}

TrackedValues ValuesOfViolation(const RunEvents& run) {
  if (!run.violation.has_value() || IsStuck(run)) return {};
  std::vector<std::string> operations;
  for (const RunEvent& event : run.events) {
    if (event.is_step() && event.input == InputKind::kInvoke) operations.push_back(event.text);
  }
  return {run.violation->summary + "\n" + absl::StrJoin(run.violation->details, "\n"), operations};
}

void ChooseEvents(const TrackedValues& tracked, RunEvents& run) {
  const bool is_stuck = IsStuck(run);
  const bool has_past = run.violation.has_value() && !is_stuck;
  std::vector<std::uint64_t> past;
  if (has_past) past = CausalPast(run.links, run.nodes, &*run.violation);
  if (run.violation.has_value()) PinViolation(*run.violation, run);
  PinValues(tracked, run);
  for (RunEvent& event : run.events) {
    if (event.kind != RowKind::kStep || event.is_pinned || event.faults > 0) continue;
    if (has_past && !std::ranges::binary_search(past, event.step))
      event.omitted = Omitted::kUnrelated;
    if (event.is_routine) event.omitted = Omitted::kRoutine;
  }
  MergeCalls(run);
  if (is_stuck) PinLoop(run);
  Fold(GroupBy(run, IdleKindOf), kMinIdleRepeats, 1, 0);
  // The last steps of a stuck run are those of its loop.
  for (const bool of_any_node : {false, true}) {
    const auto shown = std::ranges::count(run.events, Omitted::kNo, &RunEvent::omitted);
    if (of_any_node && static_cast<std::size_t>(shown) <= kManyRows) break;
    Fold(GroupBy(run, [of_any_node](const RunEvent& event) { return KindOf(event, of_any_node); }),
         kMinRepeats, 2, is_stuck ? 1 : 2);
  }
  RankLines(run);
  CloseSmallGaps(run);
  for (const RunEvent& event : run.events) {
    if (event.request != nullptr && event.omitted != Omitted::kNo)
      FindStep(run, event.request->step)->omitted = event.omitted;
  }
  MarkStartOfLoop(run);
}

}  // namespace stampede::report
