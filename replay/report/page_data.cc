#include "stampede/replay/report/page_data.h"

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/json_writer.h"
#include "stampede/replay/report/causal_past.h"
#include "stampede/replay/report/named_in_text.h"
#include "stampede/replay/report/report_recorder.h"
#include "stampede/replay/report/scenario_in_run.h"

namespace stampede::report {
namespace {

// Writes a JSON object field by field. A Json tree of a long run would take many times the memory.
class ObjectWriter {
 public:
  explicit ObjectWriter(std::string& out) : out_(out) { out_ += '{'; }
  ~ObjectWriter() { out_ += '}'; }
  ObjectWriter(const ObjectWriter&) = delete;
  ObjectWriter& operator=(const ObjectWriter&) = delete;

  std::string& Raw(std::string_view name) {
    if (!first_) out_ += ',';
    first_ = false;
    out_ += '"';
    out_ += name;
    out_ += "\":";
    return out_;
  }
  void Add(std::string_view name, const Json& value) { Raw(name) += JsonLine(value); }
  // Writes an array with `value(row)` for each row.
  template <class Row, class F>
  void Column(std::string_view name, const std::vector<Row>& rows, F&& value) {
    std::string& out = Raw(name);
    out += '[';
    bool first = true;
    for (const Row& row : rows) {
      if (!first) out += ',';
      first = false;
      Append(out, value(row));
    }
    out += ']';
  }

 private:
  static void Append(std::string& out, bool value) { out += value ? "true" : "false"; }
  static void Append(std::string& out, std::int64_t value) { absl::StrAppend(&out, value); }
  static void Append(std::string& out, const std::vector<std::size_t>& numbers) {
    absl::StrAppend(&out, "[", absl::StrJoin(numbers, ","), "]");
  }
  void Append(std::string& out, const std::string& text) {
    strings_.Clear();
    strings_.String(text);
    out += strings_.text();
  }

  std::string& out_;
  stampede::internal::JsonTextWriter strings_;
  bool first_ = true;
};

std::int64_t Number(std::uint64_t value) {
  return static_cast<std::int64_t>(value);
}

void AddSteps(const RecordedRun& run, std::string& out) {
  ObjectWriter steps(out);
  const auto column = [&](std::string_view name, auto&& value) {
    steps.Column(name, run.steps, value);
  };
  column("at", [](const Step& step) { return step.at.microseconds(); });
  column("node", [&](const Step& step) { return Number(run.IndexOf(step.node)); });
  column("input", [](const Step& step) { return Number(static_cast<std::uint64_t>(step.input)); });
  column("name", [](const Step& step) { return step.name; });
  column("because", [](const Step& step) { return Number(step.because); });
  column("message", [](const Step& step) { return std::int64_t{step.message}; });
  column("marks", [](const Step& step) { return step.marks; });
  column("crashed", [](const Step& step) { return step.crashed; });
  column("wrote", [](const Step& step) { return step.wrote; });
  column("text", [](const Step& step) { return step.text; });
  column("epoch", [](const Step& step) { return Number(step.summary.epoch); });
  column("term", [](const Step& step) { return Number(step.summary.term); });
  column("role", [](const Step& step) {
    const ReplicaSummary& summary = step.summary;
    return std::int64_t{summary.member ? 1 : 0} + (summary.serving ? 2 : 0) +
           (summary.leading ? 4 : 0) + (summary.recovering ? 8 : 0);
  });
  column("last", [](const Step& step) { return Number(step.summary.last); });
  column("committed", [](const Step& step) { return Number(step.summary.committed); });
  column("changed", [](const Step& step) { return step.changed; });
}

void AddMessages(const RecordedRun& run, std::string& out) {
  ObjectWriter messages(out);
  const auto column = [&](std::string_view name, auto&& value) {
    messages.Column(name, run.messages, value);
  };
  column("name", [&](const Message& one) { return ShowName(one.name, run.vocabulary); });
  column("type", [](const Message& one) { return std::int64_t{one.name.type}; });
  column("from", [&](const Message& one) { return Number(run.IndexOf(one.name.from)); });
  column("to", [&](const Message& one) { return Number(run.IndexOf(one.name.to)); });
  column("sentIn", [](const Message& one) { return Number(one.sent_in); });
  column("left", [](const Message& one) { return one.left.microseconds(); });
  column("received", [](const Message& one) { return Number(one.received); });
  column("ended", [](const Message& one) { return one.ended.microseconds(); });
  column("fate", [](const Message& one) { return Number(static_cast<std::uint64_t>(one.end)); });
  column("delay", [](const Message& one) { return one.delay.microseconds(); });
  column("key", [](const Message& one) { return one.key; });
  column("held", [](const Message& one) { return one.held; });
  column("copy", [](const Message& one) { return one.name.copy != 0; });
}

Json SpansOf(const RecordedRun& run) {
  Json list = Json::array();
  for (const Span& span : run.spans) {
    const auto index = [&](NodeId node) { return Number(run.IndexOf(node)); };
    list.push_back({{"kind", span.kind},
                    {"node", span.node.has_value() ? index(*span.node) : -1},
                    {"from", span.link.has_value() ? index(span.link->first) : -1},
                    {"to", span.link.has_value() ? index(span.link->second) : -1},
                    {"start", span.start.microseconds()},
                    {"end", span.end.has_value() ? span.end->microseconds() : -1},
                    {"amount", span.amount}});
  }
  return list;
}

Json NotesOf(const RecordedRun& run) {
  Json list = Json::array();
  for (const Note& note : run.notes) {
    list.push_back({{"at", note.at.microseconds()},
                    {"afterStep", note.after_step},
                    {"kind", note.kind},
                    {"node", note.node.has_value() ? Number(run.IndexOf(*note.node)) : -1},
                    {"text", note.text}});
  }
  return list;
}

Json TimelineOf(const Timeline& timeline) {
  Json rows = Json::array();
  for (const Row& row : BriefRows(timeline)) {
    rows.push_back({{"kind", EnumName(row.kind)},
                    {"step", row.step},
                    {"at", row.at.microseconds()},
                    {"node", row.node},
                    {"event", row.brief.event},
                    {"state", row.brief.state},
                    {"unchanged", row.brief.unchanged},
                    {"log", row.brief.log},
                    {"fault", row.faults > 0 && row.kind != RowKind::kGap},
                    {"violation", row.is_violation}});
  }
  Json operations = Json::array();
  for (const Row& row : timeline.rows) {
    if (row.kind == RowKind::kOperation) operations.push_back({row.step, row.brief.event});
  }
  return {{"rows", rows},
          {"operations", operations},
          {"notes", timeline.notes},
          {"differences", timeline.differences},
          {"omitted", CountOmitted(timeline)},
          {"loops", timeline.has_loop},
          {"binaries", timeline.opaque_steps > 0}};
}

Json ViolationOf(const RecordedRun& run) {
  if (!run.outcome.violation.has_value()) return nullptr;
  const Violation& violation = *run.outcome.violation;
  const NamedInText named = NamedIn(violation, run);
  Json nodes = Json::array();
  for (const NodeId node : named.nodes) nodes.push_back(run.IndexOf(node));
  std::string claim;
  for (const InvariantInfo& info : run.invariants) {
    if (info.name == violation.invariant) claim = info.claim;
  }
  return {{"invariant", violation.invariant},
          {"claim", claim},
          {"summary", violation.summary},
          {"details", violation.details},
          {"step", violation.step},
          {"at", violation.at.microseconds()},
          {"node", run.IndexOf(violation.node)},
          {"nodes", nodes},
          {"steps", named.steps},
          {"past", CausalPast(run)}};
}

Json ScenarioOf(const RecordedRun& run) {
  if (!run.scenario.has_value()) return nullptr;
  Json steps = Json::array();
  for (const ScenarioStepInRun& step : StepsInRun(*run.scenario, run)) {
    // The timeline tells what the steps do. Only their author can tell why.
    if (!step.note.empty() && step.step != 0)
      steps.push_back({{"note", step.note}, {"step", step.step}, {"fault", step.fault}});
  }
  return {{"title", run.scenario->title},
          {"why", run.scenario->why},
          {"text", run.scenario_text},
          {"steps", steps}};
}

std::uint64_t BlocksOf(const RecordedRun& run) {
  return (run.steps.size() + kStepsInBlock - 1) / kStepsInBlock;
}

void AddRun(const RecordedRun& run, std::uint64_t first_block, std::string& out) {
  ObjectWriter object(out);
  object.Add("label", run.label);
  object.Add("protocol", run.protocol);
  object.Add("title", run.title);
  object.Add("replicas", run.spec.replicas);
  object.Add("clients", run.spec.clients);
  if (const ByzantineOptions& byzantine = run.spec.settings.byzantine;
      !byzantine.replicas.empty()) {
    std::vector<std::string> captions;
    for (const NodeId id : ReplicaSet::First(run.spec.replicas)) {
      const NodeId identity = byzantine.IdentityOf(id, byzantine.WithoutTwins(run.spec.replicas));
      captions.push_back(identity != id                    ? "twin of " + identity.ToString()
                         : byzantine.replicas.Contains(id) ? "Byzantine"
                                                           : "");
    }
    object.Add("byzantine", ToJson(captions));
  }
  object.Add("seed", run.outcome.seed == 0 ? "" : std::to_string(run.outcome.seed));
  object.Add("facts", ToJson(run.facts));
  object.Add("commands", ToJson(run.commands));
  Json fault_names = Json::array();
  for (const Span& span : run.spans) {
    if (std::find(fault_names.begin(), fault_names.end(), span.kind) == fault_names.end()) {
      fault_names.push_back(span.kind);
    }
  }
  std::vector<std::string> node_names;
  for (std::size_t i = 0; i < run.nodes(); ++i) {
    const auto host = run.hosts.find(run.NodeAt(i));
    node_names.push_back(host == run.hosts.end() ? run.NameOf(run.NodeAt(i)) : host->second);
  }
  object.Add("names", {{"nodes", node_names},
                       {"messages", run.message_types},
                       {"timers", run.timers},
                       {"marks", run.marks},
                       {"term", run.term_word},
                       {"faults", fault_names}});
  Json invariants = Json::array();
  for (const InvariantInfo& info : run.invariants) {
    const auto from = run.checked_from.find(std::string(info.name));
    invariants.push_back({{"name", info.name},
                          {"claim", info.claim},
                          {"off", std::ranges::count(run.spec.disabled, info.name) > 0},
                          {"from", from == run.checked_from.end() ? 0 : from->second}});
  }
  object.Add("invariants", invariants);
  AddSteps(run, object.Raw("steps"));
  object.Add("blocks", {{"first", first_block}, {"size", kStepsInBlock}});
  AddMessages(run, object.Raw("messages"));
  object.Add("spans", SpansOf(run));
  object.Add("moments", NotesOf(run));
  object.Add("timeline", TimelineOf(run.timeline));
  object.Add("violation", ViolationOf(run));
  object.Add("scenario", ScenarioOf(run));
  object.Add("ended", EnumName(run.outcome.ending));
  object.Add("states", run.details_from <= run.steps.size());
  object.Add("statesFrom", run.details_from);
  object.Add("healed", run.healed_after);
}

void WriteBlocks(const RecordedRun& run, absl::FunctionRef<void(std::string_view)> write) {
  std::string out;
  for (std::size_t i = 0; i < run.steps.size(); ++i) {
    const Step& step = run.steps[i];
    out += i % kStepsInBlock == 0 ? "[" : ",";
    if (step.detail.empty()) {
      out += R"({"now":0,"input":null,"effects":[],"log":[],"knows":[],"state":null})";
    } else {
      absl::StrAppend(&out, "{", step.detail, ",\"state\":", step.state, "}");
    }
    if ((i + 1) % kStepsInBlock != 0 && i + 1 != run.steps.size()) continue;
    write(out += "]\n");
    out.clear();
  }
}

}  // namespace

void WritePageData(const PageContents& contents, absl::FunctionRef<void(std::string_view)> write) {
  std::string out;
  {
    ObjectWriter page(out);
    page.Add("version", 1);
    page.Add("title", contents.title);
    std::string& runs = page.Raw("runs");
    runs += '[';
    std::uint64_t block = 1;
    for (const RecordedRun& run : contents.runs) {
      if (block != 1) runs += ',';
      AddRun(run, block, runs);
      block += BlocksOf(run);
    }
    runs += ']';
    page.Raw("history") += contents.history;
    page.Raw("hunt") += contents.hunt;
  }
  write(out += '\n');
  for (const RecordedRun& run : contents.runs) WriteBlocks(run, write);
}

}  // namespace stampede::report
