// Optional members of a protocol: who must make progress after the faults heal, and how soon
// (docs/liveness.md).
//
// static Duration Timeout(const Cluster<P>&)
//     The longest time that a node normally waits before it reacts to a silent node. It scales
//     lasting faults, the time for which terms and leaders must stay stable, and the liveness
//     bound. Default: 100 ms.
// static absl::StatusOr<Duration> LivenessBound(const Cluster<P>&, Duration latency)
//     How long recovery after healing may take, if messages take up to `latency`; 30 s are always
//     allowed. An error says why these timers promise no liveness. A hunt then draws other timers,
//     or says that it does not check liveness. Default: UsualLivenessBound (liveness_bound.h).
// static ReplicaSet CanProgress(const Cluster<P>&, ReplicaSet members, const Connectivity&
//                               [, std::span<const ReplicaSummary>])
//     Under lasting faults: the replicas of `members` (the newest group) that must make progress
//     together; empty if nothing is promised. They must serve their clients, and their terms and
//     leaders must stop changing. core/connectivity.h has the usual conditions: ConnectedMajority
//     (the default) and LedMajority.
// static ReplicaSet NeededByClients(const Cluster<P>&, ReplicaSet progressing, ReplicaSet leaders)
//     Under lasting faults a client must be answered if it is in touch with all of these. Default:
//     the leaders if there are any, else all that make progress.
// static std::string_view Pending(const Context<P>&, const Replica&)
//     A duty that the replica has yet to do and must finish after healing ("let go of its log");
//     empty if it has none. Default: none.
// static constexpr bool kConverges
//     After healing, every member catches up with the `committed` of the others
//     (docs/node-reports.md). Default: only with a replicated log.
// static constexpr bool kRotatesLeaders
//     Terms advance even without faults, as in a blockchain. `stability` is then off, and replicas
//     converge by `committed`, not by their terms and states. Default: false.
// static LeaderBounds BoundsOfLeaders(const Cluster<P>&)
//     How many Timeouts a group may be without a leader, and whether a leader stays while no fault
//     strikes. Needs Summarize, and no layout. Default: nothing is promised.
// static bool MovesLeader(const Operation&)
//     Whether the operation may cost the leader its place: a transfer, a change of members. Those
//     bounds pause for it. Default: none does.
#ifndef STAMPEDE_CORE_CONTRACT_PROGRESS_H_
#define STAMPEDE_CORE_CONTRACT_PROGRESS_H_

#include "stampede/core/cluster.h"

namespace stampede {

// Whether P declares kConverges.
template <class P>
inline constexpr bool kConverges = requires {
  requires P::kConverges;
};

// Whether P declares kRotatesLeaders.
template <class P>
inline constexpr bool kRotatesLeaders = requires {
  requires P::kRotatesLeaders;
};

// Whether P has BoundsOfLeaders.
template <class P>
inline constexpr bool kBoundsLeaders = requires(const Cluster<P>& cluster) {
  P::BoundsOfLeaders(cluster);
};
// Whether P or one of its parts has.
template <class P>
inline constexpr bool kWatchesLeaders = kBoundsLeaders<P> || requires {
  requires P::kPartsBoundLeaders;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_PROGRESS_H_
