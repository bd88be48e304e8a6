#include "stampede/replay/process/runner.h"

#include <sstream>
#include <utility>

#include "stampede/replay/internal/scenario_run.h"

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
                                           const scenario::Scenario& scenario,
                                           const RunOutputs& wanted) {
  ScenarioRun run;
  std::ostringstream trace;
  scenario::Scenario recorded;
  RunOutputs outputs = wanted;
  if (wanted.story) outputs.story = [&](const std::string& line) { run.story.push_back(line); };
  if (wanted.trace != nullptr) outputs.trace = &trace;
  if (wanted.scenario != nullptr) outputs.scenario = &recorded;
  if (wanted.history != nullptr) outputs.history = &run.history;
  auto result = protocol.RunScenario(scenario, /*without_defect=*/false, outputs);
  if (!result.ok()) return result.status();
  run.result = *std::move(result);
  run.trace = trace.str();
  if (wanted.scenario != nullptr) run.scenario = WriteScenario(recorded, protocol.vocabulary(), "");
  return run;
}

}  // namespace

absl::StatusOr<CallResult> Runner::Call(const std::function<std::string()>& call,
                                        CallOptions options) const {
  if (!in_process()) {
    options.limits = *children_;
    return CallSurviving(call, std::move(options));
  }
  CallResult result;
  result.value = call();
  return result;
}

absl::StatusOr<std::string> Runner::SuperviseChild(
    const std::function<std::string(const Runner&)>& work, CallOptions options) const {
  options.limits = *children_;
  const auto call_with = [&](const Runner& variants) {
    return CallInChild([&] { return work(variants); }, options);
  };
  const bool is_fatal =
      !options.fatal_steps.empty() || IsFatal(options.known_violation.value_or(""));
  auto called = call_with(is_fatal ? *this : Runner());
  if (!is_fatal && called.ok() && !called->stopped && called->death.has_value())
    called = call_with(*this);
  if (!called.ok()) return called.status();
  if (called->stopped) return absl::CancelledError("interrupted");
  if (called->death.has_value()) return absl::DataLossError(called->death->AsFatalStep(1).summary);
  return std::move(called->value);
}

absl::StatusOr<std::vector<FatalStep>> Runner::FatalStepsOf(const std::function<void()>& call,
                                                            CallOptions options) const {
  if (in_process()) return std::vector<FatalStep>();
  const auto called = Call(
      [&call] {
        call();
        return std::string();
      },
      std::move(options));
  if (!called.ok()) return called.status();
  return called->fatal_steps;
}

std::optional<Death> Runner::CallHere(const std::function<void()>& make_run) const {
  if (in_process()) {
    make_run();
    return std::nullopt;
  }
  CallOptions options;
  options.limits = *children_;
  const auto called = CallInChild(
      [&make_run] {
        make_run();
        return std::string();
      },
      options);
  if (!called.ok()) return Death();
  std::vector<FatalStep> skipped;
  if (const std::optional<Death>& death = called->death) {
    if (death->kind != Death::Kind::kCrash || !death->in_step || death->from_outside) return death;
    skipped = {death->AsFatalStep(CurrentRunPosition().runs + 1)};
  }
  SetFatalSteps(std::move(skipped));
  make_run();
  SetFatalSteps({});
  return std::nullopt;
}

std::string Runner::KeepingStart(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                                 const std::function<std::string()>& call) const {
  if (!in_process() || !protocol.shares_starts()) return call();
  const auto spec = SpecOfScenario(protocol, scenario);
  auto text = spec.ok() ? protocol.CallFromStart(*spec, 0, call) : std::nullopt;
  return text.has_value() ? *std::move(text) : call();
}

absl::StatusOr<Runner::OneRun> Runner::MakeRun(const SeededRuns& runs,
                                               std::uint64_t run_seed) const {
  const auto called = Call([&] {
    const auto worker = runs.NewWorker();
    const RunOutcome outcome = worker->Run(run_seed);
    return internal::ResultText(absl::StatusOr<OneRun>(OneRun{outcome, worker->totals()}));
  });
  if (!called.ok()) return called.status();
  if (!called->death.has_value()) return internal::ReadResult<OneRun>(called->value);
  OneRun run{called->death->AsOutcome(), {}};
  run.outcome.seed = run_seed;
  return run;
}

absl::StatusOr<ScenarioResult> Runner::RunScenario(const ProtocolDriver& protocol,
                                                   const scenario::Scenario& scenario,
                                                   const RunOutputs& outputs) const {
  if (in_process()) return protocol.RunScenario(scenario, /*without_defect=*/false, outputs);
  const bool asks = outputs.story || outputs.trace != nullptr || outputs.scenario != nullptr ||
                    outputs.history != nullptr;
  CallOptions options;
  options.limits = *children_;
  const auto call = [&] {
    return internal::ResultText(RunInThisChild(protocol, scenario, outputs));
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
