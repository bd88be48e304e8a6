#include "stampede/replay/internal/promise_watch.h"

#include <algorithm>
#include <optional>
#include <variant>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "stampede/core/contract/progress.h"
#include "stampede/core/show.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/time_text.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/driver/described_protocol.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/engine/who_must_progress.h"

namespace stampede::internal {
namespace {

// Null if the protocol does not accept `spec`.
std::unique_ptr<AnyOptions> OptionsOfSpec(const ProtocolDriver& protocol, const RunSpec& spec) {
  const auto* described = dynamic_cast<const DescribedProtocol*>(&protocol);
  if (described == nullptr) return nullptr;
  auto options = described->OptionsOf(spec, "");
  return options.ok() ? *std::move(options) : nullptr;
}

FaultBudget BudgetOfNode(const AnyOptions& options, NodeId node) {
  const ClusterLayout layout = options.layout();
  return layout.is_declared() && !node.is_client() ? options.GroupBudget(layout.GroupOf(node))
                                                   : options.Budget();
}

std::string ReplicasAre(ReplicaSet replicas) {
  return replicas.size() == 1 ? (*replicas.begin()).ToString() + " is" : Show(replicas) + " are";
}

// Whether the scenario has failed because something did not happen in time.
bool HasWaitedInVain(const scenario::Scenario& scenario, const ScenarioResult& result) {
  if (const auto& violation = result.run.violation)
    return stampede::IsOfLiveness(violation->invariant) || IsOfTime(violation->invariant);
  if (result.stuck_at == ScenarioResult::kNoStep) return false;
  const scenario::Action& action = scenario.steps[result.stuck_at].action;
  return std::holds_alternative<scenario::Until>(action) ||
         (std::holds_alternative<scenario::Invoke>(action) &&
          !result.checked.contains(result.stuck_at));
}

}  // namespace

void PromiseWatch::OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) {
  protocol_ = &protocol;
  spec_ = spec;
  // A run ends at `stuck_after` only if it is also stuck for the scenario's whole bound.
  if (scenario_.finding.has_value() &&
      scenario_.finding->stuck_after == spec.settings.liveness_bound)
    spec_ = SpecOfScenario(protocol, scenario_).value_or(spec);
}

void PromiseWatch::OnRun(const CheckedRun& run) {
  options_ = OptionsOfSpec(*protocol_, spec_);
  if (options_ == nullptr) return;
  run_ = &run;
  world_ = &run.world();
  if (protocol_->network() == Network::kOrdered && !spec_.settings.network.ordered)
    excesses_.push_back({NodeId(), "the network is not \"ordered\"", nullptr});
  const ReplicaSet liars = spec_.settings.byzantine.replicas;
  const auto tolerates = [liars](const FaultBudget& budget) {
    return liars.size() <= budget.byzantine;
  };
  Demand("byzantine", NodeId(), tolerates, ReplicasAre(liars) + " Byzantine");
  const Duration offset = spec_.settings.clock_offset_max;
  for (std::size_t slot = 0; slot < run.slots().nodes(); ++slot) {
    Demand(
        "offset", run.slots().IdOf(slot),
        [offset](const FaultBudget& budget) { return offset <= budget.clocks.offset; },
        "clocks start up to " + ShowDuration(offset) + " from true time");
  }
}

bool PromiseWatch::has_mistimed_timer() const {
  return std::ranges::count(kinds_, "timer") > 0;
}

void PromiseWatch::OnStep(const StepView& step) {
  // A node whose lease timer is overdue would still serve reads.
  if (run_ != nullptr && scenario_.manual_timers && max_jump_ < ClockBounds().jump &&
      !run_->healed()) {
    ForEachTimer(*run_, [&](NodeId node, std::uint64_t, Time due) {
      if (node == step.node && due + max_jump_ < step.at)
        Demand("timer", node, nullptr, "a timer of " + node.ToString() + " is overdue" + AtNow());
    });
  }
  if (step.input != InputKind::kBoot || !losses_.contains(step.node)) return;
  // LookAtCrash() has seen a boot in which the node crashed.
  if (!step.crashed) LookAtRestart(step.node, losses_.extract(step.node).mapped());
}

void PromiseWatch::OnCommand(const Command& command, Time now) {
  if (world_ == nullptr) return;
  if (const auto* crash = std::get_if<CrashNode>(&command)) LookAtCrash(crash->node, crash->loss);
  if (const auto* restart = std::get_if<RestartNode>(&command)) ++restarts_[restart->node];
  if (const auto* change = std::get_if<ChangeFaults>(&command)) LookAt(change->faults);
  if (const auto* upgrade = std::get_if<UpgradeNode>(&command)) {
    const std::uint32_t from = world_->NextVersionOf(upgrade->node);
    const std::uint32_t least = from - (world_->versions().rolls_back ? 1 : 0);
    if (world_->steps() > 0 && (upgrade->version < least || upgrade->version > from + 1)) {
      excesses_.push_back({upgrade->node,
                           upgrade->node.ToString() + " goes from version " + std::to_string(from) +
                               " to " + std::to_string(upgrade->version) + AtNow(),
                           nullptr});
    }
  }
  // The run of a real cluster sets clocks and fires timers to say what time it was.
  if (spec_.settings.served) return;
  if (const auto* fire = std::get_if<FireTimer>(&command)) LookAtTimer(*fire);
  if (const auto* set = std::get_if<SetClock>(&command)) {
    const Duration by = set->reads - world_->clock(set->node).At(now);
    const bool back = by < Duration();
    Demand(
        "jump", set->node,
        [=](const FaultBudget& budget) { return !back && by <= budget.clocks.jump; },
        "the clock of " + set->node.ToString() + " is set " +
            (back ? "back" : "ahead by " + ShowDuration(by)) + AtNow());
  }
}

void PromiseWatch::LookAt(const FaultState& faults) {
  if (world_ == nullptr) return;
  for (std::size_t slot = 0; slot < faults.nodes(); ++slot) {
    const NodeFaults& struck = faults.node(slot);
    const NodeId node = faults.slots().IdOf(slot);
    if (const Duration by = struck.clock_jump; by != Duration()) {
      Demand(
          "jump", node, [by](const FaultBudget& budget) { return by <= budget.clocks.jump; },
          "the clock of " + node.ToString() + " jumps by " + ShowDuration(by) + AtNow());
    }
    if (const Duration by = struck.clock_set_back; by != Duration()) {
      Demand(
          "set back", node, [by](const FaultBudget& budget) { return by <= budget.clocks.jump; },
          "the wall clock of " + node.ToString() + " is set back by " + ShowDuration(by) + AtNow());
    }
    if (const std::int64_t rate = struck.clock_rate; rate != std::int64_t{kMillion}) {
      const auto allows = [rate](const FaultBudget& budget) {
        const std::int64_t fastest = std::int64_t{kMillion} + budget.clocks.drift_per_million;
        return rate <= fastest && rate >= std::int64_t{kMillion} * kMillion / fastest;
      };
      Demand("drift", node, allows,
             "the clock of " + node.ToString() + " drifts at the rate " + std::to_string(rate));
    }
    if (struck.sync_errors && options_->facts().has_files && !options_->facts().syncs_fail) {
      Demand("syncs", node, nullptr,
             "syncs of " + node.ToString() + " fail, and its node has kSyncsFail = false");
    }
  }
}

// To its node, a timer that fires early is a jump of the clock. Most scenarios fire timers, so only
// a protocol that has narrowed its clocks is taken to mind.
void PromiseWatch::LookAtTimer(const FireTimer& fire) {
  if (protocol_->vocabulary().IsCommand(fire.timer)) return;
  std::optional<Duration> early;
  ForEachTimer(*run_, [&](NodeId node, std::uint64_t name, Time due) {
    if (node == fire.node && TimerOfName(name) == fire.timer &&
        (fire.value.empty() || fire.value == TimerValue(*run_, name)))
      early = std::min(early.value_or(due - run_->now()), due - run_->now());
  });
  if (early.value_or(Duration()) <= Duration()) return;
  const auto allows = [by = *early, this](const FaultBudget& budget) {
    const Duration bound = std::min(budget.clocks.jump, max_jump_);
    return by <= bound || bound >= ClockBounds().jump;
  };
  Demand("timer", fire.node, allows,
         "the timer " + std::string(protocol_->vocabulary().timers[fire.timer]) + " of " +
             fire.node.ToString() + " fires " + ShowDuration(*early) +
             " early, as after a jump of its clock");
}

void PromiseWatch::LookAtCrash(NodeId node, DiskLoss loss) {
  if (world_ == nullptr) return;
  if (node.is_client()) {
    return Demand(
        "client", node, [](const FaultBudget& budget) { return budget.client_crashes; },
        "the client " + node.ToString() + " crashes" + AtNow());
  }
  // A crash in a boot must not hide what that boot has found.
  if (const auto earlier = losses_.find(node); earlier != losses_.end())
    LookAtRestart(node, earlier->second);
  losses_[node] = loss;
  // Only the end of the run shows whether a crashed replica restarts.
  ReplicaSet out = Unavailable();
  out.Add(node);
  if (!world_->nodes().WithinFaultModel({{}, out}))
    Demand("losses", node, nullptr, ReplicasAre(out) + " down or recovering" + AtNow());
}

void PromiseWatch::LookAtRestart(NodeId node, DiskLoss loss) {
  const bool is_empty = loss == DiskLoss::kEverything || loss == DiskLoss::kCorrupted;
  const bool has_disks = protocol_->has_disks();
  const std::string restarts = node.ToString() + " restarts" + AtNow();
  const std::string after_loss = restarts + " after the loss \"" + Show(loss) + "\" of its disk";
  if (is_empty && has_disks) return Demand("wipe", node, &FaultBudget::wipes, after_loss);
  Demand(
      "restart", node,
      [=](const FaultBudget& budget) { return budget.restarts || (budget.wipes && !has_disks); },
      restarts);
  if (loss == DiskLoss::kStale && has_disks) Demand("stale", node, nullptr, after_loss);
  if ((loss == DiskLoss::kRotten || loss == DiskLoss::kMisdirected) && protocol_->has_files()) {
    rotten_.Add(node);
    Demand(
        "rot", node,
        [count = rotten_.size()](const FaultBudget& budget) { return count <= budget.rots; },
        after_loss);
  }
}

void PromiseWatch::OnEnd(const RunOutcome& outcome) {
  if (world_ == nullptr) return;
  LookAtLostReplicas();
  LookAtProgress(outcome);
  run_ = nullptr;
  world_ = nullptr;
}

void PromiseWatch::LookAtLostReplicas() {
  ReplicaSet lost;
  for (const NodeId node : ReplicaSet::First(spec_.replicas) - world_->up()) {
    const auto restarts_it = [node](const scenario::Step& step) {
      const auto* restart = std::get_if<scenario::Restart>(&step.action);
      return restart != nullptr && restart->node == node;
    };
    if (!world_->WillRestart(node) &&
        std::ranges::count_if(scenario_.steps, restarts_it) <= restarts_[node])
      lost.Add(node);
  }
  if (lost.empty() || world_->nodes().WithinFaultModel({lost, Unavailable()})) return;
  Demand("losses", NodeId(), nullptr, ReplicasAre(lost) + " down permanently");
}

void PromiseWatch::LookAtProgress(const RunOutcome& outcome) {
  const FaultState& faults = world_->faults();
  const ReplicaSet down = ReplicaSet::First(spec_.replicas) - world_->up();
  ReplicaSet returning;
  for (const NodeId node : ReplicaSet::First(spec_.replicas)) {
    if (world_->WillRestart(node)) returning.Add(node);
  }
  const WhoMustProgress::Scene scene{world_->nodes(), world_->settings(), faults, world_->up()};
  if (!WhoMustProgress::IsPromised(scene, returning)) {
    std::vector<std::string> all;
    if (!down.empty()) all.push_back(ReplicasAre(down) + " down");
    if (!faults.IsNone())
      all.push_back("these faults are permanent: " + JsonLine(FaultsToJson(faults)));
    if (!all.empty()) no_progress_.push_back(absl::StrJoin(all, " and "));
  }
  // The invariants have already left out the clients that are cut off, as they do in hunts. Such a
  // client must not excuse another one's hang.
  const bool waits_for_all = !outcome.violation.has_value() ||
                             outcome.violation->invariant == kScenarioName ||
                             spec_.settings.demand_progress;
  for (std::uint16_t client = 0; waits_for_all && client < spec_.clients && no_progress_.empty();
       ++client) {
    const std::size_t slot = faults.slots().SlotOf(NodeId::Client(client));
    const ReplicaSet cut = WhoMustProgress::OutOfReach(scene, NodeId::Client(client));
    if (!run_->world().workload().HasWork(client) || (cut.empty() && !faults.node(slot).paused))
      continue;
    no_progress_.push_back(NodeId::Client(client).ToString() +
                           (cut.empty() ? " is paused" : " is cut off from " + Show(cut)));
  }
  const RunSettings& settings = spec_.settings;
  auto bound = options_->LivenessBound(settings.network.latency_max);
  if (const auto slow = BoundOnSlowNetwork(*options_, settings.network.latency_max);
      slow.has_value() && faults.IsNone())
    bound = *slow;
  if (!bound.ok()) {
    no_progress_.emplace_back(bound.status().message());
  } else if (outcome.violation.has_value() &&
             stampede::IsOfLiveness(outcome.violation->invariant) &&
             settings.liveness_bound < *bound) {
    no_progress_.push_back("the scenario waits only " + ShowDuration(settings.liveness_bound) +
                           " after healing, and the protocol may take " + ShowDuration(*bound));
  }
}

void PromiseWatch::Demand(const std::string& kind, NodeId node, const Allows& allows,
                          const std::string& what) {
  if (std::ranges::count(kinds_, kind) > 0 || (allows && allows(BudgetOfNode(*options_, node))))
    return;
  kinds_.push_back(kind);
  excesses_.push_back({node, what, allows});
}

std::string PromiseWatch::OptionFor(const Excess& excess) const {
  if (!excess.allows) return "";
  const Json config = *ParseJson(spec_.config);
  for (const SettingInfo& setting : protocol_->settings()) {
    const Json::json_pointer place("/" +
                                   absl::StrReplaceAll(setting.name, {{".", "/"}, {"~", "~0"}}));
    if (!config.contains(place)) continue;
    std::vector<Json> values;
    if (config[place].is_boolean()) values.emplace_back(!config[place].get<bool>());
    if (config[place].is_string()) {
      for (const auto name : absl::StrSplit(setting.values, ", "))
        values.emplace_back(std::string(name));
    }
    for (const Json& value : values) {
      Json changed = config;
      changed[place] = value;
      RunSpec spec = spec_;
      spec.config = JsonLine(changed);
      const auto options = OptionsOfSpec(*protocol_, spec);
      if (options != nullptr && excess.allows(BudgetOfNode(*options, excess.node)))
        return " (it survives that with the option " + setting.name + " = " + JsonLine(value) + ")";
    }
  }
  return "";
}

std::string PromiseWatch::Explain(const ScenarioResult& result) const {
  if (!result.run.violation.has_value() && result.stuck.empty()) return "";
  std::vector<std::string> faults;
  for (const Excess& excess : excesses_) faults.push_back(excess.what + OptionFor(excess));
  std::vector<std::string> sentences;
  const std::string name(protocol_->name());
  if (!faults.empty()) {
    sentences.push_back("The scenario exceeds the faults that " + name +
                        " is declared to survive: " + absl::StrJoin(faults, "; ") + ".");
  }
  if (!no_progress_.empty() && HasWaitedInVain(scenario_, result)) {
    sentences.push_back("The protocol does not guarantee progress here: " +
                        absl::StrJoin(no_progress_, "; ") + ".");
  }
  return spec_.layout(protocol_->vocabulary()).WithNames(absl::StrJoin(sentences, " "));
}

ReplicaSet PromiseWatch::Unavailable() const {
  return (ReplicaSet::First(spec_.replicas) - world_->up()) |
         Recovering(world_->summaries(), world_->up());
}

std::string PromiseWatch::AtNow() const {
  return " at " + ShowMilliseconds(world_->now());
}

}  // namespace stampede::internal
