#include "stampede/hunt/baseline/old_failures.h"

#include "stampede/hunt/findings/shrinker.h"

namespace stampede::internal {
namespace {

bool IsSameFailure(const RunOutcome& run, const Violation& violation) {
  return FailureInAnyBuild(run.violation) == FailureInAnyBuild(violation);
}

// After two long runs have diverged, they may well fail for different reasons: a change can fix one
// bug and add another.
bool IsSameEnd(const RunOutcome& run, const Violation& violation) {
  return IsSameFailure(run, violation) && run.violation->at == violation.at &&
         run.violation->node == violation.node;
}

BuildRequest RequestToRepeat(const ProtocolDriver& protocol, std::string scenario,
                             const Violation& violation) {
  BuildRequest request = BuildRequest::ToRun(protocol, std::move(scenario));
  request.until_step = 4 * violation.step + 10'000;
  return request;
}

// These only take away from the run. A search for other runs would often find the old bug, whatever
// this run shows. Even reducing sometimes slips to it, which is how a rare new bug can be excused.
constexpr ShrinkPass kReducingSteps[] = {{TakeOutExam, ShrinkPass::kOutcomes, 1},
                                         {ReplaceEndsWithDurations, ShrinkPass::kInspection, 1},
                                         {RemoveLiars, ShrinkPass::kOutcomes, 1},
                                         {ReplaceDropsWithCuts, ShrinkPass::kInspection, 1},
                                         {SketchSchedule, ShrinkPass::kInspection, 0.25},
                                         {FinishBest, ShrinkPass::kOutcomes, 0.5},
                                         {AddMargins, ShrinkPass::kOutcomes, 1}};
constexpr ShrinkPass kReducingProcesses[] = {{ReplaceEndsWithDurations, ShrinkPass::kInspection, 1},
                                             {ReplaceDropsWithCuts, ShrinkPass::kInspection, 1},
                                             {TakeOutExam, ShrinkPass::kOutcomes, 1},
                                             {FinishBest, ShrinkPass::kOutcomes, 0.5}};

// The text of the reduced run as a saved test; "" if there is none.
std::string ReduceToTest(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                         const RunExecutor& variants) {
  ShrinkPlan plan = ShrinkPlanOf(protocol);
  plan.passes = kReducingSteps;
  if (protocol.shrink_plan() != nullptr) plan.passes = kReducingProcesses;
  ShrinkLimits limits;
  limits.children = variants.children();
  limits.choices = ChoicesOfFile(failing);
  limits.plan = &plan;
  const auto reduced = ShrinkWithin(limits, protocol, failing);
  if (!reduced.ok() || !reduced->test.has_value()) return "";
  return WriteScenario(*reduced->test, protocol.vocabulary(), "");
}

}  // namespace

absl::StatusOr<BuildAnswer> OldFailures::Ask(BuildRequest request) {
  const std::lock_guard lock(mutex_);
  absl::StatusOr<BuildAnswer> answer = BuildAnswer();
  if (process_ == nullptr || !process_->is_of_this_process()) {
    auto started = BuildProcess::Start(setup_.baseline);
    if (!started.ok()) answer = started.status();
    process_ = std::move(started).value_or(nullptr);
  }
  request.options = setup_.options;
  const bool asks_for_run = !request.seeds.empty() || !request.scenario.empty();
  if (process_ != nullptr) answer = process_->Ask(std::move(request));
  if (asks_for_run && !answer.ok() && !absl::IsCancelled(answer.status()) &&
      !error_->is_taken.exchange(true))
    std::string(answer.status().message()).copy(error_->text.data(), error_->text.size() - 1);
  return answer;
}

absl::Status OldFailures::error() const {
  return error_->is_taken ? absl::UnavailableError(error_->text.data()) : absl::OkStatus();
}

bool OldFailures::FailsAlike(const ProtocolDriver& protocol, const std::string& scenario,
                             const Violation& violation) {
  const auto answer = Ask(RequestToRepeat(protocol, scenario, violation));
  return answer.ok() && IsSameFailure(answer->result.run, violation);
}

bool OldFailures::IsOld(const SeededRuns& runs, const RunOutcome& outcome) {
  const ProtocolDriver& protocol = runs.protocol();
  const Violation& violation = *outcome.violation;
  const auto answer = Ask({.protocol = std::string(protocol.name()), .seeds = {outcome.seed}});
  if (!answer.ok()) return false;
  if (IsSameEnd(answer->outcomes.at(0), violation)) return true;
  CallOptions call;
  call.known_violation = violation.invariant;
  const auto recorded = executor_.Call(
      [&] {
        scenario::Scenario scenario;
        RunOutputs outputs;
        outputs.scenario = &scenario;
        runs.Record(outcome.seed, outputs);
        return WriteScenario(scenario, protocol.vocabulary(), "");
      },
      call);
  if (!recorded.ok()) return false;
  const auto scenario = ParseScenario(recorded->value, protocol.vocabulary());
  return scenario.ok() && IsOld(protocol, *scenario, violation);
}

bool OldFailures::IsOld(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                        const Violation& violation) {
  const auto whole =
      Ask(RequestToRepeat(protocol, WriteScenario(failing, protocol.vocabulary(), ""), violation));
  if (!whole.ok() || IsSameEnd(whole->result.run, violation)) return whole.ok();
  // Any change of timing moves a long run off its bug. A reduced run depends on little else.
  CallOptions call;
  call.stop = setup_.baseline.stop;
  const auto reduced = executor_.CallTrying(
      [&](const RunExecutor& variants) { return ReduceToTest(protocol, failing, variants); }, call,
      IsFatal(violation.invariant));
  if (!reduced.ok() || reduced->value.empty()) return false;
  BuildRequest request = BuildRequest::ToRun(protocol, reduced->value);
  request.searches_for = FailureInAnyBuild(violation);
  const auto answer = Ask(std::move(request));
  const bool is_old = answer.ok() && IsSameFailure(answer->result.run, violation);
  if (is_old) *has_reduced_ = true;
  return is_old;
}

}  // namespace stampede::internal
