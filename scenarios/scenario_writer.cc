#include <utility>

#include "absl/strings/str_split.h"
#include "stampede/core/contract/progress.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/number_text.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/values/visit.h"
#include "stampede/scenarios/internal/byzantine_json.h"
#include "stampede/scenarios/internal/fault_choice_json.h"
#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/scenarios/internal/finding_json.h"
#include "stampede/scenarios/internal/layout_json.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {
namespace {

using namespace scenario;  // NOLINT(google-build-using-namespace): the vocabulary of the format

std::string ShowFieldTest(const Condition::Test& test) {
  return test.path + " " + std::string(EnumName(test.relation)) + " " + test.value;
}

// Adds an action's keys to a step.
class ActionWriter {
 public:
  ActionWriter(Json& json, const Vocabulary& vocabulary) : json_(json), vocabulary_(vocabulary) {}

  void operator()(const scenario::Invoke& action) {
    json_["invoke"] = *ParseJson(action.operation);
    json_["client"] = action.client.ToString();
    if (action.to.has_value()) json_["to"] = action.to->ToString();
    if (action.answers.has_value()) json_["answers"] = *ParseJson(*action.answers);
  }
  void operator()(const Fire& action) {
    if (vocabulary_.IsCommand(action.timer)) {
      const bool is_driver = vocabulary_.IsDriver(action.timer);
      json_[is_driver ? "driver" : "action"] = vocabulary_.timers[action.timer];
      if (!is_driver) json_["on"] = action.node.ToString();
      return;
    }
    json_["fire"] =
        std::string(vocabulary_.timers[action.timer]) + action.value + " " + action.node.ToString();
  }
  void operator()(const OnMessages& action) {
    constexpr std::array<const char*, 6> kVerbs = {"drop", "duplicate", "delay",
                                                   "hold", "release",   "deliver"};
    Json list = Json::array();
    for (std::size_t i = 0; i < action.messages.size(); ++i)
      list.push_back(ShowMessageOf(action, i, vocabulary_));
    json_[kVerbs[static_cast<std::size_t>(action.verb)]] = list.size() == 1 ? list[0] : list;
    const bool must_say = action.verb == OnMessages::Verb::kDelay;
    if (must_say || action.by != Duration()) json_["by"] = ShowDuration(action.by);
    if (action.holds_copy) json_["copy"] = "held";
    if (action.which == OnMessages::Which::kAll) json_["which"] = "all";
    if (action.which == OnMessages::Which::kEvery) json_["which"] = "every";
    Json tests = Json::array();
    for (const Condition::Test& test : action.with) tests.push_back(ShowFieldTest(test));
    if (!tests.empty()) json_["with"] = tests.size() == 1 ? tests[0] : tests;
    For(action.span);
  }
  void operator()(const Inject& action) {
    WriteFault(action.fault, json_);
    For(action.span);
    if (action.lasts) json_["for"] = "ever";
    if (action.takes_in_flight) json_["in_flight"] = "lost";
  }
  void operator()(const Crash& action) {
    json_["crash"] = action.node.ToString();
    if (action.input.has_value()) {
      json_["in"] = ShowInputName(*action.input, vocabulary_);
      if (action.effects > 0)
        json_["effects"] = action.effects < kAllEffects ? Json(action.effects) : Json("all");
    }
    if (action.loss != DiskLoss::kUnsynced) json_["loss"] = ToJson(action.loss);
    if (internal::IsNamedTear(action.tear)) {
      Json& kept = json_["tear"] = Json::array();
      for (std::size_t write = 0; write < 32; ++write) {
        if (internal::TearNames(action.tear, write)) kept.push_back(write + 1);
      }
    } else if (action.tear != 0) {
      json_["tear"] = ToJson(action.tear);
    }
    For(action.span);
  }
  void operator()(const Entropy& action) {
    json_["entropy"] = ToJson(action.bits);
    json_["in"] = ShowInputName(action.input, vocabulary_);
  }
  void operator()(const Restart& action) { json_["restart"] = action.node.ToString(); }
  void operator()(const Sync& action) { json_["sync"] = action.node.ToString(); }
  void operator()(const Hold& action) {
    json_["hold"] = (action.sync == 0 ? "sync " : "sync#" + std::to_string(action.sync) + " ") +
                    action.node.ToString();
  }
  void operator()(const Automatic&) { json_["automatic"] = true; }
  void operator()(const Upgrade& action) {
    json_["upgrade"] = action.node.ToString();
    json_["version"] = action.version;
  }
  void operator()(const Clock& action) {
    json_["clock"] = action.node.ToString();
    json_["reads"] = ToJson(action.reads);
  }
  void operator()(const Resume& action) { json_["resume"] = NodesToJson(action.nodes); }
  void operator()(const Heal& action) {
    const char* const everything = action.is_permanent ? "permanently" : "all";
    json_["heal"] = action.links.empty() ? Json(everything) : LinksToJson(action.links);
  }
  void operator()(const EndRule& action) { json_["end"] = action.name; }
  void operator()(const scenario::Run& action) { json_["run"] = ShowDuration(action.span); }
  void operator()(const Until& action) {
    json_["until"] = ShowCondition(action.condition, vocabulary_);
    json_["within"] = ShowDuration(action.within);
  }
  void operator()(const Check& action) {
    json_["check"] = action.node.ToString();
    json_["is"] = *ParseJson(action.fields);
  }
  void operator()(const CheckThat& action) {
    json_["check"] = ShowCondition(action.condition, vocabulary_);
  }
  void operator()(const Never& action) {
    json_["never"] = ShowCondition(action.condition, vocabulary_);
    For(action.span);
  }
  void operator()(const Settle&) { json_["settle"] = true; }

 private:
  void For(const std::optional<Duration>& span) {
    if (span.has_value()) json_["for"] = ShowDuration(*span);
  }
  Json& json_;
  const Vocabulary& vocabulary_;
};

Json StepToJson(const Step& step, const Vocabulary& vocabulary) {
  Json json = Json::object();
  if (!step.name.empty()) json["name"] = step.name;
  if (const auto* at = std::get_if<AtTime>(&step.trigger)) {
    json["at"] = ShowDuration(at->at - Time());
  } else if (const auto* input = std::get_if<AfterInput>(&step.trigger)) {
    json["after"] = ShowInputName(input->input, vocabulary);
    if (input->plus != Duration()) json["plus"] = ShowDuration(input->plus);
  } else if (const auto* after = std::get_if<AfterStep>(&step.trigger)) {
    json["after"] = after->name;
    if (after->plus != Duration()) json["plus"] = ShowDuration(after->plus);
  } else if (const auto* when = std::get_if<When>(&step.trigger)) {
    json["when"] = ShowCondition(when->condition, vocabulary);
  }
  internal::Visit(ActionWriter(json, vocabulary), step.action);
  if (!step.with_roles.empty()) {
    Json written = *ParseJson(step.with_roles);
    written.erase("note");
    for (const char* key : {"is", "answers"}) {  // `run --update` changes these
      json.contains(key) ? void(written[key] = json[key]) : void(written.erase(key));
    }
    json = std::move(written);
  }
  if (step.is_optional) json["optional"] = true;
  if (!step.note.empty()) json["note"] = step.note;
  return json;
}

// Formats JSON on one line, with a space after each comma and colon.
std::string Spaced(const Json& json) {
  std::string text;
  if (json.is_object() || json.is_array()) {
    const bool object = json.is_object();
    text = object ? "{" : "[";
    bool first = true;
    for (const auto& [key, value] : json.items()) {
      if (!first) text += ", ";
      first = false;
      if (object) text += JsonLine(Json(key)) + ": ";
      text += Spaced(value);
    }
    return text + (object ? "}" : "]");
  }
  return JsonLine(json);
}

Json HeadToJson(const Scenario& scenario, const ClusterLayout& layout, std::string_view schema) {
  const Scenario usual;
  Json json = Json::object();
  if (!schema.empty()) json["$schema"] = std::string(schema);
  json["version"] = kScenarioVersion;
  json["title"] = scenario.title;
  if (!scenario.why.empty()) json["why"] = scenario.why;
  json["protocol"] = scenario.protocol;
  if (scenario.options != usual.options) json["options"] = *ParseJson(scenario.options);
  if (!scenario.knobs.empty()) json["knobs"] = scenario.knobs;
  if (!scenario.defect.empty()) json["defect"] = scenario.defect;
  if (scenario.saboteur != usual.saboteur) json["saboteur"] = ToJson(scenario.saboteur);
  json["cluster"] = {{"replicas", scenario.replicas}, {"clients", scenario.clients}};
  internal::WriteByzantineReplicas(scenario, json["cluster"]);
  if (Json groups = GroupSizesToJson(layout); !groups.empty()) json["cluster"]["groups"] = groups;
  if (scenario.first_version != 0) json["cluster"]["version"] = scenario.first_version;
  if (!scenario.disks.empty()) json["disks"] = *ParseJson(scenario.disks);
  Json network = Json::object();
  if (scenario.manual_delivery) network["delivery"] = "manual";
  if (scenario.latency_min != usual.latency_min || scenario.latency_max != usual.latency_max) {
    network["latency"] = ShowDuration(scenario.latency_min);
    if (scenario.latency_max != scenario.latency_min) {
      network["latency_max"] = ShowDuration(scenario.latency_max);
    }
  }
  if (scenario.network_salt != 0) network["salt"] = ToJson(scenario.network_salt);
  if (scenario.ordered.has_value()) network["ordered"] = *scenario.ordered;
  if (!scenario.connection_per_call) network["connection_per_call"] = false;
  if (!network.empty()) json["network"] = network;
  if (scenario.manual_timers) json["timers"] = "manual";
  if (scenario.served) json["served"] = true;
  if (scenario.clock_offset_max != usual.clock_offset_max) {
    json["clock_offset_max"] = ShowDuration(scenario.clock_offset_max);
  }
  if (scenario.entropy_salt != 0) json["entropy"] = ToJson(scenario.entropy_salt);
  if (scenario.disk_latency != usual.disk_latency) {
    json["disk_latency"] = ShowDuration(scenario.disk_latency);
  }
  if (scenario.liveness_bound != usual.liveness_bound) {
    json["liveness_bound"] = ShowDuration(scenario.liveness_bound);
  }
  if (scenario.workload.has_value()) {
    json["workload"] = {{"think_min", ShowDuration(scenario.workload->think_min)},
                        {"think_max", ShowDuration(scenario.workload->think_max)},
                        {"salt", ToJson(scenario.workload->salt)}};
    if (scenario.workload->interval != Duration()) {
      json["workload"]["interval"] = ShowDuration(scenario.workload->interval);
    }
    if (scenario.workload->outstanding != 1) {
      json["workload"]["outstanding"] = scenario.workload->outstanding;
    }
    if (scenario.workload->aims) json["workload"]["aims"] = true;
    for (const auto& [kind, weight] : scenario.workload->mix) {
      json["workload"]["mix"][kind] = weight;
    }
  }
  if (scenario.random.has_value()) {
    json["random"] = {{"seed", std::to_string(scenario.random->seed)},
                      {"steps", scenario.random->steps}};
    WriteFaultChoice(scenario.random->faults, json["random"]);
  }
  if (scenario.ends_exactly) json["ends_exactly"] = true;
  if (scenario.tries_ending) json["tries_ending"] = true;
  if (!scenario.is_strict) json["strict"] = false;
  if (scenario.stops_midway.has_value()) json["stops_midway"] = *scenario.stops_midway;
  if (scenario.bounds_on_leaders) json["bounds_on_leaders"] = true;
  if (const auto& exam = scenario.exam; exam.has_value()) {
    const bool is_usual = exam->timeouts == 0 || *exam == ExamOptions{kTimeoutsOfRest};
    json["post_recovery"] =
        is_usual ? Json(exam->timeouts > 0) : Json{{"timeouts", exam->timeouts}};
    if (!is_usual && !exam->operations.empty())
      json["post_recovery"]["operations"] = exam->operations;
  }
  if (!scenario.disable.empty()) json["disable"] = scenario.disable;
  internal::WriteFinding(scenario, json);
  return json;
}

Json ExpectationToJson(const Expectation& expect, const ClusterLayout& layout) {
  if (expect.progress) return {{"progress", true}};
  if (expect.no_progress_within.has_value()) {
    return {{"no_progress_within", ShowDuration(*expect.no_progress_within)}};
  }
  if (expect.violation.empty()) return "pass";
  Json json = {{"violation", expect.violation}};
  if (expect.node.has_value()) json["node"] = layout.NameOf(*expect.node);
  if (!expect.kind.empty()) json["kind"] = expect.kind;
  if (!expect.says.empty()) json["says"] = expect.says;
  return json;
}

}  // namespace

std::string ShowPlaceOfStep(std::size_t index, std::uint32_t line) {
  return (line == 0 ? "" : "line " + std::to_string(line) + ", ") + "step " +
         std::to_string(index + 1);
}

std::string ShowPlaceOfStep(const Scenario& scenario, std::size_t index) {
  const Step& step = scenario.steps[index];
  const std::vector<std::string> parts = absl::StrSplit(PointerOfStep(scenario, index), '/');
  std::string place;
  for (const std::string& part : parts) {
    std::size_t number = 0;
    if (!internal::ParseNumber(part, number)) continue;
    place +=
        place.empty() ? ShowPlaceOfStep(number, step.line.value) : "." + std::to_string(number + 1);
  }
  if (step.repetition.value > 0) place += ", repetition " + std::to_string(step.repetition.value);
  return place;
}

std::string PointerOfStep(const Scenario& scenario, std::size_t index) {
  const std::string& pointer = scenario.steps[index].pointer.value;
  return pointer.empty() ? "/steps/" + std::to_string(index) : pointer;
}

std::string ShowMessageOf(const OnMessages& on, std::size_t i, const Vocabulary& vocabulary) {
  std::string text = ShowPattern(on.messages[i], vocabulary);
  for (const Condition::Test& test : on.ContentOf(i)) text += " with " + ShowFieldTest(test);
  return text;
}

std::string ShowStepOf(const Step& step, const Vocabulary& vocabulary) {
  Step bare = step;
  bare.note.clear();
  return Spaced(StepToJson(bare, vocabulary));
}

std::string WriteScenario(const Scenario& scenario, const Vocabulary& vocabulary,
                          std::string_view schema) {
  std::string text = "{\n";
  const ClusterLayout layout(vocabulary.roles, scenario.groups, scenario.replicas);
  const Json head = HeadToJson(scenario, layout, schema);
  for (const auto& [key, value] : head.items()) {
    text += "  " + JsonLine(Json(key)) + ": " + Spaced(value) + ",\n";
  }
  const std::vector<MessageLie>& lies = scenario.byzantine.lies;
  for (std::size_t i = 0; i < lies.size(); ++i) {
    text += (i > 0 ? "    " : "  \"lies\": [\n    ") + Spaced(internal::LieToJson(lies[i])) +
            (i + 1 < lies.size() ? ",\n" : "\n  ],\n");
  }
  text += "  \"steps\": [";
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    text += (i > 0 ? ",\n    " : "\n    ") +
            Spaced(StepWithNames(StepToJson(scenario.steps[i], vocabulary), layout));
  }
  text += "\n  ],\n  \"expect\": " + Spaced(ExpectationToJson(scenario.expect, layout));
  if (scenario.passes_without_defect) text += ",\n  \"without_defect\": \"pass\"";
  return text + "\n}\n";
}

}  // namespace stampede
