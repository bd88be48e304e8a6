#include "stampede/replay/run_recorder.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "stampede/replay/internal/scenario_run.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

// Makes a recorded scenario ask for the bounds on leaders where its outcome depends on them. They
// also decide when a run has settled.
void KeepBoundsOnLeaders(const std::vector<std::string>& bounds, scenario::Scenario& scenario) {
  const auto is_bound = [&](const std::string& name) {
    return std::ranges::count(bounds, name) > 0;
  };
  const auto is_off = [&](const std::string& name) {
    return std::ranges::count(scenario.disable, name) > 0;
  };
  const bool settles = !scenario.steps.empty() &&
                       std::holds_alternative<scenario::Settle>(scenario.steps.back().action);
  scenario.bounds_on_leaders =
      !std::ranges::all_of(bounds, is_off) && (settles || is_bound(scenario.expect.violation));
  if (!scenario.bounds_on_leaders) std::erase_if(scenario.disable, is_bound);
}

}  // namespace

RunRecorder::RunRecorder(const ProtocolDriver& protocol, const RunSpec& spec,
                         const RunOutputs& outputs, const TraceOrigin& origin, Also also)
    : outputs_(outputs), also_(std::move(also)) {
  if (outputs.trace != nullptr) {
    trace_.emplace(*outputs.trace, protocol.vocabulary(), outputs.states, outputs.whole_values);
    TraceOrigin of_protocol = origin;
    of_protocol.behaviour = protocol.behaviour();
    trace_->Begin(spec, of_protocol);
  }
  if (outputs.scenario != nullptr) {
    scenario_.emplace(spec, protocol.name(), protocol.usual_config(), protocol.network(),
                      HasObjectStore(protocol.vocabulary().roles));
    bounds_on_leaders_ = BoundsOnLeadersOf(protocol);
  }
  if (outputs.observer != nullptr) outputs.observer->OnBegin(protocol, spec);
  if (!outputs.story && !outputs.between_steps) return;
  const auto named = [layout = spec.layout(protocol.vocabulary()),
                      show = outputs.story ? outputs.story : outputs.between_steps](
                         const std::string& line) { show(layout.WithNames(line)); };
  story_.emplace(protocol.vocabulary(), spec.settings.window, named, bool{outputs.story},
                 outputs.tags_lines);
}

void RunRecorder::Attach(CheckedRun* run) {
  run_ = run;
  if (outputs_.observer != nullptr) outputs_.observer->OnRun(*run);
}

void RunRecorder::End(const RunOutcome& outcome) {
  End(outcome, outcome, "");
}

void RunRecorder::End(const ScenarioResult& result, const scenario::Scenario& scenario,
                      const Vocabulary& vocabulary) {
  std::string text;
  if (trace_) {
    // Messages name lines of the file. But the run may be a variant of it, with other salts.
    const auto& file = scenario.text.value;
    const auto as_read = ParseScenario(file == nullptr ? "" : *file, vocabulary);
    text = as_read.ok() && *as_read == scenario ? *file : WriteScenario(scenario, vocabulary, "");
  }
  End(result.run, result.outcome(), text);
}

void RunRecorder::End(const RunOutcome& run, const RunOutcome& shown, const std::string& scenario) {
  if (trace_) trace_->End(shown, scenario);
  if (scenario_) {
    *outputs_.scenario = scenario_->Finish(run);
    KeepBoundsOnLeaders(bounds_on_leaders_, *outputs_.scenario);
  }
  if (outputs_.observer != nullptr) outputs_.observer->OnEnd(shown);
}

void RunRecorder::OnStep(const StepView& step) {
  HandOn(&RunObserver::OnStep, step);
  if (outputs_.on_step) outputs_.on_step(step, *run_);
  const bool goes_on = !also_ || also_(step);
  if ((!goes_on || step.step >= outputs_.until_step) && run_ != nullptr) run_->Interrupt();
}

}  // namespace stampede
