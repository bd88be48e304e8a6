
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/progress.h"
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
constexpr std::size_t kMostSteps = 100'000;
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
      where_ = "/steps/" + std::to_string(i);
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
      if (const auto* after = std::get_if<AfterStep>(&step.trigger)) Find(*after);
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

  void Find(const AfterStep& after) {
    if (names_.empty()) {
      for (const Step& step : scenario_.steps) names_.insert(step.name);
      names_.erase("");
    }
    if (names_.contains(after.name)) return;
    ReportError(
        "\"after\" names neither an input, such as \"Prepare#3 r0->r2\" or \"view#1 r2\", nor "
        "a step: '" +
        after.name.substr(0, 64) + "'" +
        Suggestion(after.name, std::vector<std::string>(names_.begin(), names_.end())));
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
  cluster.Get("replicas", scenario.replicas);
  const ClusterLayout layout(roles, scenario.groups, scenario.replicas);
  scenario.groups = layout.sizes();
  if (auto status = layout.Validate(scenario.replicas); !status.ok())
    cluster.ReportError(absl::InvalidArgumentError("/cluster: " + std::string(status.message())));
  cluster.Get("clients", scenario.clients);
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
  return network.Finish();
}

absl::Status ReadExam(const Json* json, Scenario& scenario) {
  if (json == nullptr) return absl::OkStatus();
  ExamOptions& exam = scenario.exam.emplace(ExamOptions{*json == false ? 0 : kTimeoutsOfRest});
  if (json->is_boolean()) return absl::OkStatus();
  if (!json->is_object())
    return JsonMisfit("/exam", R"(true, false, or an object such as {"timeouts": 300})", *json);
  ObjectReader fields(*json, "/exam");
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
  expect.Get("says", scenario.expect.says);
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

absl::Status ReadSteps(const Json* json, const Vocabulary& vocabulary, Scenario& scenario) {
  if (json == nullptr || !json->is_array()) {
    return absl::InvalidArgumentError("\"steps\" is missing: a list of what happens");
  }
  if (json->size() > kMostSteps) {
    return absl::InvalidArgumentError("/steps: a scenario can have at most 100000 steps");
  }
  const ClusterLayout layout(vocabulary.roles, scenario.groups, scenario.replicas);
  for (std::size_t i = 0; i < json->size(); ++i) {
    Json written = (*json)[i];
    if (scenario.flexible.has_value() &&
        !internal::RemoveUnknownNames(written, vocabulary, scenario.flexible->unknown_names))
      continue;
    auto step =
        internal::ReadStepWithRoles(written, "/steps/" + std::to_string(i), vocabulary, layout);
    if (!step.ok() && layout.is_declared()) {
      return absl::InvalidArgumentError(std::string(step.status().message()) + " (the groups are " +
                                        layout.ToString() + ")");
    }
    if (!step.ok()) return step.status();
    scenario.steps.push_back(*std::move(step));
  }
  return absl::OkStatus();
}

// Parses the file and migrates it to the current version.
absl::StatusOr<Json> ReadJson(std::string_view text) {
  auto json = ParseJson(text, /*comments=*/true);
  if (!json.ok()) return json;
  if (json->is_object() && json->contains("version")) {
    const auto status = CheckVersion((*json)["version"], kScenarioVersion, "/version", "scenario");
    if (!status.ok()) return status;
  }
  MigrateScenario(*json);
  return json;
}

// Errors begin with a JSON pointer.
absl::StatusOr<Scenario> ReadScenario(std::string_view text, const Vocabulary& vocabulary) {
  const auto json = ReadJson(text);
  if (!json.ok()) return json.status();
  Scenario scenario;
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
    if (!disks->is_object())
      fields.ReportError(
          JsonMisfit("/disks", "an object that maps replicas to their disks", *disks));
    Json numbered = Json::object();
    for (const auto& [owner, disk] : disks->items()) numbered[layout.WithNumbers(owner)] = disk;
    if (!disks->empty()) scenario.disks = JsonLine(numbered);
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
  fields.ReportError(ReadExam(fields.Find("exam"), scenario));
  fields.Get("disable", scenario.disable);
  fields.Get("bounds_on_leaders", scenario.bounds_on_leaders);
  internal::ReadFinding(fields, layout, scenario);
  fields.ReportError(ReadSteps(fields.Find("steps"), vocabulary, scenario));
  fields.ReportError(ReadExpectation(fields.Find("expect"), layout, scenario));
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
  if (lines.size() != scenario->steps.size()) return scenario;  // migration has added some
  for (std::size_t i = 0; i < lines.size(); ++i) scenario->steps[i].line.value = lines[i];
  return scenario;
}

}  // namespace stampede
