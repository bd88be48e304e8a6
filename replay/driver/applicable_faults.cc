#include "stampede/replay/driver/applicable_faults.h"

#include <algorithm>
#include <variant>

#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

std::string WhyNoDisk(const ProtocolDriver& protocol) {
  return protocol.has_disks() || protocol.has_files() ? "" : "the protocol does not write to disk";
}

std::string WhyNoFault(const TimedFault& timed, const ProtocolDriver& protocol) {
  if (const auto* partition = std::get_if<fault::Partition>(&timed)) {
    const auto has_nodes = [](const auto& side) { return !side.empty(); };
    if (std::ranges::count_if(partition->groups, has_nodes) < 2) {
      return R"(a partition needs at least two sides, as in [["r0"], ["r1", "r2"]]. )"
             "A node that is on no side reaches all nodes";
    }
  }
  // The World blocks syncs, so a scenario can hang any disk.
  const FaultNeeds needs =
      std::holds_alternative<fault::HungDisk>(timed) ? FaultNeeds::kDisk : RowOf(timed).needs;
  if (std::string lack = WhatIsLacking(needs, protocol); !lack.empty()) return lack;
  bool names_client = false;
  VisitNodes(timed, [&](NodeId node) { names_client |= node.is_client(); });
  return names_client && needs >= FaultNeeds::kFiles ? "it only applies to replicas" : "";
}

std::string WhyNoLoss(DiskLoss loss, const ProtocolDriver& protocol) {
  switch (loss) {
    case DiskLoss::kTorn:
    case DiskLoss::kStale:
    case DiskLoss::kCorrupted: return WhyNoDisk(protocol);
    case DiskLoss::kGarbled:
    case DiskLoss::kRotten:
    case DiskLoss::kMisdirected: return WhatIsLacking(FaultNeeds::kFiles, protocol);
    default: return "";
  }
}

}  // namespace

std::string WhatIsLacking(FaultNeeds needs, const ProtocolDriver& protocol) {
  const Vocabulary words = protocol.vocabulary();
  switch (needs) {
    case FaultNeeds::kNothing: return "";
    case FaultNeeds::kDisk: return WhyNoDisk(protocol);
    case FaultNeeds::kVersions:
      return words.versions.are_several() ? "" : "the protocol declares only one version";
    case FaultNeeds::kFiles: return protocol.has_files() ? "" : "the nodes have no files";
    case FaultNeeds::kSockets: return protocol.has_sockets() ? "" : "the nodes have no sockets";
    case FaultNeeds::kWallClock:
      return protocol.has_wall_clock() ? "" : "the nodes have no wall clock";
    case FaultNeeds::kThreads: return HasThreads(words) ? "" : "only binaries have threads";
    case FaultNeeds::kActions: return words.actions > 0 ? "" : "no action is declared";
    case FaultNeeds::kByzantine:
    case FaultNeeds::kLieHook:
      if (protocol.byzantine_sizes().empty())
        return "it needs pure C++ steps whose Budget has `byzantine`";
      return needs == FaultNeeds::kByzantine || protocol.has_lie_hook()
                 ? ""
                 : "the protocol has no hook Lie";
    case FaultNeeds::kObjectStore:
      return HasObjectStore(words.roles) ? "" : "the layout has no ObjectStoreRole";
    case FaultNeeds::kServers:
      return HasServerFaults(words) ? "" : "it only applies to the servers of a cluster file";
  }
  return "";
}

std::string WhyInapplicable(const scenario::Action& action, const ProtocolDriver& protocol) {
  if (const auto* inject = std::get_if<scenario::Inject>(&action))
    return WhyNoFault(inject->fault, protocol);
  if (const auto* crash = std::get_if<scenario::Crash>(&action))
    return WhyNoLoss(crash->loss, protocol);
  return std::holds_alternative<scenario::Hold>(action) ? WhyNoDisk(protocol) : "";
}

absl::Status CheckFaultsApply(const scenario::Scenario& scenario, const ProtocolDriver& protocol) {
  if (scenario.ends_exactly || scenario.flexible.has_value()) return absl::OkStatus();
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    const std::string why = WhyInapplicable(scenario.steps[i].action, protocol);
    if (!why.empty())
      return absl::InvalidArgumentError(PointerOfStep(scenario, i) +
                                        ": this fault cannot occur: " + why);
  }
  return absl::OkStatus();
}

}  // namespace stampede::internal
