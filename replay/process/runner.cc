#include "stampede/replay/process/runner.h"

#include <utility>

#include "stampede/replay/process/result_text.h"
#include "stampede/replay/process/scenario_in_child.h"

namespace stampede {

absl::StatusOr<CallResult> RunExecutor::Call(const std::function<std::string()>& call,
                                             CallOptions options) const {
  if (!in_process()) {
    options.limits = *children_;
    return CallSurviving(call, std::move(options));
  }
  CallResult result;
  result.value = call();
  return result;
}

absl::StatusOr<CallResult> RunExecutor::CallTrying(
    const std::function<std::string(const RunExecutor& variants)>& call, CallOptions options,
    bool is_fatal) const {
  if (in_process()) {
    return Call([&] { return call(*this); }, std::move(options));
  }
  options.limits = *children_;
  const auto call_with = [&](const RunExecutor& variants) {
    return CallInChild([&] { return call(variants); }, options);
  };
  if (!is_fatal) {
    auto called = call_with(RunExecutor());
    if (!called.ok() || called->stopped || !called->death.has_value()) return called;
  }
  return call_with(*this);
}

absl::StatusOr<std::vector<FatalStep>> RunExecutor::FatalStepsOf(const std::function<void()>& call,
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

std::optional<Death> RunExecutor::CallHere(const std::function<void()>& make_run) const {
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

absl::StatusOr<RunExecutor::OneRun> RunExecutor::MakeRun(const SeededRuns& runs,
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

absl::StatusOr<ScenarioResult> RunExecutor::RunScenario(const ProtocolDriver& protocol,
                                                        const scenario::Scenario& scenario,
                                                        const RunOutputs& outputs) const {
  return in_process() ? protocol.RunScenario(scenario, false, outputs)
                      : RunScenarioInChild(protocol, scenario, false, outputs, *children_);
}

}  // namespace stampede
