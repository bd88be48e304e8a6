// Turns the scenario of a failing run into a regression test.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "stampede/core/process/run_position.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/time_text.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/promise_watch.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"
#include "stampede/scenarios/scenario_driver.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

// Each step costs a run or two, and a longer scenario was hardly shrunk.
constexpr std::size_t kMaxStepsToRewrite = 60;

using MessageContent = std::vector<Condition::Test>;

// Large numbers are left out: times, hashes and random values change with any edit.
void AddSmallFields(const Json& value, const std::string& path, MessageContent& content) {
  constexpr int kMaxNumber = 1'000;
  const std::string prefix = path.empty() ? "" : path + ".";
  if (value.is_object()) {
    const auto is_plain = [](unsigned char letter) {
      return std::isalnum(letter) || letter == '_';
    };
    for (const auto& [key, field] : value.items()) {
      if (std::ranges::all_of(key, is_plain)) AddSmallFields(field, prefix + key, content);
    }
  } else if (value.is_array()) {
    content.push_back({prefix + "size", Condition::Relation::kEqual, std::to_string(value.size())});
    if (!value.empty()) AddSmallFields(value[0], prefix + "0", content);
  } else if (!path.empty() && (value.is_boolean() ||
                               (value.is_number_integer() && value >= 0 && value < kMaxNumber))) {
    content.push_back({path, Condition::Relation::kEqual, JsonLine(value)});
  }
}

// Up to two fields that tell `own` from most of the other messages.
MessageContent DistinguishingFields(const MessageContent& own, std::vector<MessageContent> others) {
  MessageContent chosen;
  while (chosen.size() < 2 && !own.empty()) {
    const auto lacks = [](const Condition::Test& test) {
      return [&test](const MessageContent& other) { return std::ranges::count(other, test) == 0; };
    };
    const Condition::Test& best = *std::ranges::max_element(
        own, {}, [&](const auto& test) { return std::ranges::count_if(others, lacks(test)); });
    if (std::erase_if(others, lacks(best)) == 0) break;
    chosen.push_back(best);
  }
  return chosen;
}

// What saving needs to know of the failing run.
struct FailingRunFacts {
  void OnStep(const StepView& step) {
    if (step.input == InputKind::kInvoke)
      operations[step.node].push_back(StepText(step).Operation());
    Json line;
    for (std::size_t i = 0; i < step.effects.size(); ++i) {
      const EffectView& effect = step.effects[i];
      if (effect.kind != EffectKind::kSend) continue;
      sent_types.insert(effect.type);
      const auto link = sent.find(MessageName{effect.type, step.node, effect.to}.Packed());
      constexpr std::size_t kMaxMessages = 200;
      if (link == sent.end() || link->second.size() == kMaxMessages) continue;
      if (line.is_null()) line = ParseJson(StepText(step).TraceLine()).value_or(Json());
      const Json& message = line["effects"][i]["send"];
      MessageContent& content = link->second.emplace_back();
      if (message.is_object() && message.size() == 1) AddSmallFields(message.front(), "", content);
    }
  }
  std::vector<MessageContent>& SentLike(const MessagePattern& name) {
    return sent[MessageName{*name.type, *name.from, *name.to}.Packed()];
  }

  std::set<std::uint8_t> sent_types;
  std::map<NodeId, std::vector<std::string>> operations;
  // By type and link, for those that SentLike() was asked for before the run.
  std::map<std::uint64_t, std::vector<MessageContent>> sent;
};

void ForEachNumberedMessage(scenario::Scenario& scenario,
                            absl::FunctionRef<void(scenario::OnMessages&, std::size_t)> visit) {
  for (scenario::Step& step : scenario.steps) {
    auto* on = std::get_if<scenario::OnMessages>(&step.action);
    for (std::size_t i = 0; on != nullptr && i < on->messages.size(); ++i) {
      if (on->messages[i].IsName() && on->with.empty()) visit(*on, i);
    }
  }
}

// `is_same` runs `scenario`.
void ReplaceNumbersByContent(scenario::Scenario& scenario, FailingRunFacts& facts,
                             absl::FunctionRef<bool()> is_same) {
  ForEachNumberedMessage(scenario, [&](scenario::OnMessages& on, std::size_t i) {
    const std::vector<MessageContent>& sent = facts.SentLike(on.messages[i]);
    const std::uint32_t count = *on.messages[i].count;
    if (count == 0 || count > sent.size()) return;
    MessageContent content = DistinguishingFields(sent[count - 1], sent);
    if (content.empty() && on.verb != scenario::OnMessages::Verb::kDeliver) return;
    const scenario::OnMessages before = on;
    on.messages[i].count.reset();
    on.messages[i].copy = 0;
    if (!content.empty()) {
      on.contents.resize(on.messages.size());
      on.contents[i] = std::move(content);
    }
    if (!is_same()) on = before;
  });
}

// An operation that is built from earlier answers may have other operands after shrinking.
void RefreshOperations(scenario::Scenario& scenario, FailingRunFacts& facts,
                       absl::FunctionRef<bool()> is_same) {
  const scenario::Scenario before = scenario;
  std::map<NodeId, std::size_t> invoked;
  for (scenario::Step& step : scenario.steps) {
    auto* invoke = std::get_if<scenario::Invoke>(&step.action);
    if (invoke != nullptr && invoked[invoke->client] < facts.operations[invoke->client].size())
      invoke->operation = facts.operations[invoke->client][invoked[invoke->client]++];
  }
  if (scenario != before && !is_same()) scenario = before;
}

// Writes down the settings that would otherwise follow from `expect`.
void DetachFromExpectation(const ProtocolDriver& protocol, scenario::Scenario& scenario) {
  if (const ExamOptions exam = ExamOf(scenario); exam.timeouts > 0) scenario.exam = exam;
  scenario.bounds_on_leaders |=
      std::ranges::count(BoundsOnLeadersOf(protocol), scenario.expect.violation) > 0;
  const RunSettings settings = SettingsOf(scenario);
  scenario.liveness_bound = settings.liveness_bound;
  scenario.finding.emplace().demands_progress = settings.demand_progress;
}

// Makes the run, up to a step that would end the process. Returns whether it exceeds the fault
// model.
bool RunWatched(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                const Violation& violation, Duration max_jump, RunOutputs outputs,
                ScenarioResult& result) {
  const bool is_fatal = IsFatal(violation.invariant);
  PromiseWatch promises(failing, max_jump);
  outputs.observer = &promises;
  if (is_fatal) outputs.until_step = violation.step - 1;
  const bool has_steps = !is_fatal || violation.step > 1;
  if (has_steps) result = protocol.RunScenario(failing, false, outputs).value_or(result);
  result.run.violation = violation;
  return has_steps && !promises.Explain(result).empty();
}

}  // namespace

scenario::Scenario WithMargins(scenario::Scenario scenario, Duration max_jump,
                               const std::function<bool(const scenario::Scenario&)>& fails) {
  if (scenario.steps.size() > kMaxStepsToRewrite) return scenario;
  const auto lengthen = [&](Duration* span, Duration limit) {
    if (span == nullptr || *span < Milliseconds(1) || *span >= limit) return;
    const Duration before = std::exchange(*span, std::min(*span * 2, limit));
    if (!fails(scenario)) *span = before;
  };
  // From the end, so that the last wait has room for the longer faults.
  for (auto step = scenario.steps.rbegin(); step != scenario.steps.rend(); ++step) {
    using namespace scenario::edits;  // NOLINT(google-build-using-namespace)
    if (auto* wait = std::get_if<scenario::Run>(&step->action)) lengthen(&wait->span, kMaxDuration);
    lengthen(LengthOf(step->action), kMaxDuration);
    lengthen(AmountOf(step->action), MovesClock(step->action) ? max_jump : kMaxDuration);
  }
  return scenario;
}

bool ExceedsFaultModel(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                       const Violation& violation, Duration max_jump) {
  ScenarioResult result;
  return RunWatched(protocol, failing, violation, max_jump, {}, result);
}

void MarkAsFinding(const ProtocolDriver& protocol, const RunOutcome& run, Duration max_jump,
                   bool is_beyond_fault_model, scenario::Scenario& failing) {
  if (ChecksEnding(failing)) failing.stops_midway = false;  // a saved finding would stop
  DetachFromExpectation(protocol, failing);
  scenario::SavedFinding& finding = *failing.finding;
  finding.violation = NameOfKind(*run.violation);
  finding.is_assertion =
      std::ranges::count(protocol.invariants(), finding.violation, &InvariantInfo::name) == 0;
  finding.is_beyond_fault_model = is_beyond_fault_model;
  finding.max_jump = max_jump;
  if (run.guarantees.has_value())
    failing.guarantees = failing.guarantees.With({Guarantees::Of(*run.guarantees)});
  if (LimitsOfThisProcess().has_value()) failing.limits = LimitsToStore(run.violation->invariant);
  // A library's default is only the value that its declaration happens to list first.
  if (NodesAreLibrary()) {
    Json options = ParseJson(protocol.usual_config()).value();
    options.erase("defect");
    options.update(ParseJson(failing.options).value_or(Json::object()));
    failing.options = JsonLine(options);
  }

  if (failing.flexible.has_value()) return;
  const Vocabulary vocabulary = protocol.vocabulary();
  const std::vector<bool> scheduled = ScheduledTypes(failing, vocabulary);
  failing.flexible.emplace();
  for (std::size_t type = 0; failing.manual_delivery && type < vocabulary.messages.size(); ++type) {
    if (!scheduled[type]) failing.flexible->holds.emplace_back(vocabulary.messages[type]);
  }
}

scenario::Scenario AsRegressionTest(const ProtocolDriver& protocol, scenario::Scenario failing,
                                    const Violation& violation, Duration max_jump) {
  const Vocabulary vocabulary = protocol.vocabulary();
  const bool is_fatal = IsFatal(violation.invariant);
  const bool rewrites =
      !is_fatal && !StepsAreOpaque(vocabulary) && failing.steps.size() <= kMaxStepsToRewrite;
  FailingRunFacts facts;
  if (rewrites)
    ForEachNumberedMessage(failing,
                           [&](auto& on, std::size_t i) { facts.SentLike(on.messages[i]); });
  RunOutputs outputs;
  outputs.on_step = [&](const StepView& step, const auto&) { facts.OnStep(step); };
  ScenarioResult result;
  const bool is_beyond = RunWatched(protocol, failing, violation, max_jump, outputs, result);

  const bool was_flexible = failing.flexible.has_value();
  MarkAsFinding(protocol, result.run, max_jump, is_beyond, failing);
  std::erase_if(failing.flexible->holds, [&](const std::string& name) {
    const auto is_named = [&](std::uint8_t type) { return vocabulary.messages[type] == name; };
    return !was_flexible && std::ranges::none_of(facts.sent_types, is_named);
  });
  const auto is_same = [&] {
    const auto again = protocol.RunScenario(failing, false, {});
    return again.ok() && again->run.fingerprint == result.run.fingerprint &&
           again->applied == result.applied;
  };
  if (rewrites) ReplaceNumbersByContent(failing, facts, is_same);
  if (!is_fatal) RefreshOperations(failing, facts, is_same);
  return failing;
}

}  // namespace stampede::internal
