#include "stampede/replay/report/internal/timeline_rule.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/report/internal/timeline_calls.h"
#include "stampede/replay/report/named_in_text.h"

namespace stampede::report {
namespace {

// Repetitions only fill a page. A run with many kinds of steps gets more rows.
constexpr std::size_t kRowsOfPage = 24;
constexpr std::size_t kMaxRows = 32;
constexpr std::size_t kMaxRowsOfContext = 12;
constexpr std::size_t kMinRoundsOfLoop = 3;
constexpr std::size_t kMaxRowsOfLoop = 6;
constexpr std::size_t kMaxStatesOfLoop = 3;
constexpr std::size_t kMaxLinesOfBinaries = 36;

using Kinds = std::map<std::string, std::vector<RunEvent*>>;

// The step at the deadline of a stuck run is any step.
bool IsStuck(const RunEvents& run) {
  return run.violation.has_value() &&
         (IsOfLiveness(run.violation->invariant) || run.violation->invariant == kStormName);
}

// Equal for events that do the same with other values, or at another node of the same role.
std::string KindOf(const RunEvents& run, const RunEvent& event) {
  std::set<std::string> parts(event.marks.begin(), event.marks.end());
  for (const Change& change : event.changes) parts.insert("." + FieldOfPath(change.path));
  for (const Output& output : event.outputs) {
    parts.insert(">" + output.type);
    const bool is_unanswered = !output.key.empty() && output.received == 0;
    if (output.is_lost() || is_unanswered) parts.insert("!");
  }
  return absl::StrCat(std::string(RoleOf(run, event)), "|", event.type, "|", event.timing_type, "|",
                      event.new_role, "|", absl::StrJoin(parts, ","),
                      event.request == nullptr ? "" : "|" + KindOf(run, *event.request));
}

// Equal for the steps of a poll. "" if the step changes something.
std::string IdleKindOf(const RunEvents& run, const RunEvent& event) {
  const RunEvent* request = event.request;
  if (event.kind != RowKind::kStep || !event.changes.empty() || !event.writes.empty() ||
      (request != nullptr && !request->changes.empty()))
    return "";
  return absl::StrCat(KindOf(run, event), "|", event.node.value_or(NodeId()).code(), "|",
                      event.from, "|", event.call.empty() ? event.fields : event.call_fields, "|",
                      request == nullptr ? "" : request->call_fields);
}

bool IsCandidate(const RunEvent& event) {
  return event.omitted == Omitted::kNo && (event.is_step() || event.kind == RowKind::kFault);
}

// What is done to the cluster, as opposed to what it does.
bool IsContext(const RunEvent& event) {
  return event.kind != RowKind::kStep || event.shows_writes || event.type == "restart";
}

// Whether the events would have gone on: the last is no longer ago than twice their longest pause.
bool LastUntil(Time end, const std::vector<RunEvent*>& events) {
  Duration longest;
  for (std::size_t i = 1; i < events.size(); ++i)
    longest = std::max(longest, events[i]->at - events[i - 1]->at);
  return events.back()->at + longest * 2 >= end;
}

// The steps after `begin` that repeat up to the end of the run. If they are of many kinds, nodes
// share a row, and then all steps with one type of input.
Kinds FindLoop(RunEvents& run, std::uint64_t begin) {
  const std::function<std::string(const RunEvent&)> groupings[] = {
      [&](const RunEvent& step) {
        return step.node.value_or(NodeId()).ToString() + KindOf(run, step);
      },
      [&](const RunEvent& step) { return KindOf(run, step); },
      [](const RunEvent& step) { return step.type; }};
  Kinds loop;
  for (const auto& group_of : groupings) {
    loop.clear();
    for (RunEvent& event : run.events) {
      if (event.is_step() && IsCandidate(event) && event.step > begin)
        loop[group_of(event)].push_back(&event);
    }
    std::erase_if(loop, [&run](const auto& kind) {
      return kind.second.size() < kMinRoundsOfLoop || !LastUntil(run.events.back().at, kind.second);
    });
    if (loop.size() <= kMaxRowsOfLoop) break;
  }
  return loop;
}

// Shows the last round of the loop, and what the replicas hold by then.
void PinLoop(RunEvents& run, std::uint64_t begin) {
  std::map<NodeId, RunEvent*> last_of_node;
  for (const auto& [kind, events] : FindLoop(run, begin)) {
    RunEvent* last = events.back();
    last->is_pinned = true;
    last->times = events.size();
    for (RunEvent* event : events) event->is_in_loop = true;
    RunEvent*& own = last_of_node.try_emplace(last->node.value_or(NodeId()), last).first->second;
    own = std::max(own, last);
  }
  // A larger cluster has the nodes that the violation compares, or else the first few.
  const std::vector<NodeId> named =
      NamedIn(*run.violation, run.links.size(), run.nodes, run.layout).nodes;
  std::vector<RunEvent*> of_replicas;
  for (const auto& [node, event] : last_of_node) {
    if (!node.is_client()) of_replicas.push_back(event);
  }
  std::stable_partition(of_replicas.begin(), of_replicas.end(), [&named](const RunEvent* event) {
    return std::ranges::count(named, event->node.value_or(NodeId())) > 0;
  });
  of_replicas.resize(std::min(of_replicas.size(), kMaxStatesOfLoop));
  for (RunEvent* event : of_replicas) event->shows_state = true;
}

// No step that is shown after it, but the one at the deadline, is outside of the loop.
void MarkStartOfLoop(RunEvents& run) {
  RunEvent* first = nullptr;
  for (RunEvent& event : run.events) {
    if (event.omitted != Omitted::kNo || !event.is_step()) continue;
    if (first == nullptr && event.times > 0) first = &event;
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
  bool sets_timer = false;  // which says little about its state
  for (bool is_first = true; event != nullptr; is_first = false) {
    const bool continues = event->input == InputKind::kSynced;
    event->is_pinned = true;
    event->shows_state = is_first || (!continues && !sets_timer);
    sets_timer = event->input == InputKind::kExpire;
    event = is_first || continues ? FindStep(run, event->cause) : nullptr;
  }
}

// Omits the candidates that are not pinned and do not fit. After step `last_repeat`, only the first
// step of a kind may get a row.
void RankEvents(RunEvents& run, std::uint64_t last_repeat) {
  Kinds kinds;
  for (RunEvent& event : run.events) {
    if (IsCandidate(event)) kinds[KindOf(run, event)].push_back(&event);
  }
  struct Ranked {
    bool repeats;
    std::size_t frequency;
    RunEvent* event;
  };
  std::vector<Ranked> ranked;
  std::size_t rows = 0;
  std::set<std::string> polls;
  for (const auto& [kind, events] : kinds) {
    for (RunEvent* event : events) {
      const bool repeats = event != events.front();
      const std::string poll = IdleKindOf(run, *event);
      const bool says_nothing = (!poll.empty() && !polls.insert(poll).second) ||
                                (repeats && event->step > last_repeat && event->is_step());
      rows += event->is_pinned && event->is_step() ? 1U : 0U;
      if (event->is_pinned) continue;
      event->omitted = Omitted::kLowRank;
      if (!says_nothing) ranked.push_back({repeats, events.size(), event});
    }
  }
  // The later event wins a tie.
  std::ranges::sort(ranked, [](const Ranked& a, const Ranked& b) {
    return std::tie(a.repeats, a.frequency, b.event) < std::tie(b.repeats, b.frequency, a.event);
  });
  std::size_t of_context = 0;
  for (const Ranked& one : ranked) {
    if (!IsContext(*one.event) || ++of_context > kMaxRowsOfContext) continue;
    one.event->omitted = Omitted::kNo;
    ++rows;
  }
  for (const Ranked& one : ranked) {
    if (one.event->omitted == Omitted::kNo || rows >= (one.repeats ? kRowsOfPage : kMaxRows))
      continue;
    one.event->omitted = Omitted::kNo;
    ++rows;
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

}  // namespace

RunEvent* FindStep(RunEvents& run, std::uint64_t step) {
  const auto found = std::ranges::lower_bound(run.events, step, {}, &RunEvent::step);
  return found != run.events.end() && found->step == step && found->is_step() ? &*found : nullptr;
}

std::string_view RoleOf(const RunEvents& run, const RunEvent& event) {
  if (!event.node.has_value()) return "";
  if (event.node->is_client()) return "client";
  const bool has_role = run.layout.is_declared() && event.node->index() < run.layout.replicas();
  return has_role ? run.layout.GroupOf(*event.node).role->name : "replica";
}

TrackedValues ValuesOfViolation(const RunEvents& run) {
  if (!run.violation.has_value() || IsStuck(run)) return {};
  std::vector<std::string> operations;
  for (const RunEvent& event : run.events) {
    if (event.is_step() && event.input == InputKind::kInvoke) operations.push_back(event.text);
  }
  return {run.violation->summary + "\n" + absl::StrJoin(run.violation->details, "\n"), operations};
}

void ChooseEvents(RunEvents& run) {
  if (run.violation.has_value()) PinViolation(*run.violation, run);
  for (RunEvent& event : run.events) {
    if (event.kind == RowKind::kStep && event.is_routine && !event.is_pinned && !IsContext(event) &&
        event.faults == 0)
      event.omitted = Omitted::kRoutine;
  }
  MergeCalls(run);
  // The loop of a stuck run is what repeats in the second half of the time since it healed.
  const std::uint64_t end = run.links.size();
  const std::uint64_t middle = run.healed_after == end ? end / 2 : (run.healed_after + end) / 2;
  if (IsStuck(run)) PinLoop(run, middle);
  RankEvents(run, IsStuck(run) ? middle : end);
  RankLines(run);
  for (const RunEvent& event : run.events) {
    if (event.request != nullptr && event.omitted != Omitted::kNo)
      FindStep(run, event.request->step)->omitted = event.omitted;
  }
  MarkStartOfLoop(run);
}

void AnswerQuery(const RowChoice& choice, RunEvents& run) {
  const std::vector<std::uint64_t> chain = StepsBehind(run.links, {choice.why});
  const TrackedValues value(choice.follow);
  for (RunEvent& event : run.events) {
    const bool has_value =
        event.has_value || (event.kind == RowKind::kOutput && value.AreIn(event.text));
    const bool is_in_chain = event.is_step() && std::ranges::binary_search(chain, event.step);
    // A crash may be where the value goes.
    const bool follows = choice.follow.empty() || has_value || event.is_crash;
    if (!follows || (choice.why != 0 && !is_in_chain)) event.omitted = Omitted::kLowRank;
  }
}

}  // namespace stampede::report
