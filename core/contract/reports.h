// Optional members of a protocol: what its replicas report to the checks and to the summary of a
// hunt (docs/node-reports.md).
//
// static ReplicaSummary Summarize(const Context<P>&, const Replica&)
//     Default: the replica is serving, in term 0.
// static constexpr Guarantees kGuarantees
// static constexpr Guarantees kWaives
//     The guarantees whose violation fails a run, as in {Guarantee::kMonotonicTerms}, and those
//     that are not checked. Violating any other makes the result undecided
//     (core/reports/guarantees.h). Default: none.
// static ReplicaSet MembersOf(const Replica&)
//     For changing membership: the members of the replica's group. If P also has Pending, a replica
//     must not remain a member of an earlier epoch after healing. Default: all replicas.
// static std::uint64_t StateDigest(const Replica&)
//     Also usable without a log: after healing, the replicas of a group that are up must reach the
//     same digest. With SameStates among the invariants, the digests at one `committed` must agree
//     after every step. Default: they need not agree.
// static bool KeepsTerm(const Cluster<P>&)
//     Whether a replica makes its term durable before other nodes hear of it. Default: no.
// struct ObservableState, and static ObservableState Observe(const Replica&)
//     A few numbers, compared with ==, that cover all replica state which invariants read. A step
//     that leaves them unchanged is not checked. Default: every step is checked.
// static constexpr std::string_view kTitle
//     Default: kName.
// enum class Mark, with EnumNames
//     Points of the protocol that runs should reach. Effects::Note records them, some with a
//     number. A hunt lists the marks that no run reached, and fails on them with --require.
//     Default: none.
// kHighlights, a range of pairs of mark and label
//     The marks that the progress line counts. Default: none.
// enum class Status, with EnumNames, and static Status StatusOf(const Replica&)
//     Runs count the changes of status. Default: none.
#ifndef STAMPEDE_CORE_CONTRACT_REPORTS_H_
#define STAMPEDE_CORE_CONTRACT_REPORTS_H_

#include <concepts>

#include "stampede/core/enum_names.h"
#include "stampede/core/internal/protocol_access.h"
#include "stampede/core/replica_summary.h"

namespace stampede {

// Whether P names the status of its replicas.
template <class P>
inline constexpr bool kHasStatus = requires(const typename P::Replica& replica) {
  typename P::Status;
  { P::StatusOf(replica) } -> NamedEnum;
};

// Whether P defines Summarize.
template <class P>
inline constexpr bool kHasSummary = requires(const Context<P>& context,
                                             const typename P::Replica& replica) {
  { P::Summarize(context, replica) } -> std::same_as<ReplicaSummary>;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_REPORTS_H_
