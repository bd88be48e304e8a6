#include "stampede/sim/engine/coverage.h"

#include <cstddef>

namespace stampede {

void AnyCoverageCounter::Start(const NodeSlots& slots, const ProtocolFacts& facts,
                               const ClusterLayout& layout) {
  slots_ = slots;
  symptoms_ = {};
  statuses_ = facts.statuses.size();
  counts_.marks.assign(facts.marks.size(), 0);
  counts_.measures.assign(facts.marks.size(), {});
  counts_.received.assign(facts.vocabulary.messages.size(), 0);
  counts_.transitions.assign(statuses_ * statuses_, 0);
  counts_.struck.assign(StruckCells(statuses_), 0);
  vocabulary_ = &facts.vocabulary;
  counts_.timers.assign(2 * facts.vocabulary.timers.size(), 0);
  counts_.crash_points.assign(CrashPointCells(facts.vocabulary), 0);
  const std::span<const LayoutRole> roles = facts.vocabulary.roles;
  counts_.by_role.assign(RoleCells(roles.size()), 0);
  counts_all_ = statuses_ > 0 || !roles.empty();
  if (roles.empty()) return;
  for (const ReplicaGroup group : layout) {
    // Rows with one name count as the first of them.
    const auto row = std::ranges::find(roles, group.role->name, &LayoutRole::name) - roles.begin();
    for (const NodeId id : group.members())
      role_at_[id.index()] =
          static_cast<std::uint16_t>(static_cast<std::size_t>(row) * kFaultsOfRole);
  }
}

void AnyCoverageCounter::OnMessageFault(NodeId from, NodeId to, const MessageFault& fault,
                                        const Replicas& replicas) {
  if (!counts_all_) return;
  const auto count = [&](bool strikes, StruckBy by) {
    if (!strikes) return;
    Count(by, slots_.SlotOf(from), replicas);
    Count(by, slots_.SlotOf(to), replicas);
  };
  count(fault.drop, StruckBy::kDrop);
  count(fault.duplicate, StruckBy::kDuplicate);
  count(fault.delay != Duration(), StruckBy::kDelay);
  count(fault.hold, StruckBy::kHold);
}

void AnyCoverageCounter::OnCrash(std::size_t slot, DiskLoss loss, Duration down,
                                 const Replicas& replicas, bool is_writing) {
  if (slot >= slots_.replicas) return;
  if (loss == DiskLoss::kEverything) ++counts_.by_role[role_at_[slot] + kWipesOfRole];
  if (is_writing && (loss == DiskLoss::kTorn || loss == DiskLoss::kGarbled))
    ++counts_.by_role[role_at_[slot] + kTearsOfRole];
  Count(down == Duration() ? StruckBy::kCrash : StruckBy::kRestart, slot, replicas);
  if (loss == DiskLoss::kUnsynced || loss == DiskLoss::kNothing || loss == DiskLoss::kKilled)
    return;
  Count(StruckBy::kDiskLoss, slot, replicas);
}

// Most nodes have no fault in most windows.
void AnyCoverageCounter::OnFaults(const FaultState& faults, const FaultState& before,
                                  const Replicas& replicas) {
  if (!counts_all_) return;
  for (std::size_t slot = 0; slot < slots_.replicas; ++slot) {
    if (faults.node(slot).IsNone()) [[likely]]
      continue;
    if (IsUp(slot, replicas)) CountNew(slot, faults.node(slot), before.node(slot), replicas);
  }
  if (!faults.SameCuts(before)) CountNewCuts(faults, before, replicas);
  for (const auto& link : faults.slow_links()) {
    if (before.SlownessOf(link.from, link.to) >= link.by) continue;
    for (const std::size_t end : {link.from, link.to}) {
      if (IsUp(end, replicas)) Count(StruckBy::kSlowLink, end, replicas);
    }
  }
}

void AnyCoverageCounter::OnHeal(const FaultState& lasting, const Replicas& replicas) {
  if (lasting.IsNone()) return;
  for (std::size_t slot = 0; slot < slots_.replicas; ++slot) {
    bool struck = lasting.node(slot) != NodeFaults();
    for (std::size_t other = 0; other < slots_.nodes(); ++other) {
      struck |= lasting.IsCut(slot, other) || lasting.IsCut(other, slot) ||
                lasting.SlownessOf(slot, other) != Duration() ||
                lasting.SlownessOf(other, slot) != Duration();
    }
    if (struck && IsUp(slot, replicas)) Count(StruckBy::kLasting, slot, replicas);
  }
}

[[gnu::always_inline]] inline void AnyCoverageCounter::Count(StruckBy fault, std::size_t slot,
                                                             const Replicas& replicas) {
  if (slot >= slots_.replicas) return;
  ++counts_.by_role[role_at_[slot] + static_cast<std::size_t>(fault)];
  if (statuses_ == 0) return;
  std::uint64_t* const row =
      counts_.struck.data() + static_cast<std::size_t>(fault) * StruckColumns(statuses_);
  ++row[replicas.status(slot)];
  if (replicas.summaries[slot].leading) ++row[statuses_];
}

void AnyCoverageCounter::CountNew(std::size_t slot, const NodeFaults& is, const NodeFaults& was,
                                  const Replicas& replicas) {
  const auto count = [&](bool begins, StruckBy by) {
    if (begins) Count(by, slot, replicas);
  };
  count(is.paused && !was.paused, StruckBy::kPause);
  count(is.slow > was.slow, StruckBy::kSlowNode);
  count(is.disk_slow > was.disk_slow, StruckBy::kSlowDisk);
  count(is.disk_full && !was.disk_full, StruckBy::kFullDisk);
  count(is.clock_rate != was.clock_rate && is.clock_rate != std::int64_t{kMillion},
        StruckBy::kClockDrift);
  count(is.clock_jump != Duration(), StruckBy::kClockJump);
}

void AnyCoverageCounter::CountNewCuts(const FaultState& faults, const FaultState& before,
                                      const Replicas& replicas) {
  ReplicaSet one_way;
  ReplicaSet both_ways;
  faults.ForEachNewCut(before, [&](std::size_t from, std::size_t to) {
    ReplicaSet& struck = faults.IsCut(to, from) ? both_ways : one_way;
    for (const std::size_t end : {from, to}) {
      if (IsUp(end, replicas)) struck.Add(slots_.IdOf(end));
    }
  });
  for (const NodeId id : one_way) Count(StruckBy::kCut, slots_.SlotOf(id), replicas);
  for (const NodeId id : both_ways) Count(StruckBy::kPartition, slots_.SlotOf(id), replicas);
}

}  // namespace stampede
