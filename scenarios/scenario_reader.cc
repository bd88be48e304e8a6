
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/contract/progress.h"
#include "stampede/core/text/number_text.h"
#include "stampede/scenarios/internal/byzantine_json.h"
#include "stampede/scenarios/internal/earlier_wording.h"
#include "stampede/scenarios/internal/fault_choice_json.h"
#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/scenarios/internal/finding_json.h"
#include "stampede/scenarios/internal/layout_json.h"
#include "stampede/scenarios/internal/migrate.h"
#include "stampede/scenarios/internal/object_reader.h"
#include "stampede/scenarios/internal/roles.h"
#include "stampede/scenarios/internal/source_lines.h"
#include "stampede/scenarios/internal/step_reader.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/run_options.h"

namespace stampede {
namespace {

using namespace scenario;  // NOLINT(google-build-using-namespace): the vocabulary of the format

// Limits untrusted files. No person could read this many steps.
// Steps that are written out have no limit, because a recording may have any number.
constexpr std::size_t kMaxAddedSteps = 100'000;
// The invariant that is violated if clients are not answered in time.
constexpr const char* kProgress = "progress";

// Checks that every node and step that a step refers to exists in the scenario.
class References {
 public:
  explicit References(const Scenario& scenario) : scenario_(scenario) {}

  absl::Status Check() {
    const auto examine = [this](NodeId node) { Examine(node); };
    for (std::size_t i = 0; i < scenario_.steps.size() && status_.ok(); ++i) {
      const Step& step = scenario_.steps[i];
      where_ = PointerOfStep(scenario_, i);
      VisitNodes(step.action, examine);
      if (const auto* entropy = std::get_if<Entropy>(&step.action)) {
        Examine(TakerOf(entropy->input));
      }
      const auto* invoke = std::get_if<scenario::Invoke>(&step.action);
      if (invoke != nullptr && !invoke->client.is_client()) {
        ReportError("only a client can invoke an operation");
      }
      if (invoke != nullptr && invoke->to.has_value() && invoke->to->is_client()) {
        ReportError("\"to\" must name a replica");
      }
      if (const auto* after = std::get_if<AfterStep>(&step.trigger)) {
        Find(after->name,
             R"("after" names neither an input, such as "Prepare#3 r0->r2" or "view#1 r2", )"
             "nor a step");
      }
      if (const auto* end = std::get_if<EndRule>(&step.action))
        Find(end->name, R"("end" needs the "name" of a step)");
      VisitNodes(step.trigger, examine);
    }
    return status_;
  }

 private:
  void ReportError(const std::string& what) {
    if (status_.ok()) status_ = absl::InvalidArgumentError(where_ + ": " + what);
  }
  void Examine(NodeId node) {
    const std::uint16_t count = node.is_client() ? scenario_.clients : scenario_.replicas;
    if (node.index() < count) return;
    ReportError("there is no " + node.ToString() + " among " + std::to_string(scenario_.replicas) +
                " replicas and " + std::to_string(scenario_.clients) + " clients");
  }

  void Find(const std::string& name, const std::string& complaint) {
    if (names_.empty()) {
      for (const Step& step : scenario_.steps) names_.insert(step.name);
      names_.erase("");
    }
    if (names_.contains(name)) return;
    ReportError(complaint + ": '" + name.substr(0, 64) + "'" +
                Suggestion(name, std::vector<std::string>(names_.begin(), names_.end())));
  }

  const Scenario& scenario_;
  std::set<std::string> names_;  // the names of all steps; filled on first use
  std::string where_;
  absl::Status status_;
};

absl::StatusOr<bool> ParseManual(const std::string& text) {
  if (text == "manual") return true;
  if (text == "automatic") return false;
  return absl::InvalidArgumentError("expected automatic or manual, not \"" + text.substr(0, 32) +
                                    "\"");
}

// Groups have their least sizes, unless the file says more.
absl::Status ReadCluster(const Json* given, const Vocabulary& vocabulary, Scenario& scenario) {
  const std::span<const LayoutRole> roles = vocabulary.roles;
  const Json none = Json::object();
  const Json* json = given != nullptr ? given : &none;
  ObjectReader cluster(*json, "/cluster");
  if (const Json* groups = cluster.Find("groups"))
    cluster.ReportError(ReadGroupSizes(*groups, roles, scenario.groups));
  if (!roles.empty()) scenario.replicas = ClusterLayout(roles, scenario.groups, 0).replicas();
  if (vocabulary.only_replicas > 0) scenario.replicas = vocabulary.only_replicas;
  cluster.Get("replicas", scenario.replicas);
  const ClusterLayout layout(roles, scenario.groups, scenario.replicas);
  scenario.groups = layout.sizes();
  if (auto status = layout.Validate(scenario.replicas); !status.ok())
    cluster.ReportError(absl::InvalidArgumentError("/cluster: " + std::string(status.message())));
  cluster.Get("clients", scenario.clients);
  internal::ReadByzantineReplicas(cluster, scenario);
  if (cluster.Get("version", scenario.first_version)) {
    if (auto status = ValidateVersion(scenario.first_version, vocabulary.versions); !status.ok())
      cluster.ReportError(
          absl::InvalidArgumentError("/cluster/version: " + std::string(status.message())));
  }
  if (json->is_object() && json->contains("config")) {
    cluster.ReportError(
        absl::InvalidArgumentError("/cluster: 'config' belongs at the top level, as 'options': "
                                   "{\"options\": {\"NAME\": VALUE}}"));
  }
  return cluster.Finish();
}

absl::Status ReadNetwork(const Json* json, Scenario& scenario) {
  if (json == nullptr) return absl::OkStatus();
  ObjectReader network(*json, "/network");
  network.Get("delivery", scenario.manual_delivery, ParseManual);
  if (network.Get("latency", scenario.latency_min)) scenario.latency_max = scenario.latency_min;
  network.Get("latency_max", scenario.latency_max);
  network.Get("salt", scenario.network_salt);
  if (bool ordered = false; network.Get("ordered", ordered)) scenario.ordered = ordered;
  network.Get("connection_per_call", scenario.connection_per_call);
  return network.Finish();
}

absl::Status ReadExam(const Json* json, Scenario& scenario) {
  if (json == nullptr) return absl::OkStatus();
  ExamOptions& exam = scenario.exam.emplace(ExamOptions{*json == false ? 0 : kTimeoutsOfRest});
  if (json->is_boolean()) return absl::OkStatus();
  if (!json->is_object())
    return JsonMisfit("/post_recovery", R"(true, false, or an object such as {"timeouts": 300})",
                      *json);
  ObjectReader fields(*json, "/post_recovery");
  fields.Get("timeouts", exam.timeouts);
  fields.Get("operations", exam.operations);
  return fields.Finish();
}

absl::Status ReadWorkload(const Json* json, Scenario& scenario) {
  if (json == nullptr) return absl::OkStatus();
  ObjectReader workload(*json, "/workload");
  OwnWorkload& loop = scenario.workload.emplace();
  workload.Get("think_min", loop.think_min);
  workload.Get("think_max", loop.think_max);
  workload.Get("salt", loop.salt);
  workload.Get("interval", loop.interval);
  workload.Get("outstanding", loop.outstanding);
  workload.Get("aims", loop.aims);
  if (const Json* mix = workload.Find("mix"); mix != nullptr) {
    if (!mix->is_object()) {
      workload.ReportError(JsonMisfit("/workload/mix", "an object such as {\"get\": 3}", *mix));
    }
    for (const auto& [kind, weight] : mix->items()) {
      OperationWeight& added = loop.mix.emplace_back();
      added.kind = kind;
      workload.ReportError(FromJson(weight, added.weight, "/workload/mix/" + kind.substr(0, 64)));
    }
  }
  return workload.Finish();
}

absl::Status ReadRandom(const Json* json, Scenario& scenario) {
  if (json == nullptr) return absl::OkStatus();
  ObjectReader random(*json, "/random");
  RandomFaults& faults = scenario.random.emplace();
  random.Get("seed", faults.seed);
  random.Get("steps", faults.steps);
  ReadFaultChoice(random, faults.faults);
  return random.Finish();
}

absl::Status ReadExpectation(const Json* json, const ClusterLayout& layout, Scenario& scenario) {
  if (json == nullptr) {
    return absl::InvalidArgumentError(
        "\"expect\" is missing: \"pass\", {\"violation\": \"NAME\"}, {\"progress\": true} or "
        "{\"no_progress_within\": \"10s\"}");
  }
  if (*json == "pass") return absl::OkStatus();
  if (!json->is_object()) return JsonMisfit("/expect", "\"pass\" or {\"violation\": ...}", *json);
  ObjectReader expect(*json, "/expect");
  expect.Get("violation", scenario.expect.violation);
  NodeId node;
  const auto parse_node = [&](const std::string& text) {
    return ParseNode(layout.WithNumbers(text));
  };
  if (expect.Get("node", node, parse_node)) scenario.expect.node = node;
  expect.Get("kind", scenario.expect.kind);
  expect.Get("says", scenario.expect.says);
  scenario.expect.says_today.value = internal::InCurrentWording(scenario.expect.says);
  bool progress = true;
  scenario.expect.progress = expect.Get("progress", progress);
  const bool none = expect.Get("no_progress_within", scenario.expect.no_progress_within);
  const bool violation = !scenario.expect.violation.empty();
  if (!progress || int{violation} + int{scenario.expect.progress} + int{none} != 1) {
    expect.ReportError(absl::InvalidArgumentError(
        "/expect: expected exactly one of \"violation\": \"NAME\" of an invariant, \"progress\": "
        "true and \"no_progress_within\": \"10s\""));
  }
  if (none) scenario.expect.violation = kProgress;
  return expect.Finish();
}

// Reads the list of steps, and unrolls each `repeat`.
class StepListReader {
 public:
  StepListReader(const Vocabulary& vocabulary, Scenario& scenario)
      : vocabulary_(vocabulary),
        scenario_(scenario),
        layout_(vocabulary.roles, scenario.groups, scenario.replicas) {}

  // `owner` is the pointer of the object that has the list.
  absl::Status Read(const Json* list, const std::string& owner) {
    if (list == nullptr || !list->is_array())
      return absl::InvalidArgumentError(JsonPlace(owner) +
                                        "\"steps\" is missing: a list of what happens");

    for (std::size_t i = 0; i < list->size(); ++i) {
      const Json& json = (*list)[i];
      const std::string where = owner + "/steps/" + std::to_string(i);
      auto status = json.contains("repeat") ? ReadRepeat(json, where) : ReadOne(json, where);
      if (!status.ok()) return status;
    }
    return absl::OkStatus();
  }

 private:
  absl::Status CountAddedSteps(std::size_t count, const std::string& where) {
    if ((added_steps_ += count) <= kMaxAddedSteps) return absl::OkStatus();
    return absl::InvalidArgumentError(
        where + R"(: "repeat" and lists of nodes can add at most 100000 steps to a scenario)");
  }

  absl::Status ReadOne(Json json, const std::string& where) {
    if (scenario_.flexible.has_value() &&
        !internal::RemoveUnknownNames(json, vocabulary_, scenario_.flexible->unknown_names))
      return absl::OkStatus();
    for (const char* key : {"crash", "restart"}) {
      if (!json.contains(key)) continue;
      const Json nodes = NodesIn(json[key]);
      if (json[key].is_array() || nodes.size() > 1)
        return ReadForEachNode(std::move(json), key, nodes, where);
    }
    return AddStep(json, where);
  }

  // As a list, with the members of each group in place of its name.
  Json NodesIn(const Json& written) const {
    Json nodes = Json::array();
    for (const Json& one : written.is_array() ? written : Json::array({written})) {
      const ReplicaSet members =
          one.is_string() ? layout_.MembersOf(one.get<std::string>()) : ReplicaSet();
      if (members.empty()) nodes.push_back(one);
      for (const NodeId member : members) nodes.push_back(member.ToString());
    }
    return nodes;
  }

  // One step for each node. No time passes between them, and only the last has the name.
  absl::Status ReadForEachNode(Json json, const char* key, const Json& nodes,
                               const std::string& where) {
    if (nodes.empty()) return JsonMisfit(where + "/" + key, "at least one node", nodes);
    if (json.contains("in") && nodes.size() > 1)
      return JsonMisfit(where + "/" + key, R"(the one node that takes the input in "in")", nodes);
    if (auto status = CountAddedSteps(nodes.size() - 1, where); !status.ok()) return status;
    for (std::uint32_t i = 0; i < nodes.size(); ++i) {
      json[key] = nodes[i];
      if (auto status = AddStep(json, where); !status.ok()) return status;
      scenario_.steps.back().written_items.value = {i};
      if (i + 1 < nodes.size()) scenario_.steps.back().name.clear();
    }
    return absl::OkStatus();
  }

  absl::Status AddStep(const Json& json, const std::string& where) {
    auto step = internal::ReadStepWithRoles(json, where, vocabulary_, layout_);
    if (!step.ok() && layout_.is_declared()) {
      return absl::InvalidArgumentError(std::string(step.status().message()) + " (the groups are " +
                                        layout_.ToString() + ")");
    }
    if (!step.ok()) return step.status();
    step->pointer.value = where;
    scenario_.steps.push_back(*std::move(step));
    return absl::OkStatus();
  }

  absl::Status ReadRepeat(Json json, const std::string& where) {
    std::uint32_t times = 0;
    if (!FromJson(json["repeat"], times).ok() || times == 0)
      return JsonMisfit(where + "/repeat", "a number of times, from 1", json["repeat"]);
    json.erase("repeat");
    const std::size_t first = scenario_.steps.size();
    auto status = json.contains("steps") ? ReadBlock(json, where) : ReadOne(json, where);
    return status.ok() ? Unroll(first, times, where) : status;
  }

  absl::Status ReadBlock(const Json& json, const std::string& where) {
    ObjectReader block(json, where);
    std::string note;
    block.Get("note", note);
    bool is_optional = false;
    block.Get("optional", is_optional);
    const Json* list = block.Find("steps");
    const std::size_t first = scenario_.steps.size();
    block.ReportError(list->empty() ? JsonMisfit(block.At("steps"), "at least one step", *list)
                                    : Read(list, where));
    for (std::size_t i = first; i < scenario_.steps.size(); ++i)
      scenario_.steps[i].is_optional |= is_optional;
    return block.Finish();
  }

  // Repeats the steps from `first` on.
  absl::Status Unroll(std::size_t first, std::uint32_t times, const std::string& where) {
    std::vector<Step>& steps = scenario_.steps;
    const std::size_t length = steps.size() - first;
    const std::size_t end = first + length * times;
    if (auto status = CountAddedSteps(end - steps.size(), where); !status.ok()) return status;
    std::map<std::pair<std::string, std::vector<std::uint32_t>>, std::uint32_t> repetitions;
    for (std::size_t i = first; i < end; ++i) {
      if (i == steps.size()) steps.push_back(steps[i - length]);
      Step& step = steps[i];
      if (!std::holds_alternative<InOrder>(step.trigger)) {
        return absl::InvalidArgumentError(
            step.pointer.value +
            R"(: a repeated step cannot have a trigger; wait with "run" or "until")");
      }
      step.repetition.value = ++repetitions[{step.pointer.value, step.written_items.value}];
    }
    return absl::OkStatus();
  }

  const Vocabulary& vocabulary_;
  Scenario& scenario_;
  const ClusterLayout layout_;
  std::size_t added_steps_ = 0;
};

// The index in the file's list of the step, or of the outermost `repeat` around it.
std::size_t IndexInFile(const Step& step) {
  std::string_view rest = step.pointer.value;
  rest.remove_prefix(std::string_view("/steps/").size());
  std::size_t index = 0;
  internal::TakeNumber(rest, index);
  return index;
}

// Parses the file, and refuses a later version.
absl::StatusOr<Json> ReadJson(std::string_view text) {
  auto json = ParseJson(text, /*comments=*/true);
  if (!json.ok()) return json;
  if (json->is_object() && json->contains("version")) {
    const auto status = CheckVersion((*json)["version"], kScenarioVersion, "/version", "scenario");
    if (!status.ok()) return status;
  }
  return json;
}

// Errors begin with a JSON pointer.
absl::StatusOr<Scenario> ReadScenario(std::string_view text, const Vocabulary& vocabulary) {
  auto json = ReadJson(text);
  if (!json.ok()) return json.status();
  Scenario scenario;
  scenario.remark.value = MigrateScenario(*json, vocabulary);
  ObjectReader fields(*json, "");
  fields.Find("version");  // ReadJson has checked it
  std::string schema;
  fields.Get("$schema", schema);
  fields.Get("title", scenario.title);
  fields.Get("why", scenario.why);
  fields.Get("protocol", scenario.protocol);
  if (const Json* options = fields.Find("options"); options != nullptr) {
    scenario.options = JsonLine(*options);
    if (!options->is_object()) fields.ReportError(JsonMisfit("/options", "an object", *options));
  }
  fields.Get("knobs", scenario.knobs);
  fields.Get("defect", scenario.defect);
  fields.Get("saboteur", scenario.saboteur);
  fields.ReportError(ReadCluster(fields.Find("cluster"), vocabulary, scenario));
  const ClusterLayout layout(vocabulary.roles, scenario.groups, scenario.replicas);
  if (const Json* disks = fields.Find("disks"); disks != nullptr) {
    if (!disks->is_object() || disks->size() > kMostReplicas) {
      fields.ReportError(
          JsonMisfit("/disks", "an object that maps replicas to their disks", *disks));
    } else if (!disks->empty()) {
      Json numbered;
      for (const auto& [owner, disk] : disks->items()) numbered[layout.WithNumbers(owner)] = disk;
      scenario.disks = JsonLine(numbered);
    }
  }
  fields.ReportError(ReadNetwork(fields.Find("network"), scenario));
  fields.Get("timers", scenario.manual_timers, ParseManual);
  fields.Get("served", scenario.served);
  fields.Get("clock_offset_max", scenario.clock_offset_max);
  fields.Get("entropy", scenario.entropy_salt);
  fields.Get("disk_latency", scenario.disk_latency);
  fields.Get("liveness_bound", scenario.liveness_bound);
  fields.ReportError(ReadWorkload(fields.Find("workload"), scenario));
  fields.ReportError(ReadRandom(fields.Find("random"), scenario));
  fields.ReportError(ReadExam(fields.Find("post_recovery"), scenario));
  fields.Get("disable", scenario.disable);
  fields.Get("ends_exactly", scenario.ends_exactly);
  fields.Get("tries_ending", scenario.tries_ending);
  fields.Get("strict", scenario.is_strict);
  fields.Get("stops_midway", scenario.stops_midway);
  fields.Get("bounds_on_leaders", scenario.bounds_on_leaders);
  internal::ReadFinding(fields, scenario);
  internal::ReadLies(fields, vocabulary, scenario);
  fields.ReportError(StepListReader(vocabulary, scenario).Read(fields.Find("steps"), ""));
  fields.ReportError(ReadExpectation(fields.Find("expect"), layout, scenario));
  // A stored file may need the state in which its violation was found, before `random` was over.
  if (ChecksEnding(scenario) && scenario.random.has_value() && !scenario.expect.violation.empty())
    scenario.stops_midway = scenario.stops_midway.value_or(true);
  if (const Json* verdict = fields.Find("without_defect"); verdict != nullptr) {
    scenario.passes_without_defect = true;
    if (*verdict != "pass") {
      fields.ReportError(JsonMisfit("/without_defect", "\"pass\"", *verdict));
    } else if (scenario.defect.empty()) {
      fields.ReportError(absl::InvalidArgumentError("/without_defect: no \"defect\" is planted"));
    }
  }
  if (auto status = fields.Finish(); !status.ok()) return status;
  if (auto status = References(scenario).Check(); !status.ok()) return status;
  return scenario;
}

}  // namespace

absl::Status WithLine(const absl::Status& error, std::string_view text) {
  return {error.code(), internal::PlacedMessage(std::string(error.message()), text)};
}

absl::Status WithLine(const absl::Status& error, const Scenario& scenario) {
  return WithLine(error,
                  scenario.text.value == nullptr ? std::string_view() : *scenario.text.value);
}

absl::StatusOr<std::string> ScenarioProtocol(std::string_view text) {
  const auto json = ReadJson(text);
  if (!json.ok()) return WithLine(json.status(), text);
  if (!json->is_object() || !json->contains("protocol") || !(*json)["protocol"].is_string()) {
    return absl::InvalidArgumentError("not a scenario: \"protocol\" is missing");
  }
  return (*json)["protocol"].get<std::string>();
}

absl::StatusOr<Scenario> ParseScenario(std::string_view text, const Vocabulary& vocabulary) {
  auto scenario = ReadScenario(text, vocabulary);
  if (!scenario.ok()) return WithLine(scenario.status(), text);
  scenario->text.value = std::make_shared<const std::string>(text);
  const std::vector<std::uint32_t> lines = internal::LinesOfSteps(text);
  std::vector<Step>& steps = scenario->steps;
  if (steps.empty() || IndexInFile(steps.back()) >= lines.size())
    return scenario;  // migration has added some
  for (Step& step : steps) step.line.value = lines[IndexInFile(step)];
  return scenario;
}

}  // namespace stampede
