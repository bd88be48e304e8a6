// Makes hunts, scenario files and reports, in child processes or in this process.
#ifndef STAMPEDE_HUNT_EXECUTOR_H_
#define STAMPEDE_HUNT_EXECUTOR_H_

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/findings/scenario_files.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/replay/process/runner.h"

namespace stampede {

class Executor : public RunExecutor {
 public:
  using RunExecutor::RunExecutor;
  // Follows `in_process`, but never forks a process with other threads: the child would lack them.
  static Executor For(const ChildLimits& limits, bool in_process) {
    return Executor(limits, in_process || RunsOtherThreads());
  }

  // Like RunExecutor::CallTrying(), for a `call` that needs a whole Executor.
  absl::StatusOr<CallResult> CallTrying(
      const std::function<std::string(const Executor& variants)>& call, CallOptions options,
      bool is_fatal) const {
    return RunExecutor::CallTrying(
        [&](const RunExecutor& variants) { return call(Executor(variants.children())); },
        std::move(options), is_fatal);
  }

  // The results are in the order of `files`. `options.timeout` applies only to children.
  std::vector<ScenarioFileResult> RunScenarioFiles(const std::vector<std::string>& files,
                                                   const ProtocolRegistry& protocols,
                                                   ScenarioRunOptions options) const;

  // See stampede::Hunt() and HuntInProcesses().
  using NewPeer = std::function<std::unique_ptr<DeterminismPeer>()>;
  absl::StatusOr<HuntResult> Hunt(const HuntPlan& asked, const SeededRuns& runs,
                                  const std::atomic<bool>& stop,
                                  const std::function<void(const HuntProgress&)>& progress,
                                  std::chrono::milliseconds interval,
                                  const NewPeer& new_peer = {}) const;
  // See stampede::Locate().
  std::optional<RunDifference> Locate(
      const Nondeterminism& found, const SeededRuns& runs, const NewPeer& new_peer,
      const std::function<bool()>& stop = [] { return false; }) const;
  // See ReportFinding() and, for `call`, ReportFindingInChild().
  absl::StatusOr<FindingReport> Report(const Finding& finding, const ProtocolDriver& protocol,
                                       const SeededRuns& runs, const FindingReportOptions& options,
                                       CallOptions call) const;
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_EXECUTOR_H_
