// Turns the events of a run into the rows of its timeline.
#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "stampede/core/text/message_text.h"
#include "stampede/replay/report/internal/run_events.h"

namespace stampede::report {
namespace {

// In characters. A restart, the violating step and the handler behind it get twice as many.
constexpr std::size_t kFieldsWidth = 80;
constexpr std::size_t kChangesWidth = 100;
constexpr std::size_t kKeyWidth = 44;
constexpr std::size_t kUnchangedWidth = 66;
constexpr std::size_t kMaxLogLines = 4;
constexpr std::size_t kMaxLineLength = 260;

void Append(std::vector<std::string> items, std::vector<std::string>& list) {
  list.insert(list.end(), std::make_move_iterator(items.begin()),
              std::make_move_iterator(items.end()));
}

std::string Prefixed(const char* prefix, const std::string& text) {
  return text.empty() ? "" : prefix + text;
}

// "Prepare{view 1} from r0, late"
std::string InputText(const RunEvent& step, const std::string& fields) {
  if (step.input == InputKind::kInvoke) return step.text;
  const bool is_attached = fields.empty() || fields[0] == '{';
  return absl::StrCat(step.type, is_attached ? "" : " ", fields == "{}" ? "" : fields,
                      Prefixed(" from ", step.from), Prefixed(", ", step.timing));
}

bool IsMissed(const Output& output) {
  return output.is_lost() || output.dies_with_sender || output.end == MessageEnd::kHeld;
}

// "r1 r2 never get it: link cut; r3 never gets it"
std::string ShowMisses(std::span<const Output> outputs) {
  std::map<std::string, std::vector<std::string>> receivers;  // by what they miss, and why
  for (const Output& output : outputs) {
    if (!IsMissed(output)) continue;
    std::string miss = output.is_copy            ? "the duplicate"
                       : output.has_copy_arrived ? "the original"
                                                 : "it";
    if (output.dies_with_sender) miss += ": the sender crashes";
    if (output.is_lost()) miss += ": " + std::string(ReasonOf(output.end.value_or(MessageEnd())));
    receivers[miss].push_back(output.to.value_or(NodeId()).ToString());
  }
  std::vector<std::string> misses;
  misses.reserve(receivers.size());
  for (const auto& [miss, nodes] : receivers) {
    misses.push_back(absl::StrCat(absl::StrJoin(nodes, " "),
                                  nodes.size() == 1 ? " never gets " : " never get ", miss));
  }
  return absl::StrJoin(misses, "; ");
}

// The length of the broadcast at the front. A node must not both get it and miss it.
std::size_t LengthOfBroadcast(std::span<const Output> outputs) {
  std::map<std::optional<NodeId>, bool> misses;
  std::size_t count = 0;
  for (const Output& output : outputs) {
    const bool differs =
        !output.is_copy &&
        misses.try_emplace(output.to, IsMissed(output)).first->second != IsMissed(output);
    if (count > 0 &&
        (differs || output.type != outputs[0].type || output.content != outputs[0].content ||
         !output.key.empty() || !outputs[0].key.empty()))
      break;
    ++count;
  }
  return count;
}

// "write", "Prepare (r1 never gets it)", "PutObject a (ok)". A broadcast is one item, and so is
// each call with a key. `whole` adds the receivers.
std::vector<std::string> ShowOutputs(std::span<const Output> outputs, bool whole) {
  std::vector<std::string> items;
  while (!outputs.empty()) {
    const Output& first = outputs.front();
    const std::size_t count = LengthOfBroadcast(outputs);
    std::string text =
        first.type + (first.content.empty()
                          ? Prefixed(" ", stampede::internal::Clipped(first.key, kKeyWidth))
                          : first.content);
    if (whole && first.to.has_value()) {
      text += " to";
      for (const Output& output : outputs.first(count)) {
        if (!output.is_copy) text += " " + output.to.value_or(NodeId()).ToString();
      }
    }
    std::string fate = ShowMisses(outputs.first(count));
    const bool has_row = first.reply != nullptr && (whole || first.reply->omitted == Omitted::kNo);
    if (fate.empty() && !first.key.empty() && !has_row) fate = first.outcome;
    items.push_back(fate.empty() ? text : absl::StrCat(text, " (", fate, ")"));
    outputs = outputs.subspan(count);
  }
  return items;
}

// The paths of a node's fields begin alike if its state only wraps another struct. Returns the
// length of that part, which leaves each of them a name.
std::size_t LengthOfSharedPrefix(const std::set<std::string>& paths) {
  std::size_t length = 0;
  for (std::size_t dot = 0; (dot = paths.begin()->find('.', dot)) != std::string::npos;) {
    const std::string prefix = paths.begin()->substr(0, ++dot);
    const auto keeps_name = [&](const std::string& path) {
      return path.starts_with(prefix) && absl::ascii_isalpha(static_cast<unsigned char>(path[dot]));
    };
    if (!std::ranges::all_of(paths, keeps_name)) break;
    length = dot;
    if (paths.size() == 1) break;  // the rest may be a map and its only key
  }
  return length;
}

bool IsUnchanged(const Change& field, const RunEvent& step) {
  return !field.path.empty() && std::ranges::none_of(step.changes, [&field](const Change& change) {
    return field.path == change.path || field.path.starts_with(change.path + ".") ||
           change.path.starts_with(field.path + ".");
  });
}

class RowWriter {
 public:
  RowWriter(const RunEvents& run, const TrackedValues& tracked) : run_(run), tracked_(tracked) {
    std::map<NodeId, std::set<std::string>> paths;
    std::map<NodeId, const std::vector<Change>*> states;
    for (const RunEvent& event : run.events) {
      const NodeId node = event.node.value_or(NodeId());
      if (event.state != nullptr) states[node] = event.state.get();
      std::set<std::string> changed;
      for (const Change& change : event.changes) changed.insert(FieldOfPath(change.path));
      for (const std::vector<Change>* changes : {&event.changes, &event.writes}) {
        for (const Change& change : *changes) {
          used_.Add(change.before);
          used_.Add(change.after);
        }
      }
      for (const std::string& field : changed) ++frequencies_[{RoleOf(run, event), field}];
      for (const Change& change : event.changes) {
        paths[node].insert(change.path);
        for (std::size_t dot = 0; dot != std::string::npos;)
          variables_.insert(change.path.substr(0, dot = change.path.find('.', dot + 1)));
      }
    }
    for (const auto& [node, fields] : states) {
      for (const Change& field : *fields) paths[node].insert(field.path);
    }
    for (const auto& [node, own] : paths) prefixes_[node] = LengthOfSharedPrefix(own);
  }

  Row RowOf(const RunEvent& event) const {
    Row row;
    row.kind = event.kind;
    row.omitted = event.omitted;
    row.step = event.step;
    row.at = event.at;
    if (event.node.has_value()) row.node = run_.layout.NameOf(*event.node);
    row.steps = event.steps;
    row.faults = event.faults;
    row.is_violation = (event.is_step() || event.kind == RowKind::kOutput) &&
                       run_.violation.has_value() && run_.violation->step == event.step;
    row.whole = event.is_step() ? Whole(event) : Cells{event.text};
    // The diagram labels each operation.
    if (event.omitted == Omitted::kNo || event.kind == RowKind::kOperation) {
      row.brief = event.is_step() ? Brief(event)
                                  : Cells{stampede::internal::Clipped(event.text, kMaxLineLength)};
      if (event.times > 1)
        absl::StrAppend(&row.brief.event, " (and ", stampede::internal::WithCommas(event.times - 1),
                        " similar)");
    }
    // Binaries name their servers themselves.
    if (run_.layout.is_declared() && event.kind != RowKind::kOutput) {
      for (Cells* cells : {&row.brief, &row.whole}) {
        cells->event = run_.layout.WithNames(cells->event);
        for (std::string& item : cells->state) item = run_.layout.WithNames(item);
        for (std::string& item : cells->unchanged) item = run_.layout.WithNames(item);
        for (std::string& line : cells->log) line = run_.layout.WithNames(line);
      }
    }
    return row;
  }

 private:
  static Cells Whole(const RunEvent& step) {
    Cells cells;
    std::vector<std::string> done = ShowOutputs(step.outputs, /*whole=*/true);
    Append(step.results, done);
    cells.event = InputText(step, step.fields) + Prefixed(" -> ", absl::StrJoin(done, ", "));
    if (!step.new_role.empty()) cells.state.push_back(step.new_role);
    for (const Change& change : step.changes) cells.state.push_back(ShowWholeChange(change));
    for (const Change& change : step.of_calls) cells.state.push_back(ShowWholeChange(change));
    if (!step.doubt.empty()) cells.state.push_back(step.doubt);
    for (const Change& write : step.writes)
      cells.state.push_back("writes " + ShowWholeChange(write));
    for (const std::string& mark : step.marks) cells.state.push_back("[" + mark + "]");
    if (step.shows_state && step.state != nullptr) {
      std::vector<std::string> fields;
      for (const Change& field : *step.state) {
        if (IsUnchanged(field, step)) fields.push_back(ShowWholeChange(field));
      }
      AddHeld(step, std::move(fields), cells);
    }
    cells.log = step.log;
    return cells;
  }

  Cells Brief(const RunEvent& step) const {
    const std::size_t scale = step.shows_state || step.input == InputKind::kBoot ? 2 : 1;
    Cells cells;
    const std::string fields = Abridged(step.call.empty() ? step.fields : step.call_fields,
                                        tracked_, scale * kFieldsWidth);
    const std::string input = step.request == nullptr
                                  ? InputText(step, fields)
                                  : CallText(*step.request, fields + Prefixed(", ", step.timing));
    std::vector<Output> outputs = step.outputs;
    // Without a crash, the disk matters only if an invariant looks at it.
    if (!run_.has_crashes && !step.shows_state && !step.shows_writes)
      std::erase_if(outputs, [](const Output& one) { return !one.to.has_value(); });
    // That an operation sends a request goes without saying.
    if (step.kind == RowKind::kOperation && ShowMisses(outputs).empty())
      std::erase_if(outputs, [](const Output& one) { return one.key.empty(); });
    cells.event =
        step.kind == RowKind::kStep
            ? input
            : stampede::internal::Clipped(
                  step.results.empty() ? input : absl::StrJoin(step.results, ", "), kMaxLineLength);
    cells.event += Prefixed(" -> ", absl::StrJoin(ShowOutputs(outputs, /*whole=*/false), ", "));
    // The fields of a reply are mostly its result.
    if (!step.results.empty() && (step.shows_state || step.faults > 0 || !step.changes.empty()))
      cells.state.push_back("on " + InputText(step, ""));
    AddChanges(step, scale, cells);
    if (step.shows_state && step.state != nullptr && step.results.empty()) {
      // Most fields of a state never change in a short run.
      std::vector<Change> held;
      for (const Change& field : *step.state) {
        if (IsUnchanged(field, step) && variables_.contains(field.path)) held.push_back(field);
      }
      AddHeld(step, ShowBriefChanges(WithoutPrefix(step, std::move(held)), {}, kUnchangedWidth),
              cells);
      // A handler that throws, or has not synced yet, may have changed more than it has reported.
      if (run_.hides_state && !cells.unchanged.empty()) cells.unchanged.back() += " (as reported)";
    }
    // The log of a pure step repeats its changes. Other nodes may tell nothing but their log.
    const std::size_t most = !run_.hides_state && !step.shows_state ? 0
                             : step.is_pinned                       ? 3 * kMaxLogLines
                                                                    : kMaxLogLines;
    for (std::size_t i = 0; i < std::min(step.log.size(), most); ++i)
      cells.log.push_back(stampede::internal::Clipped(step.log[i], kMaxLineLength));
    if (most > 0 && step.log.size() > most)
      cells.log.push_back(absl::StrCat("and ", step.log.size() - most, " more lines"));
    return cells;
  }

  // "PutObject{key a} at r2, late: {status ok}"
  std::string CallText(const RunEvent& request, const std::string& reply) const {
    return absl::StrCat(request.type, Abridged(request.call_fields, tracked_, kFieldsWidth), " at ",
                        request.node.value_or(NodeId()).ToString(), Prefixed(", ", request.timing),
                        ": ", reply);
  }

  // A field that seldom changes says more than a counter that always does. Further elements of one
  // list or table come last.
  std::vector<Change> RarestFirst(const RunEvent& step, const std::vector<Change>& changes) const {
    std::map<std::string, std::size_t> seen;
    std::multimap<std::pair<std::size_t, std::size_t>, const Change*> ranked;
    for (const Change& change : changes) {
      const std::string field = FieldOfPath(change.path);
      const auto frequency = frequencies_.find({RoleOf(run_, step), field});
      ranked.emplace(
          std::pair(seen[field]++, frequency == frequencies_.end() ? SIZE_MAX : frequency->second),
          &change);
    }
    std::vector<Change> sorted;
    sorted.reserve(ranked.size());
    for (const auto& [rank, change] : ranked) sorted.push_back(*change);
    return sorted;
  }

  std::vector<Change> WithUsedFields(std::vector<Change> changes) const {
    for (Change& change : changes) {
      for (std::string* json : {&change.before, &change.after}) {
        if (json->size() > kKeyWidth) *json = used_.Keep(*json);
      }
    }
    return changes;
  }

  std::vector<Change> WithoutPrefix(const RunEvent& step, std::vector<Change> changes) const {
    const auto prefix = prefixes_.find(step.node.value_or(NodeId()));
    for (Change& change : changes)
      change.path.erase(0, prefix == prefixes_.end() ? 0 : prefix->second);
    return changes;
  }

  void AddChanges(const RunEvent& step, std::size_t scale, Cells& cells) const {
    // The row of an invocation has the operation already.
    std::vector<Change> changes = WithoutPrefix(step, RarestFirst(step, step.changes));
    std::erase_if(changes, [&step](const Change& change) {
      return step.input == InputKind::kInvoke && change.after == '"' + step.text + '"';
    });
    const bool has_role = std::ranges::count(changes, "role", &Change::path) > 0;
    if (!step.new_role.empty() && !has_role) cells.state.push_back(step.new_role);
    Append(ShowBriefChanges(WithUsedFields(changes), tracked_, scale * kChangesWidth), cells.state);
    if (!step.doubt.empty()) cells.state.push_back(step.doubt);
    // A pure step's changes say what it writes, unless that is where it went wrong.
    if (!step.writes.empty() && (run_.hides_state || step.shows_writes)) {
      // A long value stands once in a row.
      std::vector<Change> written = step.writes;
      for (Change& write : written) {
        if (write.after.size() > kKeyWidth &&
            std::ranges::count(step.changes, write.after, &Change::after) > 0)
          write = {write.path, "", "(the same)"};
      }
      std::vector<std::string> writes =
          ShowBriefChanges(WithUsedFields(written), tracked_, kFieldsWidth);
      writes[0].insert(0, "writes ");
      Append(std::move(writes), cells.state);
    }
    if (!step.shows_state && !run_.hides_state && !cells.state.empty()) return;
    for (const std::string& mark : step.marks) cells.state.push_back("[" + mark + "]");
  }

  static void AddHeld(const RunEvent& step, std::vector<std::string> fields, Cells& cells) {
    const bool has_role = std::ranges::count(fields, "role leader") > 0;
    if (step.leads && step.new_role.empty() && !has_role) fields.insert(fields.begin(), "leader");
    cells.unchanged = std::move(fields);
  }

  const RunEvents& run_;
  const TrackedValues& tracked_;
  std::set<std::string> variables_;  // the paths that change in some node, and their parents
  UsedFields used_;
  // By role and field: how many steps change it.
  std::map<std::pair<std::string_view, std::string>, std::size_t> frequencies_;
  std::map<NodeId, std::size_t> prefixes_;  // see LengthOfSharedPrefix()
};

}  // namespace

std::vector<Row> RowsOf(const RunEvents& run, const TrackedValues& tracked) {
  const RowWriter writer(run, tracked);
  std::vector<Row> rows;
  for (const RunEvent& event : run.events) {
    if (event.begins_loop) {
      RunEvent heading{RowKind::kNote, event.step - 1, event.at};
      heading.text = "These steps repeat until the run ends; the last of each is shown:";
      rows.push_back(writer.RowOf(heading));
      rows.back().whole.event = "The steps from here on repeat until the run ends.";
    }
    rows.push_back(writer.RowOf(event));
  }
  return rows;
}

}  // namespace stampede::report
