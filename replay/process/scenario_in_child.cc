#include "stampede/replay/process/scenario_in_child.h"

#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "stampede/replay/process/result_text.h"

namespace stampede {
namespace {

// A run's result and outputs, as the child sends them to its parent.
struct ScenarioRun {
  ScenarioResult result;
  std::vector<std::string> story;
  std::string trace;
  std::string scenario;  // as the text of a file
  std::string history;
  STAMPEDE_FIELDS(ScenarioRun, result, story, trace, scenario, history)
};

absl::StatusOr<ScenarioRun> RunInThisChild(const ProtocolDriver& protocol,
                                           const scenario::Scenario& scenario, bool without_defect,
                                           const RunOutputs& wanted) {
  ScenarioRun run;
  std::ostringstream trace;
  scenario::Scenario recorded;
  RunOutputs outputs = wanted;
  if (wanted.story) outputs.story = [&](const std::string& line) { run.story.push_back(line); };
  if (wanted.trace != nullptr) outputs.trace = &trace;
  if (wanted.scenario != nullptr) outputs.scenario = &recorded;
  if (wanted.history != nullptr) outputs.history = &run.history;
  auto result = protocol.RunScenario(scenario, without_defect, outputs);
  if (!result.ok()) return result.status();
  run.result = *std::move(result);
  run.trace = trace.str();
  if (wanted.scenario != nullptr) run.scenario = WriteScenario(recorded, protocol.vocabulary(), "");
  return run;
}

}  // namespace

absl::StatusOr<ScenarioResult> RunScenarioInChild(const ProtocolDriver& protocol,
                                                  const scenario::Scenario& scenario,
                                                  bool without_defect, const RunOutputs& outputs,
                                                  const ChildLimits& limits) {
  const bool asks = outputs.story || outputs.trace != nullptr || outputs.scenario != nullptr ||
                    outputs.history != nullptr;
  CallOptions options;
  options.limits = limits;
  const auto call = [&] {
    return internal::ResultText(RunInThisChild(protocol, scenario, without_defect, outputs));
  };
  const auto called = asks ? CallSurviving(call, options) : CallInChild(call, options);
  if (!called.ok()) return called.status();
  if (called->death.has_value() && called->death->from_outside) {
    return absl::ResourceExhaustedError("the process executing the run was twice " +
                                        called->death->how);
  }
  if (called->death.has_value()) {
    ScenarioResult result;
    result.run = called->death->AsOutcome();
    return result;
  }
  auto run = internal::ReadResult<ScenarioRun>(called->value);
  if (!run.ok()) return run.status();
  if (outputs.story) {
    for (const std::string& line : run->story) outputs.story(line);
  }
  if (outputs.trace != nullptr) *outputs.trace << run->trace;
  if (outputs.history != nullptr) *outputs.history = std::move(run->history);
  if (outputs.scenario != nullptr) {
    auto recorded = ParseScenario(run->scenario, protocol.vocabulary());
    if (!recorded.ok()) return recorded.status();
    *outputs.scenario = *std::move(recorded);
  }
  return std::move(run->result);
}

}  // namespace stampede
