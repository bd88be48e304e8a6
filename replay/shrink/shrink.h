// Shrinks a failing scenario. README.md in replay/ explains how.
#ifndef STAMPEDE_REPLAY_SHRINK_SHRINK_H_
#define STAMPEDE_REPLAY_SHRINK_SHRINK_H_

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/shrink/guard.h"
#include "stampede/replay/shrink/reduce/step_reducer.h"

namespace stampede {

struct ShrinkReport;

struct ShrinkProgress {
  std::uint64_t runs = 0;
  std::size_t steps = 0;  // of the best scenario so far
};

// With neither `time` nor `runs`, the limit is a number of events, which does not depend on the
// machine's load. It also applies without `time` to a run that ends its process or never ends.
struct ShrinkLimits {
  // Real time.
  std::optional<std::chrono::milliseconds> time = {};
  // The maximum number of candidate runs. Unlike `time`, it does not depend on the machine's load.
  std::uint64_t runs = ~std::uint64_t{0};
  // Optional; another thread may set it to end shrinking. In a child, ChildStop() does so too.
  const std::atomic<bool>* stop = nullptr;
  // Unless empty, called before every run with the number of the scenario's steps at the start.
  std::function<void(std::size_t steps_before, const ShrinkProgress&)> progress = {};
  // The choices that led to the run; for a file, ChoicesOfFile(). Shrinking keeps what they fix.
  RunChoices choices = {};
  std::optional<Strategy> found_by = {};  // it is likely to find the failure again
  // Optional. Whether a baseline fails alike in this variant, which then shows an old bug.
  std::function<bool(const scenario::Scenario&, const Violation&)> is_old = {};
  // Only takes away from this run, briefly. A search for other runs may find another bug.
  bool only_reduces = false;
  // Optional. Gets the report that an interrupt should leave: first for the given scenario, then
  // for each shorter one that has failed alike. It may be called in a child process; see
  // internal::Handover.
  std::function<void(const ShrinkReport&)> on_improvement = {};
};

struct ShrinkReport {
  Shrunk shrunk;
  std::optional<scenario::Scenario> test;  // the shrunk scenario as a regression test
  // Of the shrunk run. Empty and 0 if it ended otherwise when it was repeated.
  Violation violation;
  std::uint64_t steps = 0;
  bool is_small_plan = false;  // it is a new run, with some of the faults
  Duration max_jump;           // of a clock, in the runs that shrinking allowed

  RunOutcome before;               // of the scenario as it was given
  std::size_t actions_before = 0;  // see CountActions
  std::uint64_t runs = 0;          // that shrinking has made
  std::uint64_t events = 0;        // of those runs
  std::chrono::duration<double> seconds{};
  bool cut_short = false;    // by `time` or `stop`, so the result may not be reproducible
  bool interrupted = false;  // by `stop`; implies `cut_short`
};

namespace internal {

// Returns the best scenario found within the limits, without a `test`. Fails if the scenario does
// not fit the protocol or violates no invariant.
absl::StatusOr<ShrinkReport> Shrink(const ShrinkLimits& limits, const ProtocolDriver& protocol,
                                    const scenario::Scenario& scenario, const Runner& runner);

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SHRINK_SHRINK_H_
