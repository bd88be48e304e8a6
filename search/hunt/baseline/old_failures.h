// The experiments that show a failure to be old. In each, the baseline must fail *alike*: in the
// same step and node, or in the same row (RowOf). Without a kind, it also needs the same summary.
// An experiment that cannot be made shows nothing.
#ifndef STAMPEDE_HUNT_BASELINE_OLD_FAILURES_H_
#define STAMPEDE_HUNT_BASELINE_OLD_FAILURES_H_

#include <array>
#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/baseline/build_pair.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/process/shared_memory.h"

namespace stampede::internal {

// Threads may share this object. Each fork that uses it starts a baseline process of its own.
class OldFailures {
 public:
  // `runner` makes the runs of this build.
  OldFailures(BuildSetup setup, const Runner& runner) : setup_(std::move(setup)), runner_(runner) {}

  // If a run was asked for, an error is also kept for error().
  absl::StatusOr<BuildAnswer> Ask(BuildRequest request);

  // The baseline's outcomes of these seeds, from `jobs` processes.
  absl::StatusOr<std::vector<RunOutcome>> RunSeeds(const ProtocolDriver& protocol,
                                                   std::span<const std::uint64_t> seeds,
                                                   unsigned jobs);
  // Tries the run's seed.
  bool FailsSeed(const SeededRuns& runs, const RunOutcome& outcome);

  struct Examination {
    std::optional<Violation> on_baseline = {};  // set if the failure is old
    std::uint64_t events = 0;                   // about what it has cost to show that
  };
  // Tries the scenario as it is, and then reduced, with the search of a saved test.
  Examination Examine(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                      const Violation& violation);
  // The same for the scenario of a run.
  Examination Examine(const SeededRuns& runs, const RunOutcome& outcome);
  // Tries only the scenario as it is. This excuses nothing, so any failure in the same row counts.
  bool FailsAlike(const ProtocolDriver& protocol, const std::string& scenario,
                  const Violation& violation);

  // The first error of the baseline, in this process or in a fork.
  absl::Status error() const;
  // Whether a failure was old only after reducing, in this process or in a fork.
  bool has_reduced() const { return *has_reduced_; }
  bool is_stopped() const { return setup_.baseline.stop(); }
  const BuildSetup& setup() const { return setup_; }
  const Runner& runner() const { return runner_; }

 private:
  struct FirstError {
    std::atomic<bool> is_taken{false};
    std::array<char, 2'000> text{};
  };

  // Gives each request to a process of its own.
  absl::StatusOr<std::vector<BuildAnswer>> AskAll(std::vector<BuildRequest> requests);

  const BuildSetup setup_;
  const Runner runner_;
  SharedMemory<FirstError> error_;
  SharedMemory<std::atomic<bool>> has_reduced_;
  std::mutex mutex_;  // guards `processes_`
  std::vector<std::unique_ptr<BuildProcess>> processes_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_BASELINE_OLD_FAILURES_H_
