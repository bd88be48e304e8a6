#include "stampede/hunt/executor.h"

#include "stampede/hunt/internal/json_text.h"
#include "stampede/hunt/process_hunt.h"
#include "stampede/hunt/scenario_in_child.h"

namespace stampede {

absl::StatusOr<CallResult> Executor::Call(const std::function<std::string()>& call,
                                          CallOptions options) const {
  if (!in_process()) {
    options.limits = *children_;
    return CallSurviving(call, std::move(options));
  }
  CallResult result;
  result.value = call();
  return result;
}

absl::StatusOr<CallResult> Executor::CallTrying(
    const std::function<std::string(const Executor& variants)>& call, CallOptions options,
    bool is_fatal) const {
  if (in_process()) {
    return Call([&] { return call(*this); }, std::move(options));
  }
  options.limits = *children_;
  const auto call_with = [&](const Executor& variants) {
    return CallInChild([&] { return call(variants); }, options);
  };
  if (!is_fatal) {
    auto called = call_with(Executor());
    if (!called.ok() || called->stopped || !called->death.has_value()) return called;
  }
  return call_with(*this);
}

absl::StatusOr<std::vector<FatalStep>> Executor::FatalStepsOf(const std::function<void()>& call,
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

absl::StatusOr<Executor::OneRun> Executor::MakeRun(const SeededRuns& runs,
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

absl::StatusOr<ScenarioResult> Executor::RunScenario(const AnyProtocol& protocol,
                                                     const scenario::Scenario& scenario,
                                                     const RunOutputs& outputs) const {
  return in_process() ? protocol.RunScenario(scenario, false, outputs)
                      : RunScenarioInChild(protocol, scenario, false, outputs, *children_);
}

std::vector<ScenarioFileResult> Executor::RunScenarioFiles(const std::vector<std::string>& files,
                                                           const ProtocolRegistry& protocols,
                                                           ScenarioRunOptions options) const {
  if (!in_process()) {
    options.limits = *children_;
    return RunScenarioFilesInChildren(files, protocols, options);
  }
  const ScenarioTrace& trace = options.trace;
  if (trace.file.empty() && !trace.story) {
    return stampede::RunScenarioFiles(files, protocols, options.jobs);
  }
  std::vector<ScenarioFileResult> results;  // sequential: one trace file, events logged in order
  for (const std::string& file : files) results.push_back(RunScenarioFile(file, protocols, trace));
  return results;
}

absl::StatusOr<HuntResult> Executor::Hunt(const HuntPlan& asked, const SeededRuns& runs,
                                          const std::atomic<bool>& stop,
                                          const std::function<void(const HuntProgress&)>& progress,
                                          std::chrono::milliseconds interval,
                                          const NewPeer& new_peer) const {
  HuntPlan plan = asked;
  plan.portfolio = runs.is_portfolio();
  const auto new_worker = [&runs] { return runs.NewWorker(); };
  if (!in_process()) {
    return HuntInProcesses(plan, *children_, new_worker, stop, progress, interval, new_peer);
  }
  const auto peer = new_peer ? new_peer() : nullptr;
  return stampede::Hunt(plan, new_worker, stop, progress, interval, peer.get());
}

std::optional<RunDifference> Executor::Locate(const Nondeterminism& found, const SeededRuns& runs,
                                              const NewPeer& new_peer,
                                              const std::function<bool()>& stop) const {
  if (!in_process()) return LocateInChild(found, runs, *children_, new_peer, stop);
  const auto peer = new_peer ? new_peer() : nullptr;
  return stampede::Locate(found.run_seed, found.where, runs, peer.get());
}

absl::StatusOr<FindingReport> Executor::Report(const Finding& finding, const AnyProtocol& protocol,
                                               const SeededRuns& runs,
                                               const FindingReportOptions& options,
                                               CallOptions call) const {
  if (in_process()) return ReportFinding(finding, protocol, runs, options);
  call.limits = *children_;
  return ReportFindingInChild(finding, protocol, runs, options, call);
}

}  // namespace stampede
