// Decides where runs are made: in child processes, so that a protocol cannot end this program, or
// in this process, as a debugger needs. Its callers need not know which.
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
#include "stampede/replay/process/result_text.h"

namespace stampede {

class Runner {
 public:
  // Uses children with these limits, or this process if `children` is nullopt.
  explicit Runner(const std::optional<ChildLimits>& children = std::nullopt)
      : children_(children) {}
  // Follows `in_process`, but never forks a process with other threads: the child would lack them.
  static Runner For(const ChildLimits& limits, bool in_process) {
    return in_process || RunsOtherThreads() ? Runner() : Runner(limits);
  }

  bool in_process() const { return !children_.has_value(); }
  const std::optional<ChildLimits>& children() const { return children_; }

  // For a `call` that makes few runs: see CallSurviving(). The runner's limits replace
  // `options.limits`, here and below.
  absl::StatusOr<CallResult> Call(const std::function<std::string()>& call,
                                  CallOptions options = {}) const;

  // For `work` that tries many variants of a run, as shrinking does. It gets one child for all of
  // them. If a variant ends that child, `work` starts again with a runner that gives each variant
  // its own. It does so at once if `options` say that the run itself ends its process.
  // Returns a CancelledError after `options.stop`, and a DataLossError if the child dies anyway.
  template <class T>
  absl::StatusOr<T> Supervise(const std::function<absl::StatusOr<T>(const Runner& variants)>& work,
                              CallOptions options) const {  // NOLINT(*-value-param)
    if (in_process()) return work(*this);
    const auto text =
        SuperviseChild([&](const Runner& variants) { return internal::ResultText(work(variants)); },
                       std::move(options));
    if (!text.ok()) return text.status();
    return internal::ReadResult<T>(*text);
  }

  // The steps at which the runs of `call` end their process. If in_process(), returns no steps and
  // does not call `call`.
  absl::StatusOr<std::vector<FatalStep>> FatalStepsOf(const std::function<void()>& call,
                                                      CallOptions options) const;

  // Calls `make_run`, which makes one run, in this process. Unless in_process(), a child makes the
  // run first, and a step that crashes it is skipped here: see FatalStep. If the child dies in any
  // other way, this returns its death in place of the call.
  std::optional<Death> CallHere(const std::function<void()>& make_run) const;

  // Calls `call`, which makes one run of `scenario`. If runs share a start, which is slow to make,
  // that happens in a fork, and this process keeps the start for the next run.
  std::string KeepingStart(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                           const std::function<std::string()>& call) const;

  // The result of MakeRun(), which makes one run with a new worker.
  struct OneRun {
    RunOutcome outcome;
    RunTotals totals;
    STAMPEDE_FIELDS(OneRun, outcome, totals)
  };
  absl::StatusOr<OneRun> MakeRun(const SeededRuns& runs, std::uint64_t run_seed) const;

  // Like ProtocolDriver::RunScenario(). If a step ends a child, the run has the matching violation
  // (IsFatal), and its outputs end at that step.
  absl::StatusOr<ScenarioResult> RunScenario(const ProtocolDriver& protocol,
                                             const scenario::Scenario& scenario,
                                             const RunOutputs& outputs) const;

 private:
  absl::StatusOr<std::string> SuperviseChild(const std::function<std::string(const Runner&)>& work,
                                             CallOptions options) const;

  std::optional<ChildLimits> children_;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_PROCESS_RUNNER_H_
