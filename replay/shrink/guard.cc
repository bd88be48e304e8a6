#include "stampede/replay/shrink/guard.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "absl/strings/str_split.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/internal/promise_watch.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

// The value at a name such as "store.reads"; null if the options leave it at its default.
Json SettingIn(const std::string& options, const std::string& name) {
  Json value = ParseJson(options).value_or(Json());
  for (const absl::string_view piece : absl::StrSplit(name, '.')) {
    const std::string key(piece);
    value = value.is_object() && value.contains(key) ? Json(value[key]) : Json();
  }
  return value;
}

// Hunts upgrade a node by one version, and the next version waits until all replicas have this one.
// A scenario that does otherwise may fail with correct code.
void NoteOddUpgrades(const scenario::Scenario& scenario, const Versions& all,
                     std::set<std::string>& beyond) {
  const std::uint32_t first = scenario.first_version == 0 ? all.newest : scenario.first_version;
  std::map<NodeId, std::uint32_t> versions;
  const ReplicaSet kept = ReplicaSet::First(scenario.replicas) - internal::LostForGood(scenario);
  for (const NodeId replica : kept) versions[replica] = first;
  for (const scenario::Step& step : scenario.steps) {
    const auto* upgrade = std::get_if<scenario::Upgrade>(&step.action);
    if (upgrade == nullptr) continue;
    const std::uint32_t to = upgrade->version == 0 ? all.newest : upgrade->version;
    const std::uint32_t from =
        std::exchange(versions.try_emplace(upgrade->node, first).first->second, to);
    if (to > from + 1 || from > to + 1) beyond.insert("skipped version");
    for (const NodeId replica : kept) {
      if (to > versions[replica] + 1 || versions[replica] > to + 1)
        beyond.insert("distant versions");
    }
  }
}

class CrashWatcher final : public RunObserver {
 public:
  CrashWatcher(const ShrinkGuard& guard, ReplicaSet lost) : guard_(guard), lost_(lost) {}

  void OnCrash(const CrashPoint& crash) override { Note(crash.node); }
  void OnCommand(const Command& command, Time) override {
    if (const auto* crash = std::get_if<CrashNode>(&command)) Note(crash->node);
  }

  const CheckedRun* run = nullptr;
  bool saw_too_many = false;

 private:
  void Note(NodeId node) {
    saw_too_many |= run != nullptr && !guard_.AdmitsCrash(*run, node, lost_);
  }

  const ShrinkGuard& guard_;
  const ReplicaSet lost_;
};

}  // namespace

RunChoices ChoicesOfFile(const scenario::Scenario& scenario) {
  RunChoices choices{.replicas = {scenario.byzantine.WithoutTwins(scenario.replicas)},
                     .clients = {scenario.clients},
                     .knobs = scenario.knobs,
                     .exact_replicas = true};
  const Json options = ParseJson(scenario.options).value_or(Json::object());
  for (const auto& [name, value] : options.items())
    choices.settings.emplace_back(name, JsonLine(value));
  // A hunt without a profile draws only the longest latency, up to this much above the least.
  constexpr Duration kDrawnSpread = Milliseconds(1);
  if (scenario.latency_min != scenario::Scenario().latency_min ||
      scenario.latency_max > scenario.latency_min + kDrawnSpread) {
    choices.profile.latency = LatencyRange{scenario.latency_min, scenario.latency_max};
  }
  if (scenario.finding.has_value()) choices.profile.faults.clocks.jump = scenario.finding->max_jump;
  if (scenario.workload.has_value()) choices.workload.weights = scenario.workload->mix;
  if (scenario.random.has_value()) {
    choices.profile.faults = scenario.random->faults;
    return choices;
  }
  const internal::FaultStrengths faults = internal::FaultsOf(scenario);
  const auto has = [&faults](const char* name) { return faults.contains(name); };
  if (std::ranges::none_of(std::array{"drop", "hold", "delay", "cut", "pause", "slow-node",
                                      "slow-link", "lossy-link"},
                           has)) {
    choices.profile.faults.SwitchOff({FaultKind::kHold});
  }
  return choices;
}

ShrinkGuard::ShrinkGuard(const ProtocolDriver& protocol, const scenario::Scenario& original,
                         const RunChoices& choices, RunInspector inspect)
    : protocol_(&protocol),
      original_(&original),
      choices_(&choices),
      inspect_(std::move(inspect)),
      faults_(internal::FaultsOf(original)),
      beyond_budget_(BeyondBudget(original)) {
  // A cluster file only limits the crashes for good, which the steps tell without a run.
  watches_crashes_ = inspect_ && !RunsAreSlow(protocol.vocabulary()) && !LosesTooMany(original);
}

ShrinkGuard ShrinkGuard::WithFaultsOf(const scenario::Scenario& scenario) const {
  ShrinkGuard other = *this;
  other.faults_ = internal::FaultsOf(scenario);
  return other;
}

bool ShrinkGuard::Admits(const scenario::Scenario& variant) const {
  for (const auto& [name, strength] : internal::FaultsOf(variant)) {
    // Every schedule keeps messages back, and KeepsPromise() asks whether it may.
    if ((name == "hold" || name == "delay") && variant.manual_timers && !original_->manual_timers)
      continue;
    const auto own = faults_.find(name);
    if (name == "drop" ? !AdmitsDrops() : own == faults_.end() || own->second < strength)
      return false;
  }
  return AdmitsSetup(variant);
}

bool ShrinkGuard::AdmitsSetup(const scenario::Scenario& variant) const {
  const scenario::Scenario& original = *original_;
  const RunChoices& choices = *choices_;
  const auto among = [](const auto& all, const auto& one) {
    return std::ranges::find(all, one) != all.end();
  };
  const auto is_ordered = [this](const scenario::Scenario& of) {
    return of.ordered.value_or(protocol_->network() == Network::kOrdered);
  };
  if (variant.defect != original.defect || variant.disable != original.disable ||
      variant.saboteur != original.saboteur || variant.disks != original.disks ||
      is_ordered(variant) != is_ordered(original)) {
    return false;
  }
  for (const auto& [name, value] : choices.settings) {
    if (variant.options != original.options &&
        SettingIn(variant.options, name) != SettingIn(original.options, name)) {
      return false;
    }
  }
  for (const std::string& knob : original.knobs) {
    const bool is_fixed = among(choices.knobs, knob) || among(choices.knobs, "all");
    if (is_fixed && !among(variant.knobs, knob)) return false;
  }
  if (choices.profile.latency.has_value() && !variant.manual_delivery &&
      (variant.latency_min != original.latency_min ||
       variant.latency_max != original.latency_max)) {
    return false;
  }
  const std::uint16_t replicas = variant.byzantine.WithoutTwins(variant.replicas);
  const bool has_same_size = replicas == original.byzantine.WithoutTwins(original.replicas);
  // Only sizes that hunts use. Four replicas tolerate only one liar.
  if (const auto sizes =
          has_same_size ? std::vector<std::uint16_t>() : protocol_->byzantine_sizes();
      !sizes.empty() && (!among(sizes, replicas) ||
                         (variant.byzantine.replicas.size() > 1 && replicas < sizes.back())))
    return false;
  // A run may have spare machines beside the chosen number. Some setting then says which are spare.
  const RunChoices usual;
  if ((choices.exact_replicas || choices.replicas != usual.replicas) &&
      !among(choices.replicas, replicas) &&
      (!has_same_size || variant.options != original.options)) {
    return false;
  }
  GroupSizes groups = variant.groups;
  for (const auto& [name, size] : choices.groups)
    SetGroupSize(protocol_->vocabulary().roles, name, size, groups).IgnoreError();
  return groups == variant.groups &&
         (variant.clients == original.clients || choices.clients == usual.clients ||
          among(choices.clients, variant.clients));
}

// The conditions are those under which a hunt makes walks, but clock jumps may be bounded.
bool ShrinkGuard::AdmitsScheduleOf(const scenario::Scenario& scenario) const {
  if (original_->manual_timers) return true;
  const Profile& profile = choices_->profile;
  if (!original_->manual_delivery &&
      (profile.latency.has_value() || MissingFor(Strategy::kWalks, profile.faults).has_value())) {
    return false;
  }
  return MaxJump(scenario) > Duration();
}

Duration ShrinkGuard::MaxJump(const scenario::Scenario& scenario) const {
  const FaultChoice& faults = choices_->profile.faults;
  if (!faults.Allows(FaultKind::kClockJump)) return Duration();
  return Narrower(faults.clocks, ShapeOf(scenario).budget.clocks).jump;
}

bool ShrinkGuard::KeepsClockBound(const scenario::Scenario& schedule) const {
  const Duration bound = MaxJump(schedule);
  if (bound >= ClockBounds().jump) return true;
  internal::PromiseWatch promises(schedule, bound);
  RunOutputs outputs;
  outputs.observer = &promises;
  bool has_run = false;
  Inspect([&] { has_run = protocol_->RunScenario(schedule, false, outputs).ok(); });
  return has_run && !promises.has_mistimed_timer();
}

bool ShrinkGuard::KeepsPromise(const scenario::Scenario& variant) const {
  const bool is_schedule = variant.manual_timers && !original_->manual_timers;
  return (!is_schedule || (AdmitsScheduleOf(variant) && KeepsClockBound(variant))) &&
         std::ranges::includes(beyond_budget_, BeyondBudget(variant)) &&
         !(watches_crashes_ && LosesTooMany(variant));
}

SwarmShape ShrinkGuard::ShapeOf(scenario::Scenario scenario) const {
  scenario.steps.clear();
  return protocol_->ShapeOf(SpecOfScenario(*protocol_, scenario).value());
}

std::set<std::string> ShrinkGuard::BeyondBudget(const scenario::Scenario& scenario) const {
  std::set<std::string> beyond;
  internal::FaultStrengths faults = internal::FaultsOf(scenario);
  if (faults.empty()) return beyond;
  const SwarmShape shape = ShapeOf(scenario);
  const auto note = [&beyond](const char* name, bool exceeds) {
    if (exceeds) beyond.insert(name);
  };
  const ClockBounds& clocks = shape.budget.clocks;
  note("clock-jump", faults["clock-jump"] > clocks.jump.microseconds());
  note("clock-drift",
       std::max(faults["fast clock"], faults["slow clock"]) > clocks.drift_per_million);
  note("client-crash", faults["client-crash"] > 0 && !shape.budget.client_crashes);
  note("byzantine", scenario.byzantine.replicas.size() > shape.budget.byzantine);
  note("rot", faults["rot"] > 0 && shape.budget.rots == 0);
  NoteOddUpgrades(scenario, protocol_->vocabulary().versions, beyond);
  const ReplicaSet lost = internal::LostForGood(scenario);
  note("crash", !shape.layout.is_declared() && faults["crash"] > shape.budget.crashes);
  for (const scenario::Step& step : scenario.steps) {
    const auto* crash = std::get_if<scenario::Crash>(&step.action);
    if (crash == nullptr || crash->node.is_client() || crash->node.index() >= shape.replicas)
      continue;
    const FaultBudget& budget = shape.layout.is_declared()
                                    ? shape.group_budgets[shape.layout.GroupOf(crash->node).number]
                                    : shape.budget;
    if (crash->loss == DiskLoss::kEverything) {
      note("wipe", !budget.wipes);
    } else {
      note("restart", !lost.Contains(crash->node) && !budget.restarts);
    }
  }
  return beyond;
}

bool ShrinkGuard::AdmitsCrash(const CheckedRun& run, NodeId node, ReplicaSet lost) const {
  if (!watches_crashes_ || node.is_client()) return true;
  ReplicaLosses losses;
  for (const NodeId id : ReplicaSet::First(run.slots().replicas)) {
    const bool is_down = id == node || !run.IsUp(id);
    if (is_down || run.summaries()[id.index()].recovering) losses.unavailable.Add(id);
    if (is_down && lost.Contains(id)) losses.crashed.Add(id);
  }
  return run.world().nodes().WithinFaultModel(losses);
}

bool ShrinkGuard::LosesTooMany(const scenario::Scenario& scenario) const {
  const internal::FaultStrengths faults = internal::FaultsOf(scenario);
  if (!faults.contains("crash") && !faults.contains("restart")) return false;
  CrashWatcher watcher(*this, internal::LostForGood(scenario));
  const bool has_run = Inspect([&] {
    const auto run = BeginScenario(*protocol_, SpecOfScenario(*protocol_, scenario).value(),
                                   std::make_shared<scenario::Scenario>(scenario), false, &watcher);
    if (!run.ok()) return;
    watcher.run = run->get();
    // No replica crashes once the run has healed.
    while (!watcher.saw_too_many && !(*run)->healed() && (*run)->Step()) {
    }
  });
  return !has_run || watcher.saw_too_many;
}

}  // namespace stampede
