// Removes and simplifies the steps of a failing scenario.
#ifndef STAMPEDE_REPLAY_SHRINK_REDUCE_STEP_REDUCER_H_
#define STAMPEDE_REPLAY_SHRINK_REDUCE_STEP_REDUCER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"

namespace stampede {

struct Shrunk {
  scenario::Scenario scenario;
  bool finished = false;  // no single change makes it smaller
};

namespace internal {

// Runs a candidate. The result has a violation only if the candidate is acceptable.
using CandidateJudge = std::function<ScenarioResult(const scenario::Scenario&)>;

struct ReduceOptions {
  // Polled before every run. If it returns true, the result is the best scenario so far.
  std::function<bool()> stop = [] { return false; };
  // For runs that take seconds: many operations go at once, no salts are searched, the
  // protocol's options stay, and no gap of this length is closed.
  std::optional<Duration> coarse;
};

// Removes steps (delta debugging: Zeller and Hildebrandt, "Simplifying and Isolating
// Failure-Inducing Input", 2002), then weakens steps, removes nodes, rounds times and resets
// settings, until no single change helps. Deterministic except for `stop`. If the judge refuses
// `scenario` itself, that is returned, and is not `finished`.
Shrunk ReduceSteps(const scenario::Scenario& scenario, const CandidateJudge& judge,
                   const ReduceOptions& options);

// Removes single actions and lies while the scenario `fails`. Returns false if `stop` came before
// it had tried each one that is left. The wait at the end stays.
bool RemoveSingleActions(scenario::Scenario& scenario,
                         const std::function<bool(const scenario::Scenario&)>& fails,
                         const std::function<bool()>& stop);
}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SHRINK_REDUCE_STEP_REDUCER_H_
