// Repeats runs to check that the protocol is deterministic. Defines the data that is compared and
// the interface of the second process. docs/determinism.md gives the reasons.
#ifndef STAMPEDE_HUNT_RUNS_DETERMINISM_H_
#define STAMPEDE_HUNT_RUNS_DETERMINISM_H_

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/fields.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/run_difference.h"
#include "stampede/sim/run_outcome.h"
#include "stampede/sim/run_totals.h"

namespace stampede {

// The values that a repetition of a run must reproduce.
struct RunDigest {
  std::uint64_t steps = 0;
  std::uint64_t outcome = 0;  // fingerprint of the whole RunOutcome
  std::uint64_t states = 0;   // fingerprint of the nodes' final states
  STAMPEDE_FIELDS(RunDigest, steps, outcome, states)
};

// `worker` has just made the run.
RunDigest DigestOf(const RunOutcome& outcome, const RunWorker& worker);

// Repeats runs in a separate process, where things that a run must not depend on differ. Only one
// thread at a time may use a peer. An error says why the process is unavailable.
class DeterminismPeer {
 public:
  virtual ~DeterminismPeer() = default;

  // Waits at most `limit` for the answer. Returns an AbortedError if the run ends the process.
  virtual absl::StatusOr<RunDigest> Repeat(std::uint64_t run_seed,
                                           std::chrono::milliseconds limit) = 0;

  // Makes the run and keeps its step texts (SeededRuns::StepTexts). Returns their fingerprints.
  virtual absl::StatusOr<std::vector<std::uint64_t>> StepFingerprints(std::uint64_t run_seed) = 0;
  // The text of a step of the last run passed to StepFingerprints(). `step` counts from 1.
  virtual absl::StatusOr<std::string> StepText(std::uint64_t step) = 0;

  // Things that could differ between the processes but do not, such as "the binary's addresses". A
  // dependence on them goes undetected. Valid after the first request.
  virtual std::vector<std::string> unseen() const = 0;
};

// kAlone: the run ended its process, but not in the same way when made alone in a new process.
// kSecondOpinion: the checker of recorded histories came to another verdict on the run's history.
enum class RepeatedIn : std::uint8_t { kSameProcess, kSecondProcess, kAlone, kSecondOpinion };
constexpr auto EnumNames(RepeatedIn) {
  return std::to_array<std::string_view>(
      {"same-process", "second-process", "alone", "second-opinion"});
}

// A run whose repetition had a different result.
struct Nondeterminism {
  std::uint64_t run = 0;  // the run's number in the hunt
  std::uint64_t run_seed = 0;
  RepeatedIn where = RepeatedIn::kSameProcess;
  std::string what = {};  // for kAlone: how the process ended; for kSecondOpinion: both verdicts
  STAMPEDE_FIELDS(Nondeterminism, run, run_seed, where, what)
};

// The repeated runs of a hunt.
struct Repetitions {
  std::uint64_t same_process = 0;  // repeated after another run, if there was one
  std::uint64_t second_process = 0;
  std::chrono::duration<double> time{};  // time spent on repetitions, summed over all jobs
  std::string no_second_process;         // why the second process failed; empty: it did not
  std::vector<std::string> unseen;       // see DeterminismPeer
  std::uint64_t second_opinions = 0;     // histories that the checker of recorded histories decided
};

// Repeats the run in this process and in `peer` (null: only here), and returns the first
// difference, or nullopt if there is none now. Pass a new peer, so that effects that happen once
// per process happen again.
std::optional<RunDifference> Locate(std::uint64_t run_seed, RepeatedIn where,
                                    const SeededRuns& runs, DeterminismPeer* peer);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_RUNS_DETERMINISM_H_
