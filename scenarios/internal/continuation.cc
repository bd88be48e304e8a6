#include "stampede/scenarios/internal/continuation.h"

#include <algorithm>
#include <variant>
#include <vector>

#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

scenario::Scenario BeforeHealing(scenario::Scenario scenario) {
  // Steps with triggers stay wherever they stand. A trigger may name a step, so a step that goes
  // leaves one that does nothing.
  const bool is_cut =
      std::ranges::any_of(scenario.steps, HealsPermanently) || scenario.expect.progress;
  bool has_healed = false;
  bool waits = false;
  Time last;
  for (scenario::Step& step : scenario.steps) {
    const bool in_order = std::holds_alternative<scenario::InOrder>(step.trigger);
    has_healed |= in_order && HealsPermanently(step);
    if (HealsPermanently(step) || (in_order && has_healed)) {
      step.action = scenario::Resume{};
      step.with_roles.clear();
    } else if (const auto* at = std::get_if<scenario::AtTime>(&step.trigger)) {
      last = std::max(last, at->at);
    }
    waits |= std::holds_alternative<scenario::Run>(step.action) ||
             std::holds_alternative<scenario::Until>(step.action);
  }
  // Healing may be what brings an answer.
  for (scenario::Step& step : scenario.steps) {
    if (auto* invoke = std::get_if<scenario::Invoke>(&step.action); invoke != nullptr && is_cut)
      invoke->answers.reset();
  }
  // Such a scenario relies on its last step, `settle`, to let its times come.
  if (!waits)
    scenario.steps.push_back(
        {"", "", scenario::InOrder{}, scenario::Run{last + Microseconds(1) - Time()}});
  scenario.expect = {};
  scenario.exam.reset();
  scenario.stops_midway = true;
  scenario.finding.reset();
  scenario.passes_without_defect = false;
  return scenario;
}

void ContinuedAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  seed_ = seed;
  leaves_entropy_ = false;
}

void ContinuedAdversary::TakeOver(CheckedRun& run) {
  const NamedDraws draw(SubKey(seed_, "after the scenario"));
  run.Do(MakeAutomatic{});
  const std::int64_t timeout = shape().timeout.microseconds() / shape().window.microseconds();
  kept_windows_ = keeps_faults_
                      ? static_cast<std::uint64_t>(draw.Logarithmic("kept", 1, 8 * timeout + 8) - 1)
                      : 0;
  first_ = run.world().window_start();
  StartInner(seed_, shape());
  FaultState faults;
  faults.Reset(run.slots());
  OnWindow(*first_, faults);
  run.Do(ChangeFaults{std::move(faults)});
  for (const NodeId replica : ReplicaSet::First(shape().replicas)) {
    if (run.IsUp(replica)) OnReplicaChange(replica, {}, run.summaries()[replica.index()]);
  }
  FollowStrategy();
}

void ContinuedAdversary::FollowStrategy() {
  directs_from_ = inner().directs_from();
  watches_steps_ = inner().watches_steps();
}

WindowStart ContinuedAdversary::Shifted(WindowStart start) const {
  if (!first_.has_value()) return start;
  return {start.window - first_->window, start.step - first_->step, start.node_steps};
}
ReleasePoint ContinuedAdversary::Shifted(ReleasePoint point) const {
  if (first_.has_value()) point.window -= first_->window;
  return point;
}

MessageFault ContinuedAdversary::OnSend(const MessageName& message) {
  return first_.has_value() ? WrappingAdversary::OnSend(message) : of_scenario_.OnSend(message);
}

void ContinuedAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  WrappingAdversary::OnWindow(Shifted(start), faults);
  if (first_.has_value() && Shifted(start).window == kept_windows_) of_scenario_.EndAllButLasting();
  of_scenario_.OnWindow(start, faults);
}

bool ContinuedAdversary::NextCrash(const WindowStart& start, CrashPoint& crash) {
  return WrappingAdversary::NextCrash(Shifted(start), crash);
}

bool ContinuedAdversary::CrashAtRoleChange(const ReleasePoint& point, std::uint64_t node_step,
                                           CrashPoint& crash) {
  return WrappingAdversary::CrashAtRoleChange(Shifted(point), node_step, crash);
}

bool ContinuedAdversary::Releases(const MessageName& message, const ReleasePoint& point) {
  return first_.has_value() ? WrappingAdversary::Releases(message, Shifted(point))
                            : of_scenario_.Releases(message, point);
}

void ContinuedAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  WrappingAdversary::OnHeal(healing, faults);
  of_scenario_.OnHeal(healing, faults);
}

std::uint64_t ContinuedAdversary::Entropy(std::uint64_t input, std::uint64_t drawn) {
  return first_.has_value() ? WrappingAdversary::Entropy(input, drawn)
                            : of_scenario_.Entropy(input, drawn);
}

void ContinuedAdversary::Direct(CheckedRun& run) {
  inner().Direct(run);
  FollowStrategy();
}

std::optional<SeededAdversary::Horizon> ContinuedAdversary::HorizonOf(const AnyWorld& world) const {
  std::optional<Horizon> horizon = first_.has_value() ? inner().HorizonOf(world) : std::nullopt;
  if (horizon.has_value())
    horizon->steps = std::min(horizon->steps, shape().fault_events / world.slots().nodes());
  return horizon;
}

DriverAct ContinuingDriver::Next(CheckedRun& run) {
  auto& adversary = static_cast<ContinuedAdversary&>(run.adversary().get());
  if (plays_) {
    const DriverAct act = scenario_.Next(run);
    if (act != DriverAct::kDone) return act;
    plays_ = false;
    adversary.TakeOver(run);
    return DriverAct::kActed;
  }
  return !run.healed() && adversary.IsOver(run) && run.Do(HealAll{}) ? DriverAct::kActed
                                                                     : DriverAct::kPassed;
}

}  // namespace stampede::internal
