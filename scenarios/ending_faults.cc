// The steps that end faults, and the wait for faults that end by themselves.
#include <algorithm>
#include <optional>
#include <utility>

#include "stampede/scenarios/scenario_driver.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

bool ScenarioDriver::IsActive(std::size_t rule, CheckedRun& run) const {
  const std::optional<Time>& until = rules_.at(rule).until;
  return !AdversaryOf(run).IsOver(rule) && (!until.has_value() || run.now() < *until);
}

bool ScenarioDriver::EndRules(absl::FunctionRef<bool(const Rule&)> matches, CheckedRun& run) {
  bool has_ended = false;
  for (const auto& [number, rule] : rules_) {
    if (!matches(rule) || !IsActive(number, run)) continue;
    AdversaryOf(run).EndRule(number);
    has_ended = true;
  }
  return has_ended;
}

bool ScenarioDriver::Perform(const scenario::Resume& action, std::size_t index, CheckedRun& run) {
  for (std::size_t i = 0; i < action.nodes.size() && !run.healed(); ++i) {
    if (AdversaryOf(run).Resume(action.nodes[i])) effects_.Touch({index, i});
  }
  ApplyFaults(nullptr, run);
  return true;
}

bool ScenarioDriver::Perform(const scenario::Heal& action, std::size_t index, CheckedRun& run) {
  if (action.links.empty()) {
    if (!run.healed() && HealEverything(action.is_permanent, run)) effects_.Touch({index});
    return true;
  }
  for (std::size_t i = 0; i < action.links.size() && !run.healed(); ++i) {
    if (AdversaryOf(run).Mend(action.links[i])) effects_.Touch({index, i});
  }
  ApplyFaults(nullptr, run);
  return true;
}

bool ScenarioDriver::HealEverything(bool is_permanent, CheckedRun& run) {
  ScenarioAdversary& adversary = AdversaryOf(run);
  const bool is_first = !std::exchange(has_healed_all_, true);
  bool has_ended = run.world().network().held() > 0 || HoldsTimersOrSyncs() ||
                   (is_first && (scenario_->manual_delivery || scenario_->random.has_value()));
  has_ended |= adversary.EndAllButLasting();
  has_ended |= EndRules([](const Rule& rule) { return !rule.applies_from_start; }, run);
  if (is_permanent) {
    has_healed_permanently_ = true;
    run.Do(HealAll{});
    return has_ended || scenario_->workload.has_value();  // its clients stop
  }
  // The World heals only once, when the liveness checks begin. That is left to `settle`.
  adversary.StopBackgroundFaults();
  ApplyFaults(nullptr, run);
  for (const MessageName& name : InFlight({}, /*held_only=*/true, run))
    run.Do(ReleaseMessage{name});
  if (HoldsTimersOrSyncs()) MakeTimersAndSyncsAutomatic(run);
  return has_ended;
}

bool ScenarioDriver::HoldsTimersOrSyncs() const {
  return !held_syncs_.empty() ||
         (!is_automatic_ && (scenario_->manual_timers || scenario_->served));
}

void ScenarioDriver::MakeTimersAndSyncsAutomatic(CheckedRun& run) {
  held_syncs_.clear();
  is_automatic_ = true;
  run.Do(MakeAutomatic{});
}

bool ScenarioDriver::Perform(const scenario::Automatic&, std::size_t index, CheckedRun& run) {
  if (run.healed()) return true;
  if (HoldsTimersOrSyncs()) effects_.Touch({index});
  MakeTimersAndSyncsAutomatic(run);
  return true;
}

bool ScenarioDriver::Perform(const scenario::EndRule& action, std::size_t index, CheckedRun& run) {
  // The shrinker may have removed that step, and must not keep a file that cannot be read.
  if (std::ranges::count(scenario_->steps, action.name, &scenario::Step::name) == 0) {
    why_ = "no step is named '" + action.name + "'";
    return false;
  }
  if (run.healed()) return true;
  const auto is_named = [&](const auto& one) {
    return scenario_->steps[one.item.step].name == action.name;
  };
  if (EndRules(is_named, run)) effects_.Touch({index});
  if (AdversaryOf(run).EndFaults(is_named)) {
    effects_.Touch({index});
    ApplyFaults(nullptr, run);
  }
  return true;
}

// Steps can trigger each other in a cycle. Only the first time counts, so that the wait ends.
void ScenarioDriver::AwaitEndOf(std::size_t index, std::optional<Duration> span,
                                const CheckedRun& run) {
  if (span.has_value()) span_ends_.try_emplace(index, run.now() + *span);
}

bool ScenarioDriver::IsInForce(std::size_t index, CheckedRun& run) const {
  if (const auto* crash = std::get_if<scenario::Crash>(&ActionOf(index)))
    return !run.IsUp(crash->node);
  const auto is_its_fault = [&](const auto& fault) { return fault.item.step == index; };
  const auto is_its_rule = [&](const auto& rule) {
    return rule.second.item.step == index && IsActive(rule.first, run);
  };
  return !run.healed() && (std::ranges::any_of(AdversaryOf(run).faults(), is_its_fault) ||
                           std::ranges::any_of(rules_, is_its_rule));
}

bool ScenarioDriver::WaitsForTimeline(CheckedRun& run) {
  if (scenario_->ends_exactly) return false;
  // The events of that very time belong to the step: a client sends its operation, or a node boots.
  const auto waits_for = [&](Time time) {
    deadline_ = time + Microseconds(1);
    return run.now() < deadline_;
  };
  for (const auto& [when, due] : due_) {
    if (due.step != ScenarioResult::kNoStep && !triggered_.contains(due.step))
      return waits_for(when.first);
  }
  for (const auto& [index, end] : span_ends_) {
    if (waits_for(end) && IsInForce(index, run)) return true;
  }
  return (latest_triggered_.has_value() && waits_for(*latest_triggered_)) ||
         (arrivals_until_ > Time() && waits_for(arrivals_until_));
}

// Only the first message of a rule counts, since one with "every" may never run out of them.
void ScenarioDriver::NotePostponedMessages(CheckedRun& run) {
  for (const std::size_t rule : AdversaryOf(run).TakeNewlyUsed()) {
    if (const auto found = postponing_.extract(rule))
      arrivals_until_ =
          std::max(arrivals_until_, run.now() + found.mapped() + scenario_->latency_max);
  }
}

// A file that ends with `invoke` would pass before any replica has seen the operation.
bool ScenarioDriver::WaitsForResponses(const CheckedRun& run) {
  if (scenario_->ends_exactly || (scenario_->manual_delivery && !has_healed_all_)) return false;
  deadline_ = responses_until_;
  for (std::uint16_t client = 0; client < scenario_->clients && run.now() < deadline_; ++client) {
    if (run.world().workload().HasWork(client)) return true;
  }
  return false;
}

}  // namespace stampede
