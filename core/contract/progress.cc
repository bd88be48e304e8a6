#include "stampede/core/contract/progress.h"

#include <cstddef>
#include <tuple>

namespace stampede {
namespace internal {

ReplicaSet NewestVoters(std::span<const ReplicaSummary> summaries, ReplicaSet among) {
  const auto age = [](const ReplicaSummary& of) {
    return std::tie(of.epoch, of.committed, of.term, of.leading);
  };
  const ReplicaSummary* newest = nullptr;
  for (const NodeId id : among& ReplicaSet::First(summaries.size())) {
    const ReplicaSummary& summary = summaries[id.index()];
    if (!summary.voters.empty() && (newest == nullptr || age(summary) > age(*newest)))
      newest = &summary;
  }
  return newest == nullptr ? ReplicaSet() : newest->voters;
}

bool KeepsVoterMajorities(const ClusterLayout& layout, std::span<const ReplicaSummary> summaries,
                          const ReplicaLosses& losses) {
  for (const ReplicaGroup group : layout) {
    const ReplicaSet all = group.members() & ReplicaSet::First(summaries.size());
    const ReplicaSet committed = NewestVoters(summaries, all);
    if (committed.empty()) continue;
    ReplicaSet left = all - losses.crashed;
    if (!(losses.recovering & all).empty()) left = left - losses.unavailable;
    const auto has_majority = [left](ReplicaSet voters) {
      return voters.empty() || 2 * (voters & left).size() > voters.size();
    };
    // A leader may commit a change and be lost before the others hear of that. They then still need
    // a majority of the old voters.
    const ReplicaSet known = NewestVoters(summaries, left);
    if (!has_majority(committed) || !has_majority(known)) return false;
    for (const NodeId id : all) {
      // Nobody tells a removed replica what has become of its pending change.
      const ReplicaSummary& summary = summaries[id.index()];
      const bool is_current = (committed | known).Contains(id) || summary.voters == committed;
      if (is_current && !has_majority(summary.pending_voters)) return false;
    }
  }
  return true;
}

// A replica that is recovering at its first start has suffered no fault, so that excuses nothing.
ReplicaLosses WithReports(ReplicaLosses losses, const Reports& reports) {
  losses.crashed = (losses.crashed | reports.byzantine) - reports.twins;
  losses.unavailable = (losses.unavailable | reports.byzantine) - reports.twins;
  const ReplicaSet returning = losses.unavailable - losses.crashed;
  losses.recovering =
      losses.recovering | Recovering(reports.summaries, returning & reports.restarted);
  return losses;
}

}  // namespace internal

ReplicaSet ProgressingAmong(ReplicaSet members, ReplicaSet recovering,
                            const Connectivity& connectivity,
                            absl::FunctionRef<ReplicaSet(const Connectivity&)> can_progress) {
  const ReplicaSet running = connectivity.running();
  if (connectivity.whole()) return members & running;
  Connectivity without = connectivity;
  without.SetRunning(running - recovering);
  ReplicaSet core = can_progress(without);
  // A lossy link may help or harm, so the promise must hold with it and without.
  if (without.CutLossyLinks()) {
    const ReplicaSet also = can_progress(without);
    core = core & also;
  }
  if (core.empty()) return core;
  for (const NodeId id : members& running& recovering) {
    if (connectivity.InTouchWith(id) == running) core.Add(id);
  }
  return core;
}

ReplicaLosses LossesBesides(ReplicaSet core, std::size_t replicas, ReplicaSet recovering,
                            const Connectivity& connectivity) {
  ReplicaLosses losses;
  losses.crashed = ReplicaSet::First(replicas) - InTouchWithAll(core, connectivity);
  losses.unavailable = losses.crashed | recovering;
  return losses;
}

}  // namespace stampede
