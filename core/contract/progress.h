// Determines which replicas must make progress while some faults last.
#ifndef STAMPEDE_CORE_CONTRACT_PROGRESS_H_
#define STAMPEDE_CORE_CONTRACT_PROGRESS_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "stampede/core/connectivity.h"
#include "stampede/core/protocol.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede {

// What a run demands of the protocol, mostly after healing.
struct LivenessDemand {
  Duration bound;  // time allowed for recovery
  // Every client must be answered, even if the protocol promises no progress.
  bool progress = false;
  StatedGuarantees guarantees = {};  // besides the protocol's own

  template <class P>
  internal::GuaranteeWatch WatchOf() const {
    return internal::GuaranteeWatch(kGuaranteesOf<P>.With(guarantees));
  }
};

// The parts of the post-recovery check (sim/post_recovery/post_recovery_check.h). They are disabled
// like invariants, but their violations have the names of the liveness invariants.
inline constexpr std::string_view kExamName = "exam";  // all three
inline constexpr std::string_view kExamRestName = "exam-rest";
inline constexpr std::string_view kExamAnswersName = "exam-answers";
inline constexpr std::string_view kExamWritesName = "exam-writes";
// Those names are in stored files. The manual and hints use these, and both are accepted.
constexpr std::string_view DisplayNameOfCheck(std::string_view name) {
  if (name == kExamName) return "post-recovery";
  if (name == kExamRestName) return "post-recovery-idle";
  if (name == kExamAnswersName) return "post-recovery-responses";
  return name == kExamWritesName ? "post-recovery-writes" : name;
}
constexpr bool IsOfExam(std::string_view name) {
  const auto is = [name](std::string_view part) {
    return name == part || name == DisplayNameOfCheck(part);
  };
  return is(kExamName) || is(kExamRestName) || is(kExamAnswersName) || is(kExamWritesName);
}
// For how many timeouts the exam watches that something stays true.
inline constexpr std::uint32_t kTimeoutsOfRest = 10;

// What the exam watches in a cluster that has recovered.
struct Agreement {
  bool is_promised = false;  // progress, under the faults that last
  ReplicaSet replicas = {};  // that must make progress
  bool differs = false;      // the digests of some of them. Logs may differ, and have their checks
  std::uint64_t digest = 0;  // of all of them; 0 if they are not compared

  // Adds replicas that must agree with each other.
  void Add(ReplicaSet members, const auto& digest_of) {
    if (members.size() < 2) return;
    const std::uint64_t first = digest_of(*members.begin());
    for (const NodeId id : members) differs = differs || digest_of(id) != first;
    digest = digest * 0x9E37'79B9'7F4A'7C15 + first;
  }
};

namespace internal {

// The newest `voters` that a replica in `among` reports; empty if none reports any.
ReplicaSet NewestVoters(std::span<const ReplicaSummary> summaries, ReplicaSet among);

// Whether each group keeps a majority of its newest committed voters, and of any pending ones.
bool KeepsVoterMajorities(const ClusterLayout& layout, std::span<const ReplicaSummary> summaries,
                          const ReplicaLosses& losses);

// Adds what the replicas report to `losses`.
ReplicaLosses WithReports(ReplicaLosses losses, const Reports& reports);

}  // namespace internal

// WithinFaultModel() for a run in which the replicas report this.
template <class P>
bool WithinFaultModel(const Cluster<P>& cluster, std::span<const typename P::Replica> replicas,
                      const ReplicaLosses& losses, const internal::Reports& reports) {
  const ReplicaLosses all = internal::WithReports(losses, reports);
  return WithinFaultModel<P>(cluster, replicas, all) &&
         internal::KeepsVoterMajorities(cluster.layout(), reports.summaries, all);
}

// The members of the newest configuration known to a replica in `up`: from MembersOf, or else from
// the reported `voters`.
template <class P>
ReplicaSet NewestMembers(std::span<const typename P::Replica> replicas,
                         std::span<const ReplicaSummary> summaries, ReplicaSet up) {
  if constexpr (internal::has::MembersOf<P>) {
    ReplicaSet members;
    std::uint64_t newest = 0;
    for (const NodeId id : up) {
      const std::uint64_t epoch = summaries[id.index()].epoch;
      if (epoch < newest) continue;
      newest = epoch;
      members = P::MembersOf(replicas[id.index()]);
    }
    return members;
  } else {
    const ReplicaSet voters = internal::NewestVoters(summaries, up);
    return voters.empty() ? ReplicaSet::First(replicas.size())
                          : voters & ReplicaSet::First(replicas.size());
  }
}

// The same, group by group. A group that is all down keeps all its replicas.
template <class P>
ReplicaSet NewestMembers([[maybe_unused]] const Cluster<P>& cluster,
                         std::span<const typename P::Replica> replicas,
                         std::span<const ReplicaSummary> summaries, ReplicaSet up) {
  if constexpr (!kHasLayout<P> && !kHasParts<P>) {
    return NewestMembers<P>(replicas, summaries, up);
  } else {
    ReplicaSet all;
    for (const ReplicaGroup group : cluster.layout()) {
      ReplicaSet members;
      if constexpr (kHasParts<P>) {
        members = internal::NewestVoters(summaries, up & group.members()) & group.members();
        if (members.empty())
          members = internal::kAdapterOf<P>.newest_members(cluster, group, replicas, up);
      } else {
        members = NewestMembers<P>(replicas, summaries, up & group.members()) & group.members();
      }
      all = all | (members.empty() ? group.members() : members);
    }
    return all;
  }
}

// The running replicas of `core`, plus the replicas that are in touch with every replica of `core`.
inline ReplicaSet InTouchWithAll(ReplicaSet core, const Connectivity& connectivity) {
  ReplicaSet attached = core & connectivity.running();
  for (const NodeId id : connectivity.running()) {
    if ((core - connectivity.InTouchWith(id)).empty()) attached.Add(id);
  }
  return attached;
}

// The `members` that must eventually make progress; empty if the protocol promises nothing. If the
// network is whole, these are all running members. Otherwise `can_progress` chooses them as if the
// `recovering` replicas were down. Recovering members in touch with all running replicas are added.
ReplicaSet ProgressingAmong(ReplicaSet members, ReplicaSet recovering,
                            const Connectivity& connectivity,
                            absl::FunctionRef<ReplicaSet(const Connectivity&)> can_progress);
template <class P>
ReplicaSet ProgressingReplicas(const Cluster<P>& cluster, ReplicaSet members, ReplicaSet recovering,
                               const Connectivity& connectivity,
                               std::span<const ReplicaSummary> summaries = {}) {
  return ProgressingAmong(members, recovering, connectivity, [&](const Connectivity& links) {
    return CanProgress<P>(cluster, members, links, summaries);
  });
}

// What the fault model has to allow if only `core` makes progress. A replica outside `core` counts
// as crashed unless it is in touch with all of `core`.
ReplicaLosses LossesBesides(ReplicaSet core, std::size_t replicas, ReplicaSet recovering,
                            const Connectivity& connectivity);

// Whether the protocol promises that `core` makes progress.
template <class P>
bool PromisesProgress(const Cluster<P>& cluster, std::span<const typename P::Replica> replicas,
                      ReplicaSet core, ReplicaSet recovering, const Connectivity& connectivity,
                      const internal::Reports& reports = {}) {
  return (connectivity.whole() || !core.empty()) &&
         WithinFaultModel<P>(cluster, replicas,
                             LossesBesides(core, replicas.size(), recovering, connectivity),
                             reports);
}

// The replicas of `among` that have lost their memory and not yet recovered it.
inline ReplicaSet Recovering(std::span<const ReplicaSummary> summaries, ReplicaSet among) {
  ReplicaSet recovering;
  for (const NodeId id : among) {
    if (summaries[id.index()].recovering) recovering.Add(id);
  }
  return recovering;
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_PROGRESS_H_
