#include "stampede/sim/engine/waits.h"

#include <set>
#include <vector>

#include "absl/strings/str_join.h"
#include "stampede/core/text/time_text.h"
#include "stampede/sim/adversaries/turns/load_adversary.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "stampede/sim/faults/faults.h"

namespace stampede::internal {

bool WaitsOnlyForRestart(const CheckedRun& run) {
  if (!run.any_checks().settled() || run.any_checks().halted()) return false;
  const AnyWorld& world = run.any_world();
  for (const NodeId id : ReplicaSet::First(world.slots().replicas)) {
    if (world.WillRestart(id)) return true;
  }
  return false;
}

std::string DescribeFaults(const FaultState& faults) {
  const auto describe = [](const auto& fault) {
    std::vector<std::string> struck;
    if constexpr (requires { fault.nodes; }) {
      for (const NodeId node : fault.nodes) struck.push_back(node.ToString());
    } else if constexpr (requires { fault.links; }) {
      for (const LinkPattern& link : fault.links) struck.push_back(ShowLink(link));
    }
    std::string text = std::string(fault.kName) + " " + absl::StrJoin(struck, ", ");
    if constexpr (requires { fault.by; }) text += " by " + ShowDuration(fault.by);
    return text;
  };
  std::vector<std::string> texts;
  for (const TimedFault& fault : Unite(FaultsIn(faults))) texts.push_back(Visit(describe, fault));
  return absl::StrJoin(texts, "; ");
}

std::string HowToTurnOffPermanentFaults(const AnyWorld& world) {
  std::set<std::string> kinds;
  if (!IsFloodControl(world.faults(), world.nodes().facts().vocabulary)) {
    const std::vector<TimedFault> faults = FaultsIn(world.faults());
    for (const TimedFault& fault : faults) {
      const std::string kind =
          "lasting-" + Visit([](const auto& one) { return std::string(one.kName); }, fault);
      if (ParseEnum<FaultKind>(kind).has_value()) kinds.insert(kind);
    }
    if (!faults.empty() && kinds.empty()) kinds.insert("lasting");
  }
  std::string down;
  for (const NodeId id : ReplicaSet::First(world.slots().replicas)) {
    if (world.IsUp(id) || world.WillRestart(id)) continue;
    down += id.ToString() + " is down permanently; ";
    kinds.insert("crash");
  }
  if (kinds.empty()) return "";
  return down + "if your system need not survive that, hunt with --no-faults " +
         absl::StrJoin(kinds, ",");
}

}  // namespace stampede::internal
