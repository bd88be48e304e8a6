#include "stampede/sim/engine/waits.h"

#include <vector>

#include "absl/strings/str_join.h"
#include "stampede/core/internal/time_text.h"
#include "stampede/sim/engine/checked_run.h"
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

}  // namespace stampede::internal
