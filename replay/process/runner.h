// Chooses where runs are made: in child processes, so that a protocol cannot end this program, or
// in this process, as a debugger needs.
#ifndef STAMPEDE_REPLAY_PROCESS_RUNNER_H_
#define STAMPEDE_REPLAY_PROCESS_RUNNER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/child_process.h"

namespace stampede {

// Makes single runs and scenarios. Its callers need not know whether that happens in a child.
class RunExecutor {
 public:
  // Uses children with these limits, or this process if `children` is nullopt.
  explicit RunExecutor(const std::optional<ChildLimits>& children = std::nullopt)
      : children_(children) {}
  RunExecutor(const ChildLimits& limits, bool in_process) {
    if (!in_process) children_ = limits;
  }

  bool in_process() const { return !children_.has_value(); }
  const std::optional<ChildLimits>& children() const { return children_; }

  // Calls `call` like CallSurviving(). The executor's limits replace `options.limits`.
  absl::StatusOr<CallResult> Call(const std::function<std::string()>& call,
                                  CallOptions options = {}) const;
  // For a `call` that tries variants of a run, as shrinking does. If a variant ends the process,
  // `call` is repeated with an executor that makes each variant in its own child. If the run itself
  // `is_fatal`, `call` gets that executor from the start.
  absl::StatusOr<CallResult> CallTrying(
      const std::function<std::string(const RunExecutor& variants)>& call, CallOptions options,
      bool is_fatal) const;
  // The steps at which the runs of `call` end their process. If in_process(), returns no steps and
  // does not call `call`.
  absl::StatusOr<std::vector<FatalStep>> FatalStepsOf(const std::function<void()>& call,
                                                      CallOptions options) const;

  // Calls `make_run`, which makes one run, in this process. Unless in_process(), a child makes the
  // run first, and a step that crashes it is skipped here: see FatalStep. If the child dies in any
  // other way, this returns its death in place of the call.
  std::optional<Death> CallHere(const std::function<void()>& make_run) const;

  // The result of MakeRun(), which makes one run with a new worker.
  struct OneRun {
    RunOutcome outcome;
    RunTotals totals;
    STAMPEDE_FIELDS(OneRun, outcome, totals)
  };
  absl::StatusOr<OneRun> MakeRun(const SeededRuns& runs, std::uint64_t run_seed) const;

  // See ProtocolDriver::RunScenario().
  absl::StatusOr<ScenarioResult> RunScenario(const ProtocolDriver& protocol,
                                             const scenario::Scenario& scenario,
                                             const RunOutputs& outputs) const;

 private:
  std::optional<ChildLimits> children_;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_PROCESS_RUNNER_H_
