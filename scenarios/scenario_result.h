// The result of running a scenario, and its comparison with the expectation.
#ifndef STAMPEDE_SCENARIOS_SCENARIO_RESULT_H_
#define STAMPEDE_SCENARIOS_SCENARIO_RESULT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/run_outcome.h"

namespace stampede {

// A step that had no effect. A step with a list has one of these for each such item.
struct IneffectiveStep {
  std::size_t step = 0;
  std::size_t item = 0;
  std::string why;  // the reason, and the likely fix
  STAMPEDE_FIELDS(IneffectiveStep, step, item, why)
};

// The name of the violation that a failed step of a scenario is. Its kind is "answers", "check",
// "never", "until" or, for a step that cannot be executed, "step".
inline constexpr std::string_view kScenarioName = "scenario";

// What happened in the run, independent of the expectation.
struct ScenarioResult {
  static constexpr std::size_t kNoStep = ~std::size_t{0};

  RunOutcome run;
  // Why the scenario could not be finished. Empty if it finished or a violation ended it.
  std::string stuck;
  std::size_t stuck_at = kNoStep;
  // Steps whose trigger never fired, or that found nothing to act on.
  std::vector<std::size_t> idle;
  // Steps that were still pending when the run ended early.
  std::vector<std::size_t> not_reached;
  // By step, as JSON: the actual values of the fields that a Check names, or an Invoke's answer.
  std::map<std::size_t, std::string> checked;
  // Sentences on what a reader may take for checked, though it was not.
  std::vector<std::string> remarks = {};
  std::uint32_t stuck_line = 0;  // of the step `stuck_at`; 0: not known
  // How far the run followed the steps. With manual delivery, the actions before the first that was
  // skipped. Otherwise, the steps that had an effect.
  std::uint64_t applied = 0;
  // Only with RunOutputs::finds_ineffective_steps. Unlike `idle`, it includes faults that began but
  // hit nothing, and leaves out optional steps.
  std::vector<IneffectiveStep> ineffective = {};
  std::string stuck_place = {};  // ShowPlaceOfStep() of `stuck_at`; empty: not known
  // What was still open after the last step, such as "c0 had no response"; empty if nothing was.
  std::string open_at_end = {};
  bool ran_on = false;  // because of that: see ChecksEnding()
  // Like `ineffective`: the lies that a link has carried, and the replicas whose instances have
  // each sent a message that the other has not.
  std::vector<MessageLie> carried_lies = {};
  ReplicaSet equivocators = {};
  // `stuck` as a violation, if `run` has none and was not interrupted.
  std::optional<Violation> failed_step = {};
  STAMPEDE_FIELDS(ScenarioResult, run, stuck, stuck_at, idle, not_reached, checked, remarks,
                  stuck_line, applied, ineffective, stuck_place, open_at_end, ran_on, carried_lies,
                  equivocators, failed_step)

  // `run` with `failed_step` as its violation: what traces, pages and commands show. `run` itself
  // has only what the invariants found, because removing a step changes what later steps expect.
  RunOutcome outcome() const {
    RunOutcome whole = run;
    if (failed_step.has_value()) whole.violation = failed_step;
    return whole;
  }
};

bool Fits(const scenario::Quotation& quotation, const Violation& violation);

// A sentence that says how the result differs from the expectation; empty if they agree.
std::string Disagreement(const scenario::Expectation& expect, const ScenarioResult& result);

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_SCENARIO_RESULT_H_
