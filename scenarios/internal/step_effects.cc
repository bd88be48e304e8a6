#include "stampede/scenarios/internal/step_effects.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <type_traits>
#include <utility>
#include <variant>

#include "stampede/core/values/visit.h"
#include "stampede/scenarios/internal/why_ineffective.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/faults/fault_table.h"

namespace stampede::internal {
namespace {

std::size_t LengthOfList(const scenario::Action& action) {
  if (const auto* on = std::get_if<scenario::OnMessages>(&action)) return on->messages.size();
  if (const auto* inject = std::get_if<scenario::Inject>(&action))
    return SplitFault(inject->fault).size();
  if (const auto* resume = std::get_if<scenario::Resume>(&action)) return resume->nodes.size();
  const auto* heal = std::get_if<scenario::Heal>(&action);
  return heal == nullptr || heal->links.empty() ? 1 : heal->links.size();
}

// Whether the action has an effect whenever it can be performed at all.
bool AlwaysHasEffect(const scenario::Action& action) {
  if (const auto* crash = std::get_if<scenario::Crash>(&action)) return !crash->input.has_value();
  const auto is_one_of = [&]<class... T>(const T&...) {
    return (std::holds_alternative<T>(action) || ...);
  };
  return is_one_of(scenario::Fire(), scenario::Restart(), scenario::Sync(), scenario::Clock(),
                   scenario::Run(), scenario::Check(), scenario::CheckThat(), scenario::Never());
}

}  // namespace

bool CausesHit(const FaultState& faults, const FaultHit& hit) {
  const std::size_t from = faults.slots().SlotOf(hit.node);
  const std::size_t to = faults.slots().SlotOf(hit.receiver);
  const NodeFaults& node = faults.node(from);
  switch (hit.kind) {
    case FaultHit::kCut: return faults.IsCut(from, to);
    case FaultHit::kLossyLink: return faults.LossOf(from, to) != 0;
    case FaultHit::kTransit:
      return node.slow + faults.node(to).slow + faults.SlownessOf(from, to) != Duration();
    case FaultHit::kSlowDisk: return node.disk_slow != Duration();
    case FaultHit::kStall:
      return std::ranges::any_of(faults.stalls(), [&](const NodeStall& stall) {
        return stall.node == hit.node && stall.site == hit.site;
      });
    case FaultHit::kStep: return node.clock_set_back != Duration();
    default:
      return std::ranges::any_of(kFaultTable, [&](const FaultRow& row) {
        return row.field.hit == hit.kind && node.*row.field.flag;
      });
  }
}

std::vector<TimedFault> SplitFault(const TimedFault& fault) {
  if (std::holds_alternative<fault::Partition>(fault)) return {fault};
  std::vector<TimedFault> parts;
  Visit(
      [&](auto part) {
        const auto targets = StruckOf(part);
        for (const auto& target : targets) {
          StruckOf(part).assign(1, target);
          parts.emplace_back(part);
        }
      },
      fault);
  return parts;
}

StepEffects::Listening::Listening(StepEffects& effects, const ScenarioAdversary& adversary) {
  effects.adversary_ = &adversary;
  fault_hit_listener = &effects;
}

void StepEffects::Start(const scenario::Scenario& scenario) {
  for (const scenario::Step& step : scenario.steps)
    steps_.emplace_back().items.resize(LengthOfList(step.action));
}

void StepEffects::OnBegin(std::size_t step, const CheckedRun& run) {
  if (!is_on()) return;
  steps_[step].began = run.now();
  first_timers_.clear();
  if (run.settings().manual_timers) return;
  ForEachTimer(run, [&](NodeId node, std::uint64_t, Time due) {
    Time& first = first_timers_.try_emplace(node, due).first->second;
    first = std::min(first, due);
  });
}

void StepEffects::OnPerformed(std::size_t step, const scenario::Action& action,
                              const CheckedRun& run) {
  if (!is_on()) return;
  for (ItemRecord& item : steps_[step].items) item.active_until = run.now();
  if (AlwaysHasEffect(action)) Touch({step});
  if (const auto* invoke = std::get_if<scenario::Invoke>(&action))
    queued_invocations_[invoke->client].push_back(step);
  if (const auto* hold = std::get_if<scenario::Hold>(&action)) sync_holders_[hold->node] = step;
  if (const auto* inject = std::get_if<scenario::Inject>(&action)) WatchClocks(step, inject->fault);
  const auto* upgrade = std::get_if<scenario::Upgrade>(&action);
  if (upgrade == nullptr || !steps_[step].why_skipped.empty()) return;
  run.IsUp(upgrade->node) ? Touch({step}) : unseen_.push_back({{step}, upgrade->node});
}

void StepEffects::WatchClocks(std::size_t step, const TimedFault& fault) {
  if (const auto* jump = std::get_if<fault::ClockJump>(&fault)) {
    for (std::size_t i = 0; i < jump->nodes.size() && jump->by != Duration(); ++i)
      unseen_.push_back({{step, i}, jump->nodes[i]});
  }
  const auto* drift = std::get_if<fault::ClockDrift>(&fault);
  constexpr std::int64_t kTrueRate = kMillion;
  if (drift == nullptr || drift->rate == kTrueRate) return;
  // The clock must move by more than the microsecond to which it is rounded.
  const Duration min_span = Microseconds(kTrueRate / std::abs(drift->rate - kTrueRate) + 1);
  for (std::size_t i = 0; i < drift->nodes.size(); ++i) {
    unseen_.push_back({{step, i}, drift->nodes[i], min_span});
    if (const auto timer = first_timers_.find(drift->nodes[i]); timer != first_timers_.end())
      unseen_.back().timer_due = timer->second;
  }
}

void StepEffects::OnSkipped(std::size_t step, const std::string& why) {
  if (is_on()) steps_[step].why_skipped = why;
}

void StepEffects::Touch(StepItem item) {
  if (is_on() && item.index < steps_[item.step].items.size())
    steps_[item.step].items[item.index].is_touched = true;
}

bool StepEffects::HasChangedNode(const Unseen& change) const {
  const StepRecord& step = steps_[change.item.step];
  return step.items[change.item.index].active_until - *step.began >= change.min_span;
}

void StepEffects::OnTime(Time now) {
  // Thousands of faults may begin at one time, and each is a call.
  if (adversary_ == nullptr || std::exchange(now_, now) == now) return;
  for (const ScenarioAdversary::BegunFault& fault : adversary_->faults()) {
    std::vector<ItemRecord>& items = steps_[fault.item.step].items;
    if (fault.item.index < items.size()) items[fault.item.index].active_until = now;
  }
  for (const Unseen& change : unseen_) {
    if (change.timer_due.value_or(now) < now && HasChangedNode(change)) Touch(change.item);
  }
}

void StepEffects::OnNodeStep(const CheckedRun& run) {
  if (adversary_ == nullptr) return;
  const NodeId node = run.world().latest_node();
  OnTime(run.now());
  if (!node.is_client()) OnHit({FaultHit::kStep, node});
  std::erase_if(unseen_, [&](const Unseen& change) {
    const bool is_seen = change.node == node && HasChangedNode(change);
    if (is_seen) Touch(change.item);
    return is_seen;
  });
  if (static_cast<NameKind>(run.world().cause().packed_name >> 56) != NameKind::kInvoke) return;
  std::deque<std::size_t>& queued = queued_invocations_[node];
  if (queued.empty()) return;
  Touch({queued.front()});
  queued.pop_front();
}

void StepEffects::OnHit(const FaultHit& hit) {
  if (const auto holder = sync_holders_.find(hit.node);
      hit.kind == FaultHit::kHeldSync && holder != sync_holders_.end())
    Touch({holder->second});
  for (const ScenarioAdversary::BegunFault& fault : adversary_->faults()) {
    if (CausesHit(fault.effect, hit)) Touch(fault.item);
  }
}

std::vector<IneffectiveStep> StepEffects::Explain(const scenario::Scenario& scenario,
                                                  std::size_t step, const scenario::Action& action,
                                                  const Vocabulary& vocabulary,
                                                  const CheckedRun& run) const {
  const StepRecord& record = steps_[step];
  if (record.items.empty()) return {{step, 0, "its list is empty"}};
  const std::vector<std::uint32_t>& written = scenario.steps[step].written_items.value;
  const auto as_written = [&](std::size_t i) { return i < written.size() ? written[i] : i; };
  std::set<std::size_t> accounted;
  for (std::size_t i = 0; i < record.items.size(); ++i) {
    if (record.items[i].is_touched) accounted.insert(as_written(i));
  }
  // A topology may list a link on which this run happens to send nothing.
  if (!accounted.empty() && !std::holds_alternative<scenario::OnMessages>(action)) return {};
  std::vector<IneffectiveStep> found;
  for (std::size_t i = 0; i < std::min(record.items.size(), LengthOfList(action)); ++i) {
    if (!accounted.insert(as_written(i)).second) continue;
    std::string why = record.why_skipped;
    if (!record.began.has_value()) {
      why = WhyNeverBegun(scenario.steps[step].trigger, run.now());
    } else if (why.empty()) {
      why = WhyIneffective({scenario, action, i, *record.began, record.items[i].active_until},
                           vocabulary);
    }
    found.push_back({step, as_written(i), run.layout().WithNames(why)});
  }
  return found;
}

}  // namespace stampede::internal
