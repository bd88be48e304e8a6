// Shrinking: from a failing scenario to the shortest scenario of the same failure.
#ifndef STAMPEDE_REPLAY_SHRINK_REDUCE_STEP_REDUCER_H_
#define STAMPEDE_REPLAY_SHRINK_REDUCE_STEP_REDUCER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "stampede/core/contract/violation.h"
#include "stampede/replay/same_finding.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"

namespace stampede {

struct ShrinkProgress {
  std::uint64_t runs = 0;
  std::size_t steps = 0;  // of the best scenario so far
};

struct ShrinkOptions {
  // Polled before every run. If it returns true, Shrink() returns the best scenario so far.
  std::function<bool()> stop = [] { return false; };
  std::function<void(const ShrinkProgress&)> progress = [](const ShrinkProgress&) {};
  // For runs that take seconds: many operations go at once, no salts are searched, the
  // protocol's options stay, and no gap of this length is closed.
  std::optional<Duration> coarse;
};

struct Shrunk {
  scenario::Scenario scenario;
  std::uint64_t runs = 0;  // runs needed for shrinking
  bool finished = false;   // no single change makes it smaller
};

// Shrinks `scenario` while `run_scenario` still yields a violation with the same signature. Removes
// steps (delta debugging: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing
// Input", 2002), then weakens steps, removes nodes, rounds times and resets settings, until no
// single change helps. Deterministic except for `stop`.
//
// A scenario that violates no invariant is returned unchanged, with `finished` false.
// `run_scenario` must be deterministic. It refuses a candidate by returning no violation.
Shrunk Shrink(const scenario::Scenario& scenario,
              const std::function<ScenarioResult(const scenario::Scenario&)>& run_scenario,
              const ShrinkOptions& options);

namespace internal {
// Removes single actions and lies while the scenario `fails`. Returns false if `stop` came before
// it had tried each one that is left. The wait at the end stays.
bool RemoveSingleActions(scenario::Scenario& scenario,
                         const std::function<bool(const scenario::Scenario&)>& fails,
                         const std::function<bool()>& stop);
}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SHRINK_REDUCE_STEP_REDUCER_H_
