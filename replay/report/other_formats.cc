#include "stampede/replay/report/other_formats.h"

#include <algorithm>
#include <numeric>
#include <string_view>
#include <utility>

#include "absl/strings/str_replace.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/time_text.h"
#include "stampede/replay/same_finding.h"

namespace stampede::report {
namespace {

// The longest slice, in microseconds. A step takes no virtual time, but its slice needs a width to
// be visible and to anchor flows.
constexpr std::int64_t kMostOfSlice = 20;

Json Event(const char* phase, std::string name, std::int64_t time, std::int64_t track) {
  return {{"ph", phase}, {"name", std::move(name)}, {"ts", time}, {"pid", 1}, {"tid", track}};
}

// Mermaid ends a statement at ';' and reads '#' as the start of a character code. It also looks
// within a text for HTML, %%{directives}%%, $$formulas$$, "wrap:" and "style...:".
std::string Escaped(std::string_view text) {
  return absl::StrReplaceAll(internal::WithoutControls(std::string(text)), {{"#", "#35;"},
                                                                            {";", "#59;"},
                                                                            {"<", "#lt;"},
                                                                            {">", "#gt;"},
                                                                            {"\"", "#quot;"},
                                                                            {"%", "#37;"},
                                                                            {"$", "#36;"},
                                                                            {":", "#58;"}});
}

std::string NoteOver(const std::string& nodes, std::string_view text) {
  return "  Note over " + nodes + ": " + Escaped(text) + "\n";
}

}  // namespace

std::string PerfettoTrace(const RecordedRun& run) {
  std::string out = "{\"displayTimeUnit\":\"ms\",\"traceEvents\":[\n";
  auto add = [&out, first = true](const Json& event) mutable {
    if (!first) out += ",\n";
    first = false;
    out += JsonLine(event);
  };
  const auto track = [&](NodeId node) { return static_cast<std::int64_t>(run.IndexOf(node)) + 1; };
  const std::int64_t faults = static_cast<std::int64_t>(run.nodes()) + 1;
  auto name_track = [&](std::int64_t number, const std::string& name) {
    Json event = Event("M", "thread_name", 0, number);
    event["args"] = {{"name", name}};
    add(event);
    event["name"] = "thread_sort_index";
    event["args"] = {{"sort_index", number}};
    add(event);
  };
  Json process = Event("M", "process_name", 0, 0);
  process["args"] = {{"name", run.title}};
  add(process);
  for (std::size_t i = 0; i < run.nodes(); ++i) {
    name_track(static_cast<std::int64_t>(i) + 1, run.NameOf(run.NodeAt(i)));
  }

  // A node's steps of the same time are placed side by side. A step also begins after the one that
  // sent its message, because Perfetto drops a flow that ends before it starts.
  std::vector<std::int64_t> next(run.nodes() + 1, -1);
  std::vector<std::int64_t> begin(run.steps.size() + 1, -1);
  for (std::size_t i = 0; i < run.steps.size(); ++i) {
    std::int64_t& free = next[run.IndexOf(run.steps[i].node)];
    begin[i + 1] = std::max(free, run.steps[i].at.microseconds());
    if (const std::ptrdiff_t message = run.steps[i].message; message >= 0) {
      const std::uint64_t sender = run.messages[static_cast<std::size_t>(message)].sent_in;
      begin[i + 1] = std::max(begin[i + 1], begin[sender] + 1);
    }
    free = begin[i + 1] + 1;
  }
  std::vector<std::int64_t> until(run.nodes(), INT64_MAX);
  std::vector<std::int64_t> length(run.steps.size() + 1, 1);
  for (std::size_t i = run.steps.size(); i > 0; --i) {
    std::int64_t& end = until[run.IndexOf(run.steps[i - 1].node)];
    length[i] = std::clamp<std::int64_t>(end - begin[i], 1, kMostOfSlice);
    end = begin[i];
  }
  for (std::size_t i = 0; i < run.steps.size(); ++i) {
    const Step& step = run.steps[i];
    Json event = Event("X", step.name, begin[i + 1], track(step.node));
    event["dur"] = length[i + 1];
    event["args"] = {{"step", i + 1}, {"text", step.text}};
    add(event);
    if (step.node.is_client()) continue;
    Json counter = Event("C", step.node.ToString() + " committed", begin[i + 1], 0);
    counter["args"] = {{"committed", step.summary.committed}};
    add(counter);
    counter["name"] = step.node.ToString() + " term";
    counter["args"] = {{"term", step.summary.term}};
    add(counter);
  }
  std::uint64_t id = 0;
  for (const Message& message : run.messages) {
    ++id;
    const std::string name = ShowName(message.name, run.vocabulary);
    if (message.sent_in == 0) continue;
    if (message.received == 0) {
      Json event = Event("i", name + (message.lost() ? " is lost" : " does not arrive"),
                         std::max(message.left.microseconds(), begin[message.sent_in]),
                         track(message.name.from));
      event["s"] = "t";
      add(event);
      continue;
    }
    Json start = Event("s", name, begin[message.sent_in], track(message.name.from));
    start["id"] = id;
    start["cat"] = "message";
    add(start);
    Json end = Event("f", name, begin[message.received], track(message.name.to));
    end["id"] = id;
    end["cat"] = "message";
    end["bp"] = "e";
    add(end);
  }
  // Faults overlap, so each goes on the first track that is free.
  std::vector<std::int64_t> busy;
  for (const Span& span : run.spans) {
    const std::int64_t from = span.start.microseconds();
    const std::int64_t to =
        span.end.has_value() ? span.end->microseconds() : run.outcome.end.microseconds();
    std::size_t place = 0;
    while (place < busy.size() && busy[place] > from) ++place;
    if (place == busy.size()) {
      busy.push_back(0);
      name_track(faults + static_cast<std::int64_t>(place), "faults");
    }
    busy[place] = to;
    const std::string whom =
        span.node.has_value() ? span.node->ToString()
                              : span.link->first.ToString() + "->" + span.link->second.ToString();
    Json event =
        Event("X", span.kind + " " + whom, from, faults + static_cast<std::int64_t>(place));
    event["dur"] = std::max<std::int64_t>(1, to - from);
    add(event);
  }
  if (run.outcome.violation.has_value()) {
    const Violation& violation = *run.outcome.violation;
    Json event = Event("i", "VIOLATION " + violation.invariant,
                       std::max(violation.at.microseconds(), begin.back()), track(violation.node));
    event["s"] = "g";
    event["args"] = {{"summary", violation.summary}};
    add(event);
  }
  return out + "\n]}\n";
}

std::string ShivizLog(const RecordedRun& run) {
  using Clock = std::vector<std::uint64_t>;
  std::string out = "(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)\n\n";
  std::vector<Clock> clocks(run.nodes(), Clock(run.nodes(), 0));
  std::vector<Clock> after(run.steps.size() + 1);
  for (std::size_t i = 0; i < run.steps.size(); ++i) {
    const Step& step = run.steps[i];
    const std::size_t node = run.IndexOf(step.node);
    Clock& clock = clocks[node];
    if (step.input == InputKind::kReceive && step.because != 0) {
      const Clock& sender = after[step.because];
      for (std::size_t j = 0; j < clock.size(); ++j) clock[j] = std::max(clock[j], sender[j]);
    }
    ++clock[node];
    after[i + 1] = clock;
    Json shown = Json::object();
    for (std::size_t j = 0; j < clock.size(); ++j) {
      if (clock[j] > 0) shown[run.NodeAt(j).ToString()] = clock[j];
    }
    std::string event = step.text;
    if (i + 1 == run.steps.size() && run.outcome.violation.has_value())
      event += "  VIOLATION " + internal::HeadlineOf(*run.outcome.violation);
    // ShiViz needs each event on one line.
    out += step.node.ToString() + " " + JsonLine(shown) + "\n" + internal::WithoutControls(event) +
           "\n";
  }
  return out;
}

std::string MermaidDiagram(const RecordedRun& run, const std::vector<std::uint64_t>& steps) {
  std::vector<std::uint64_t> rows = steps;
  if (rows.empty()) {
    rows.resize(run.steps.size());
    std::iota(rows.begin(), rows.end(), std::uint64_t{1});
  }
  std::string out = "sequenceDiagram\n";
  for (std::size_t i = 0; i < run.nodes(); ++i) {
    out += "  participant " + run.NodeAt(i).ToString() + "\n";
  }
  // Lost messages are drawn after the step that sent them.
  std::vector<std::vector<const Message*>> lost(run.steps.size() + 1);
  for (const Message& message : run.messages) {
    if (message.lost()) lost[message.sent_in].push_back(&message);
  }
  std::size_t next_note = 0;
  for (const std::uint64_t number : rows) {
    const Step& step = run.steps[number - 1];
    for (; next_note < run.notes.size() && run.notes[next_note].after_step < number; ++next_note) {
      const report::Note& happened = run.notes[next_note];
      if (!happened.node.has_value()) continue;
      out +=
          NoteOver(happened.node->ToString(), ShowMilliseconds(happened.at) + ": " + happened.text);
    }
    const std::string node = step.node.ToString();
    if (step.input == InputKind::kReceive && step.message >= 0) {
      const Message& message = run.messages[static_cast<std::size_t>(step.message)];
      out += "  " + message.name.from.ToString() + "->>" + node + ": " +
             Escaped(step.name.substr(0, step.name.find(' '))) + "\n";
    } else if (step.input == InputKind::kInvoke || step.input == InputKind::kExpire) {
      out += NoteOver(node, step.input_text);
    }
    for (const std::size_t mark : step.marks) out += NoteOver(node, run.marks[mark]);
    for (const Message* message : lost[number]) {
      const std::string name = ShowName(message->name, run.vocabulary);
      out += "  " + node + "-x" + message->name.to.ToString() + ": " +
             Escaped(name.substr(0, name.find(' '))) + " is lost\n";
    }
    if (run.outcome.violation.has_value() && run.outcome.violation->step == number) {
      out += NoteOver(node, "VIOLATION " + stampede::internal::HeadlineOf(*run.outcome.violation));
    }
  }
  return out;
}

}  // namespace stampede::report
