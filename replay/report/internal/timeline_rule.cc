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
// The lines for the timeline and the violation's details, with which a finding has at most 80.
constexpr std::size_t kUsualLines = 58;
constexpr std::size_t kMinLines = 30;
// Only beyond this are steps left out that repeat no other.
constexpr std::size_t kMaxLines = 200;
// In a loop with more kinds of steps, those of different nodes are one kind.
constexpr std::size_t kMaxRowsOfLoop = 6;
constexpr std::size_t kMaxStatesOfLoop = 3;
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

// A broadcast counts once. What a fault has taken, and a call without an answer, stand out.
std::string KindOfOutputs(const RunEvent& event) {
  std::vector<std::string> types;
  bool has_loss = false;
  for (const Output& output : event.outputs) {
    if (types.empty() || types.back() != output.type) types.push_back(output.type);
    has_loss |= output.is_lost() || (!output.key.empty() && output.received == 0);
  }
  return absl::StrJoin(types, ",") + (has_loss ? "!" : "");
}

// Equal for events that do the same with other values.
std::string KindOf(const RunEvent& event, bool of_any_node) {
  std::string kind =
      absl::StrCat(event.type, "|", event.timing_type, "|", KindOfOutputs(event), "|",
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
// of each kind, and what the replicas hold by then.
void PinLoop(RunEvents& run) {
  const std::uint64_t end = run.links.size();
  const std::uint64_t begin = run.healed_after == end ? end / 2 : (run.healed_after + end) / 2;
  Repeats repeats;
  for (const bool of_any_node : {false, true}) {
    if (of_any_node && repeats.size() <= kMaxRowsOfLoop) break;
    repeats = GroupBy(run, [=](const RunEvent& event) {
      return event.is_step() && event.step > begin ? KindOf(event, of_any_node) : "";
    });
    std::erase_if(repeats, [&run](const auto& kind) {
      return kind.second.size() < kMinIdleRepeats || !LastUntil(run.events.back().at, kind.second);
    });
  }
  std::set<std::string> kinds;
  std::map<NodeId, RunEvent*> last_of_node;
  for (const auto& [kind, events] : repeats) {
    RunEvent* last = events.back();
    kinds.insert(KindOf(*last, /*of_any_node=*/true));
    last->may_yield = !last->is_pinned && last->step < end;
    last->is_pinned = true;
    last->times = events.size();
    for (RunEvent* event : events) {
      event->is_in_loop = true;
      if (!event->is_pinned) event->omitted = Omitted::kRepeated;
    }
    RunEvent*& own = last_of_node.try_emplace(last->node.value_or(NodeId()), last).first->second;
    own = std::max(own, last);
  }
  // A larger cluster has the nodes that the violation compares, or else the first few.
  const std::vector<NodeId> named = NamedIn(*run.violation, end, run.nodes, run.layout).nodes;
  std::vector<RunEvent*> of_replicas;
  for (const auto& [node, event] : last_of_node) {
    if (!node.is_client()) of_replicas.push_back(event);
  }
  std::stable_partition(of_replicas.begin(), of_replicas.end(), [&named](const RunEvent* event) {
    return std::ranges::count(named, event->node.value_or(NodeId())) > 0;
  });
  of_replicas.resize(std::min(of_replicas.size(), kMaxStatesOfLoop));
  for (RunEvent* event : of_replicas) event->shows_state = true;
  // The earlier rounds of the loop.
  for (RunEvent& event : run.events) {
    if (event.is_step() && event.step > run.healed_after && event.omitted == Omitted::kNo &&
        !event.is_pinned && !IdleKindOf(event).empty() && kinds.contains(KindOf(event, true)))
      event.omitted = Omitted::kRepeated;
  }
}

// No step that is shown after it, but the one at the deadline, is outside of the loop.
void MarkStartOfLoop(RunEvents& run) {
  RunEvent* first = nullptr;
  std::set<std::string> kinds;
  for (RunEvent& event : run.events) {
    if (event.omitted != Omitted::kNo || !event.is_step()) continue;
    // Such as a client's retry, whose period is too long for it to count as a part of the loop.
    const bool repeats = !kinds.insert(KindOf(event, /*of_any_node=*/true)).second;
    if (first != nullptr && !event.is_in_loop && !event.is_pinned && repeats &&
        event.request == nullptr) {
      event.omitted = Omitted::kRepeated;
      continue;
    }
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
  // The operations that get no response are the last ones of their clients.
  std::set<NodeId> clients;
  for (auto event = run.events.rbegin(); event != run.events.rend(); ++event) {
    if (violation.invariant == kProgressName && event->is_step() &&
        event->input == InputKind::kInvoke)
      event->is_pinned |= clients.insert(event->node.value_or(NodeId())).second;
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
    const bool has_value = arrives || tracked.AreIn(event.text) ||
                           HasValue(event.changes, tracked) ||
                           (run.hides_state && HasValue(event.writes, tracked));
    event.may_yield = has_value && !event.is_pinned && event.kind == RowKind::kStep;
    event.is_pinned |= has_value;
  }
}

void RankLines(RunEvents& run) {
  std::vector<RunEvent*> lines;
  std::size_t room = kMaxLinesOfBinaries;
  for (auto event = run.events.rbegin(); event != run.events.rend(); ++event) {
    if (event->kind != RowKind::kOutput) continue;
    if (!event->is_pinned) lines.push_back(&*event);
    if (event->is_pinned && room > kMaxLinesOfBinaries / 2) --room;
  }
  std::ranges::stable_sort(lines, std::greater(), &RunEvent::worth);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (i >= room || lines[i]->worth <= 0) lines[i]->omitted = Omitted::kLowRank;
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

// Leaves out one row after another until a timeline fits its lines.
class Fitter {
 public:
  Fitter(const TrackedValues& tracked, RunEvents& run) : run_(run), is_stuck_(IsStuck(run)) {
    const std::vector<std::size_t> heights = HeightsOfEvents(run, tracked);
    bool is_after_gap = false;
    for (std::size_t i = 0; i < run.events.size(); ++i) {
      RunEvent& event = run.events[i];
      is_after_gap |= IsCounted(event);
      if (event.omitted != Omitted::kNo) continue;
      lines_ += heights[i] + (is_after_gap ? 1 : 0);
      rows_.push_back({&event, heights[i], std::exchange(is_after_gap, false)});
    }
  }

  bool fits() const { return lines_ <= UsualLines(); }

  // Each round leaves out rows that say more than those of the round before. Up to the last, every
  // kind of step keeps a row.
  void Fit() {
    const auto any_node = [](const RunEvent& event) { return KindOf(event, true); };
    const auto idle = [&](const RunEvent& event) {
      return IdleKindOf(event).empty() || event.faults > 0 ? "" : any_node(event);
    };
    const auto plain = [&](const RunEvent& event) {
      return event.kind == RowKind::kStep && event.faults == 0 ? any_node(event) : "";
    };
    // The one heartbeat timer that sends nothing is no repetition of the others.
    std::map<std::string, std::size_t> in_run;
    for (const RunEvent& event : run_.events) ++in_run[any_node(event)];
    const auto type = [&](const RunEvent& event) {
      const bool is_rare = event.faults == 0 && in_run[any_node(event)] < kMinIdleRepeats;
      return event.kind == RowKind::kOperation || is_rare ? ""
                                                          : event.type + "|" + event.timing_type;
    };
    // What goes wrong in a stuck run comes early, and in another run late.
    const std::size_t first = is_stuck_ ? 1 : 0;
    Thin(idle, first, 1 - first);
    Thin(any_node, 2, 2);
    // An early timer is a cause. The other faults of steps mostly follow from one.
    for (const ShownRow& row : rows_) row.event->is_pinned |= row.event->timing_type == "early";
    Thin(any_node, 1, 1);
    Thin([](const RunEvent& event) { return event.is_in_loop ? event.type : ""; }, 0, 1,
         /*pins_yield=*/true);
    Thin(plain, first, 1 - first);
    Thin(type, 1, 1);
    Thin(type, first, 1 - first);
    // Each replica of a log stores, applies and compacts the values that the violation names.
    if (!is_stuck_) Thin(plain, 1, 1, /*pins_yield=*/true);
    if (!is_stuck_) Thin(type, 1, 1, /*pins_yield=*/true);
    CutMiddle();
    RestoreLoneRows();
  }

 private:
  struct ShownRow {
    RunEvent* event;
    std::size_t height;
    bool is_after_gap;
  };

  std::size_t UsualLines() const {
    const std::size_t details = run_.violation.has_value() ? run_.violation->details.size() : 0;
    return kUsualLines - std::min(details, kUsualLines - kMinLines);
  }
  bool IsShown(std::size_t row) const { return rows_[row].event->omitted == Omitted::kNo; }

  void Omit(std::size_t row, Omitted why) {
    rows_[row].event->omitted = why;
    // The gaps on both sides become one, which takes a line.
    const bool has_next = row + 1 < rows_.size();
    const bool has_gap_before = rows_[row].is_after_gap || (row > 0 && !IsShown(row - 1));
    const bool has_gap_after = has_next && (rows_[row + 1].is_after_gap || !IsShown(row + 1));
    lines_ = lines_ + 1 - rows_[row].height - (has_gap_before ? 1 : 0) - (has_gap_after ? 1 : 0);
  }

  // Keeps the first and the last few of each kind.
  void Thin(const std::function<std::string(const RunEvent&)>& kind_of, std::size_t first,
            std::size_t last, bool pins_yield = false) {
    if (fits()) return;
    std::map<std::string, std::vector<std::size_t>> kinds;
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      const RunEvent& event = *rows_[row].event;
      if (IsShown(row) && (event.is_step() || event.kind == RowKind::kFault))
        kinds[kind_of(event)].push_back(row);
    }
    kinds.erase("");
    std::vector<std::size_t> spare;
    for (const auto& [kind, rows] : kinds) {
      for (std::size_t i = first; i + last < rows.size(); ++i) {
        const RunEvent& event = *rows_[rows[i]].event;
        if (!event.is_pinned || (pins_yield && event.may_yield && !event.shows_state))
          spare.push_back(rows[i]);
      }
    }
    std::ranges::sort(spare);
    if (is_stuck_) std::ranges::reverse(spare);
    for (const std::size_t row : spare) {
      if (!fits()) Omit(row, Omitted::kRepeated);
    }
  }

  void CutMiddle() {
    constexpr std::size_t kRowsOfEachEnd = 20;
    std::vector<std::size_t> shown;
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      if (IsShown(row)) shown.push_back(row);
    }
    for (std::size_t i = kRowsOfEachEnd; i + kRowsOfEachEnd < shown.size() && lines_ > kMaxLines;
         ++i) {
      if (!rows_[shown[i]].event->is_crash) Omit(shown[i], Omitted::kLowRank);
    }
  }

  // Its gap takes as much room.
  void RestoreLoneRows() {
    for (std::size_t row = 1; row + 1 < rows_.size(); ++row) {
      if (rows_[row].height == 1 && IsShown(row - 1) && IsShown(row + 1) &&
          !rows_[row].is_after_gap && !rows_[row + 1].is_after_gap)
        rows_[row].event->omitted = Omitted::kNo;
    }
  }

  RunEvents& run_;
  const bool is_stuck_;
  std::vector<ShownRow> rows_;
  std::size_t lines_ = 0;
};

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
  Fold(GroupBy(run, [](const RunEvent& event) { return KindOf(event, /*of_any_node=*/false); }),
       kMinRepeats, 2, is_stuck ? 1 : 2);
  RankLines(run);
  CloseSmallGaps(run);
  if (!Fitter(tracked, run).fits()) {
    // A client's state only repeats its operation.
    for (RunEvent& event : run.events) event.is_terse = event.node.value_or(NodeId()).is_client();
    Fitter(tracked, run).Fit();
  }
  for (const RunEvent& event : run.events) {
    if (event.request != nullptr && event.omitted != Omitted::kNo)
      FindStep(run, event.request->step)->omitted = event.omitted;
  }
  MarkStartOfLoop(run);
}

}  // namespace stampede::report
