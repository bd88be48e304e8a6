// Decides by experiment whether a failure is old: whether the baseline fails too, with the same
// invariant and kind. If an experiment cannot be made, the failure is new.
#ifndef STAMPEDE_HUNT_BASELINE_OLD_FAILURES_H_
#define STAMPEDE_HUNT_BASELINE_OLD_FAILURES_H_

#include <array>
#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "stampede/hunt/baseline/build_pair.h"
#include "stampede/hunt/process/run_executor.h"
#include "stampede/hunt/process/shared_memory.h"

namespace stampede::internal {

// Threads may share this object. Each fork that uses it starts a baseline process of its own.
class OldFailures {
 public:
  // `executor` makes the runs of this build.
  OldFailures(BuildSetup setup, const RunExecutor& executor)
      : setup_(std::move(setup)), executor_(executor) {}

  // If a run was asked for, an error is also kept for error().
  absl::StatusOr<BuildAnswer> Ask(BuildRequest request);

  // Tries the run's seed, and then its scenario. In a whole run, the baseline must also fail at the
  // same time and node.
  bool IsOld(const SeededRuns& runs, const RunOutcome& outcome);
  // Tries the scenario as it is, and then reduced, with the search of a saved test.
  bool IsOld(const ProtocolDriver& protocol, const scenario::Scenario& failing,
             const Violation& violation);
  // Tries only the scenario as it is.
  bool FailsAlike(const ProtocolDriver& protocol, const std::string& scenario,
                  const Violation& violation);

  // The first error of the baseline, in this process or in a fork.
  absl::Status error() const;
  // Whether a failure was old only after reducing, in this process or in a fork.
  bool has_reduced() const { return *has_reduced_; }
  const BuildSetup& setup() const { return setup_; }

 private:
  struct FirstError {
    std::atomic<bool> is_taken{false};
    std::array<char, 2'000> text{};
  };

  const BuildSetup setup_;
  const RunExecutor executor_;
  SharedMemory<FirstError> error_;
  SharedMemory<std::atomic<bool>> has_reduced_;
  std::mutex mutex_;  // guards `process_`
  std::unique_ptr<BuildProcess> process_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_BASELINE_OLD_FAILURES_H_
