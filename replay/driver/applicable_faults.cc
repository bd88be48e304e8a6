#include "stampede/replay/driver/applicable_faults.h"

#include <algorithm>
#include <variant>

#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

template <class... Faults>
bool IsOneOfFaults(const TimedFault& fault) {
  return (std::holds_alternative<Faults>(fault) || ...);
}

std::string WhyNoDisk(const ProtocolDriver& protocol) {
  return protocol.has_disks() || protocol.has_files() ? "" : "the protocol does not write to disk";
}

std::string WhyNoFault(const TimedFault& timed, const ProtocolDriver& protocol) {
  const auto needs = [&](bool has, const char* lack) {
    bool names_client = false;
    VisitNodes(timed, [&](NodeId node) { names_client |= node.is_client(); });
    return !has ? lack : names_client ? "it only applies to replicas" : "";
  };
  if (const auto* partition = std::get_if<fault::Partition>(&timed)) {
    const auto has_nodes = [](const auto& side) { return !side.empty(); };
    if (std::ranges::count_if(partition->groups, has_nodes) < 2) {
      return R"(a partition needs at least two sides, as in [["r0"], ["r1", "r2"]]. )"
             "A node that is on no side reaches all nodes";
    }
  }
  if (IsOneOfFaults<fault::SlowDisk, fault::FullDisk, fault::HungDisk>(timed))
    return WhyNoDisk(protocol);
  if (IsOneOfFaults<fault::ReadErrors, fault::ShortWrites, fault::SyncErrors>(timed))
    return needs(protocol.has_files(), "the nodes have no files");
  if (IsOneOfFaults<fault::Resets, fault::Fragments, fault::FullBuffers>(timed))
    return needs(protocol.has_sockets(), "the nodes have no sockets");
  if (IsOneOfFaults<fault::ClockSetBack>(timed))
    return needs(protocol.has_wall_clock(), "the nodes have no wall clock");
  if (IsOneOfFaults<fault::Stall, fault::RandomStalls>(timed))
    return needs(HasThreads(protocol.vocabulary()), "only binaries have threads");
  if (IsOneOfFaults<fault::Stop, fault::LostReplies>(timed))
    return needs(HasServerFaults(protocol.vocabulary()),
                 "it only applies to the servers of a cluster file");
  return "";
}

std::string WhyNoLoss(DiskLoss loss, const ProtocolDriver& protocol) {
  switch (loss) {
    case DiskLoss::kTorn:
    case DiskLoss::kStale:
    case DiskLoss::kCorrupted: return WhyNoDisk(protocol);
    case DiskLoss::kGarbled:
    case DiskLoss::kRotten:
    case DiskLoss::kMisdirected: return protocol.has_files() ? "" : "the nodes have no files";
    default: return "";
  }
}

}  // namespace

std::string WhyInapplicable(const scenario::Action& action, const ProtocolDriver& protocol) {
  if (const auto* inject = std::get_if<scenario::Inject>(&action))
    return WhyNoFault(inject->fault, protocol);
  if (const auto* crash = std::get_if<scenario::Crash>(&action))
    return WhyNoLoss(crash->loss, protocol);
  return std::holds_alternative<scenario::Hold>(action) ? WhyNoDisk(protocol) : "";
}

absl::Status CheckFaultsApply(const scenario::Scenario& scenario, const ProtocolDriver& protocol) {
  if (scenario.version < 3 || scenario.flexible.has_value()) return absl::OkStatus();
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    const std::string why = WhyInapplicable(scenario.steps[i].action, protocol);
    if (!why.empty())
      return absl::InvalidArgumentError(PointerOfStep(scenario, i) +
                                        ": this fault cannot occur: " + why);
  }
  return absl::OkStatus();
}

}  // namespace stampede::internal
