// Shrinks a failing run to the shortest scenario found within limits.
#ifndef STAMPEDE_HUNT_FINDINGS_SHRINK_WITHIN_H_
#define STAMPEDE_HUNT_FINDINGS_SHRINK_WITHIN_H_

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "stampede/hunt/findings/last_events.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/replay/report/internal/timeline.h"
#include "stampede/replay/shrink/guard.h"
#include "stampede/replay/shrink/reduce/step_reducer.h"

namespace stampede {

struct ShrinkReport;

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
  // If set, each run is made in its own child process, for runs that crash or hang. When a hang is
  // shrunk, many candidates hang too, so a step gets 1/20 of the timeout, but at least 100 ms.
  std::optional<ChildLimits> children = {};
  // The choices that led to the run; for a file, ChoicesOfFile(). Shrinking keeps what they fix.
  RunChoices choices = {};
  std::optional<Strategy> found_by = {};  // it is likely to find the failure again
  // Optional. Whether a baseline fails alike in this variant, which then shows an old bug.
  std::function<bool(const scenario::Scenario&, const Violation&)> is_old = {};
  const internal::ShrinkPlan* plan = nullptr;  // null: that of the protocol's adapter
  // Optional. Gets the report that an interrupt should leave: first for the given scenario, then
  // for each shorter one that has failed alike. It has no `test` and no timeline, which take
  // further runs. With `children` it may be called in a child process; see internal::Handover.
  std::function<void(const ShrinkReport&)> on_improvement = {};
};

struct ShrinkReport {
  Shrunk shrunk;
  std::size_t actions_before = 0;  // see CountActions
  std::chrono::duration<double> seconds{};
  bool cut_short = false;  // by `time` or `stop`, so the result may not be reproducible
  std::string signature;   // SignatureOf() the violation
  // The violation and the last events of the shrunk scenario's run. Both are empty if that run
  // ended otherwise when it was made again.
  Violation violation;
  LastEvents last_events;           // only if the run ends its process
  std::vector<std::string> causes;  // the lines of `timeline`
  std::uint64_t steps = 0;
  std::map<std::string, std::string> logs;  // see report::ToldRun
  bool is_small_plan = false;               // it is a new run, with some of the faults
  std::optional<scenario::Scenario> test;   // the shrunk scenario as a regression test
  RunOutcome before;                        // of the scenario as it was given
  report::Timeline timeline;
  bool interrupted = false;  // by `stop`; implies `cut_short`
};

// Runs the passes of the protocol's adapter (shrinker.h). At a limit, returns the best result so
// far. Fails if the scenario does not fit the protocol or violates no invariant.
absl::StatusOr<ShrinkReport> ShrinkWithin(const ShrinkLimits& limits,
                                          const ProtocolDriver& protocol,
                                          const scenario::Scenario& scenario);

// The shrunk scenario as the text of a file. A missing `title` is filled in from the violation, and
// a missing `why` from `source`, the origin of the run.
std::string ShrunkFile(const ShrinkReport& report, const ProtocolDriver& protocol,
                       const std::string& source);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FINDINGS_SHRINK_WITHIN_H_
