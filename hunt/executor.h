// Chooses where runs are made: in child processes, so that a protocol cannot end this program, or
// in this process, as a debugger needs.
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
#include "stampede/hunt/child_process.h"
#include "stampede/hunt/finding_report.h"
#include "stampede/hunt/hunt.h"
#include "stampede/hunt/scenario_files.h"
#include "stampede/replay/protocol_driver.h"

namespace stampede {

// Makes runs, scenarios, hunts and reports. The Executor alone decides whether that happens in a
// child process; its callers need not know.
class Executor {
 public:
  // Uses children with these limits, or this process if `children` is nullopt.
  explicit Executor(const std::optional<ChildLimits>& children = std::nullopt)
      : children_(children) {}
  Executor(const ChildLimits& limits, bool in_process) {
    if (!in_process) children_ = limits;
  }
  // Follows `in_process`, but never forks a process with other threads: the child would lack them.
  static Executor For(const ChildLimits& limits, bool in_process) {
    return Executor(limits, in_process || RunsOtherThreads());
  }

  bool in_process() const { return !children_.has_value(); }
  const std::optional<ChildLimits>& children() const { return children_; }

  // Calls `call` like CallSurviving(). The Executor's limits replace `options.limits`.
  absl::StatusOr<CallResult> Call(const std::function<std::string()>& call,
                                  CallOptions options = {}) const;
  // For a `call` that tries variants of a run, as shrinking does. If a variant ends the process,
  // `call` is repeated with an Executor that makes each variant in its own child. If the run itself
  // `is_fatal`, `call` gets that Executor from the start.
  absl::StatusOr<CallResult> CallTrying(
      const std::function<std::string(const Executor& variants)>& call, CallOptions options,
      bool is_fatal) const;
  // The steps at which the runs of `call` end their process. If in_process(), returns no steps and
  // does not call `call`.
  absl::StatusOr<std::vector<FatalStep>> FatalStepsOf(const std::function<void()>& call,
                                                      CallOptions options) const;

  // The result of MakeRun(), which makes one run with a new worker.
  struct OneRun {
    RunOutcome outcome;
    RunTotals totals;
    STAMPEDE_FIELDS(OneRun, outcome, totals)
  };
  absl::StatusOr<OneRun> MakeRun(const SeededRuns& runs, std::uint64_t run_seed) const;

  // See AnyProtocol::RunScenario().
  absl::StatusOr<ScenarioResult> RunScenario(const AnyProtocol& protocol,
                                             const scenario::Scenario& scenario,
                                             const RunOutputs& outputs) const;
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
  absl::StatusOr<FindingReport> Report(const Finding& finding, const AnyProtocol& protocol,
                                       const SeededRuns& runs, const FindingReportOptions& options,
                                       CallOptions call) const;

 private:
  std::optional<ChildLimits> children_;
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_EXECUTOR_H_
