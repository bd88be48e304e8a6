#include "stampede/replay/shrink/reduce/scenario_faults.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/str_split.h"
#include "stampede/core/values/visit.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"

namespace stampede::internal {
namespace {

std::string NameOfLoss(DiskLoss loss) {
  if (loss == DiskLoss::kKilled) return "kill";
  if (loss == DiskLoss::kGarbled) return "garbage";
  if (loss == DiskLoss::kRotten || loss == DiskLoss::kMisdirected) return "rot";
  return std::string(EnumName(loss));
}

// The next weaker loss. A kill has none: it is the only crash that is no power failure.
std::optional<DiskLoss> WeakerLoss(DiskLoss loss) {
  if (loss == DiskLoss::kKilled || loss == DiskLoss::kNothing) return std::nullopt;
  if (loss == DiskLoss::kGarbled) return DiskLoss::kTorn;
  return loss == DiskLoss::kUnsynced ? DiskLoss::kNothing : DiskLoss::kUnsynced;
}

std::string NameOfFault(const TimedFault& timed) {
  if (std::holds_alternative<fault::Partition>(timed)) return std::string(fault::Cut::kName);
  return Visit([]<class F>(const F&) { return std::string(F::kName); }, timed);
}

std::pair<std::string, std::int64_t> StrengthOf(const TimedFault& timed) {
  constexpr std::int64_t kTrueRate = kMillion;
  if (const auto* lossy = std::get_if<fault::LossyLink>(&timed))
    return {NameOfFault(timed), kTrueRate / std::max<std::int64_t>(lossy->one_in, 1)};
  if (const auto* drift = std::get_if<fault::ClockDrift>(&timed)) {
    if (drift->rate < kTrueRate) return {"slow clock", kTrueRate - drift->rate};
    return {"fast clock", drift->rate - kTrueRate};
  }
  // Random stalls become named ones of any length.
  if (std::holds_alternative<fault::Stall>(timed) ||
      std::holds_alternative<fault::RandomStalls>(timed))
    return {std::string(fault::Stall::kName), 1};
  scenario::Action action = scenario::Inject{timed, std::nullopt, false};
  const Duration* amount = scenario::edits::AmountOf(action);
  return {NameOfFault(timed), amount == nullptr ? 1 : amount->microseconds()};
}

void RemoveCause(std::string_view cause, const ProtocolDriver& protocol,
                 scenario::Scenario& scenario) {
  if (cause == "full-disk" && !protocol.has_files()) return;  // a disk of records is only late
  if (cause == "lie") scenario.byzantine.lies.clear();
  if (const int twins = static_cast<int>(scenario.byzantine.twins.size());
      cause == "twin" && twins > 0) {
    const NodeId first = NodeId::Replica(scenario.byzantine.WithoutTwins(scenario.replicas));
    scenario = scenario::edits::WithoutNodes(scenario, first, twins);
  }
  const auto is_restart = [cause](NodeId node) {
    return cause == (node.is_client() ? "client-crash" : "restart");
  };
  for (scenario::Step& step : scenario.steps) {
    auto* crash = std::get_if<scenario::Crash>(&step.action);
    if (crash == nullptr) continue;
    if (is_restart(crash->node)) crash->span.reset();
    if (!crash->node.is_client() && NameOfLoss(crash->loss) == cause)
      crash->loss = WeakerLoss(crash->loss).value_or(DiskLoss::kNothing);
  }
  std::erase_if(scenario.steps, [&](const scenario::Step& step) {
    if (std::holds_alternative<scenario::Upgrade>(step.action)) return cause == "upgrade";
    if (const auto* restart = std::get_if<scenario::Restart>(&step.action))
      return is_restart(restart->node);
    if (const auto* inject = std::get_if<scenario::Inject>(&step.action))
      return StrengthOf(inject->fault).first == cause;
    if (const auto* fire = std::get_if<scenario::Fire>(&step.action))
      return cause == "action" && protocol.vocabulary().IsAction(fire->timer);
    const auto* on = std::get_if<scenario::OnMessages>(&step.action);
    return on != nullptr && on->verb == scenario::OnMessages::Verb::kDuplicate &&
           cause == "duplicate";
  });
}

}  // namespace

bool IsFault(const scenario::Action& action) {
  using Verb = scenario::OnMessages::Verb;
  if (const auto* on = std::get_if<scenario::OnMessages>(&action)) {
    return on->verb != Verb::kDeliver && on->verb != Verb::kRelease;
  }
  return std::holds_alternative<scenario::Hold>(action) ||
         std::holds_alternative<scenario::Upgrade>(action) ||
         std::holds_alternative<scenario::Inject>(action) ||
         std::holds_alternative<scenario::Crash>(action);
}

ReplicaSet LostForGood(const scenario::Scenario& scenario) {
  std::map<NodeId, int> down;
  for (const scenario::Step& step : scenario.steps) {
    const auto* crash = std::get_if<scenario::Crash>(&step.action);
    if (crash != nullptr && !crash->span.has_value()) ++down[crash->node];
    if (const auto* restart = std::get_if<scenario::Restart>(&step.action)) --down[restart->node];
  }
  ReplicaSet lost;
  for (const auto& [node, times] : down) {
    if (times > 0 && !node.is_client()) lost.Add(node);
  }
  return lost;
}

FaultStrengths FaultsOf(const scenario::Scenario& scenario) {
  using Verb = scenario::OnMessages::Verb;
  FaultStrengths faults;
  const auto note = [&faults](const std::string& name, std::int64_t strength) {
    faults[name] = std::max(faults[name], strength);
  };
  std::int64_t crashes = 0;
  for (const scenario::Step& step : scenario.steps) {
    if (const auto* on = std::get_if<scenario::OnMessages>(&step.action)) {
      if (on->verb == Verb::kDrop) note("drop", 1);
      if (on->verb == Verb::kHold) note("hold", 1);
      if (on->verb == Verb::kDuplicate) note("duplicate", 1);
      if (on->verb == Verb::kDelay) note("delay", on->by.microseconds());
    } else if (std::holds_alternative<scenario::Upgrade>(step.action)) {
      note("upgrade", 1);
    } else if (const auto* inject = std::get_if<scenario::Inject>(&step.action)) {
      const auto [name, strength] = StrengthOf(inject->fault);
      note(name, strength);
      if (inject->lasts) note("lasting " + name, strength);
    } else if (const auto* crash = std::get_if<scenario::Crash>(&step.action)) {
      if (crash->node.is_client()) {
        ++faults["client-crash"];
        continue;
      }
      ++crashes;
      for (std::optional loss = crash->loss; loss.has_value(); loss = WeakerLoss(*loss))
        ++faults[NameOfLoss(*loss)];
    }
  }
  const auto lost = static_cast<std::int64_t>(LostForGood(scenario).size());
  if (!scenario.byzantine.twins.empty()) faults["twin"] = std::ssize(scenario.byzantine.twins);
  if (!scenario.byzantine.lies.empty()) faults["lie"] = 1;
  if (lost > 0) faults["crash"] = lost;
  if (crashes > lost) faults["restart"] = crashes - lost;
  return faults;
}

std::vector<FaultKind> FaultTypesOf(const scenario::Scenario& scenario,
                                    const Vocabulary& vocabulary) {
  FaultStrengths faults = FaultsOf(scenario);
  // An exact schedule holds messages back and fires timers early, though no step says so.
  if (scenario.manual_delivery) faults["hold"] = 1;
  for (const scenario::Step& step : scenario.steps) {
    const auto* fire = std::get_if<scenario::Fire>(&step.action);
    if (fire != nullptr && !vocabulary.IsDriver(fire->timer))
      faults[vocabulary.IsAction(fire->timer) ? "action" : "clock-jump"] = 1;
  }
  std::vector<FaultKind> kinds;
  if (scenario.random.has_value()) kinds = OtherFaultKinds(scenario.random->faults.off);
  for (const auto& fault : faults) {
    std::string name = fault.first;
    std::ranges::replace(name, ' ', '-');
    if (const auto more = ParseFaultKinds(name); more.ok())
      kinds.insert(kinds.end(), more->begin(), more->end());
  }
  for (const FaultRow& row : kFaultTable) {
    for (const absl::string_view step : absl::StrSplit(std::string(row.steps), ',')) {
      if (faults.contains(std::string(step))) kinds.push_back(row.kind);
    }
  }
  return kinds;
}

scenario::Scenario WithoutCause(scenario::Scenario scenario, std::string_view cause,
                                const ProtocolDriver& protocol) {
  RemoveCause(cause, protocol, scenario);
  return scenario;
}

}  // namespace stampede::internal
