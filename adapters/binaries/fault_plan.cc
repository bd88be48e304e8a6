#include "stampede/binaries/fault_plan.h"

#include <algorithm>
#include <initializer_list>

#include "absl/strings/str_join.h"

namespace stampede::binaries {
namespace {

std::vector<FaultKind> WithLastingForms(std::vector<FaultKind> kinds) {
  using enum FaultKind;
  if (std::ranges::count(kinds, kStop) > 0) kinds.push_back(kLastingStop);
  if (std::ranges::count(kinds, kHungDisk) > 0) kinds.push_back(kLastingHungDisk);
  return kinds;
}

SparedFaults SparedBy(const RoleFaultKeys& keys) {
  SparedFaults spared{.power_failures = !keys.power_failures};
  const auto is_spared = [&](FaultKind kind) -> bool& {
    return spared.kinds[static_cast<std::size_t>(kind)];
  };
  // For a role, each of these families is one kind.
  const auto set = [&](FaultKind kind, bool value) {
    using enum FaultKind;
    const std::vector<FaultKind> families[] = {
        {kCuts.begin(), kCuts.end()},
        {kLastingCuts, kLastingIsolation, kLastingOneWayIsolation},
        {kRestart, kTargetedCrash},
        {kSlowNode, kLastingSlowNode},
        {kDelay, kReorder}};
    is_spared(kind) = value;
    for (const auto& family : families) {
      if (std::ranges::count(family, kind) == 0) continue;
      for (const FaultKind member : family) is_spared(member) = value;
    }
  };
  if (keys.only.has_value()) {
    spared.kinds.fill(true);
    for (const FaultKind kind : *keys.only) set(kind, false);
    // A kill is a kind of restart.
    spared.power_failures |= spared.Has(FaultKind::kRestart);
    if (!spared.Has(FaultKind::kKill) || !spared.Has(FaultKind::kRestart)) {
      set(FaultKind::kRestart, false);
      set(FaultKind::kKill, false);
    }
    spared.power_failures &= !spared.Has(FaultKind::kKill);
  }
  for (const FaultKind kind : WithLastingForms(keys.off)) set(kind, true);
  if (!keys.restarts) set(FaultKind::kRestart, true);
  // The cluster file gives these to a role by keys of their own.
  for (const FaultKind kind : {FaultKind::kAction, FaultKind::kUpgrade}) set(kind, false);
  return spared;
}

std::string DescribeRole(const RoleKeys& role) {
  const RoleFaultKeys& keys = role.faults;
  Words only;
  Words off;
  for (const FaultKind kind : keys.only.value_or(std::vector<FaultKind>()))
    only.emplace_back(EnumName(kind));
  for (const FaultKind kind : keys.off) off.emplace_back(EnumName(kind));
  if (!keys.restarts) off.emplace_back("restart");
  if (!keys.power_failures) off.emplace_back("power failure");
  Words parts;
  if (keys.only.has_value())
    parts.push_back(only.empty() ? "no faults" : "only " + absl::StrJoin(only, ", "));
  if (!off.empty()) parts.push_back("no " + absl::StrJoin(off, ", "));
  return role.name + " gets " + absl::StrJoin(parts, ", and ");
}

}  // namespace

// Clients start slowly, and seldom crash in ways that matter to a server.
void PlanFaults(const ClusterKeys& keys, ClusterPlan& plan) {
  const FaultKeys& faults = keys.faults;
  plan.budget = {faults.crashes.value_or(0), faults.restarts, faults.wipes,
                 /*client_crashes=*/false,   faults.clocks,   faults.rots};
  plan.guarantees = GuaranteesOf(keys);
  // The checks cannot tell a node that is fenced from one that is lost.
  const bool loses_minority =
      !faults.crashes.has_value() && !plan.guarantees.waived.Has(Guarantee::kSurvivesCrashes) &&
      std::ranges::all_of(keys.actions, &std::string::empty, &ActionKeys::fences);
  plan.strikes_start = faults.at_start;
  plan.faults.SwitchOff(WithLastingForms(faults.off));
  // A slow leader keeps its followers, and may answer later than the client's library ever waits.
  plan.faults.SwitchOff({FaultKind::kLastingSlowNode});
  if (!faults.power_failures) plan.faults.SetRate({FaultKind::kKill, kMillion});
  plan.majority_progresses = keys.progress == ProgressKey::kConnectedMajority;
  if (!plan.majority_progresses) {
    plan.faults.SwitchOff({kLastingFaults.begin(), kLastingFaults.end()});
    plan.faults.SwitchOff({FaultKind::kLastingStop, FaultKind::kLastingHungDisk});
  }
  for (const RoleKeys& role : keys.roles) {
    const std::size_t first = plan.spared.size();
    plan.spared.insert(plan.spared.end(), role.count, SparedBy(role.faults));
    if (loses_minority && role.count >= 3 && !plan.spared.back().Has(FaultKind::kCrash)) {
      plan.roles_that_lose_minority.push_back(ReplicaSet::First(plan.spared.size()) -
                                              ReplicaSet::First(first));
      plan.budget.crashes += (role.count - 1) / 2;
    }
    if (role.faults != RoleFaultKeys()) plan.spared_roles.push_back(DescribeRole(role));
  }
}

}  // namespace stampede::binaries
