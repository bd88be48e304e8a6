// Protocol-independent descriptions of a replica's state and of the faults that replicas survive.
#ifndef STAMPEDE_CORE_REPLICA_SUMMARY_H_
#define STAMPEDE_CORE_REPLICA_SUMMARY_H_

#include <cstdint>
#include <optional>
#include <span>

#include "stampede/core/contract/clock_bounds.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/node_id.h"

namespace stampede {

// Generic invariants, adversaries and progress displays read only this summary of a replica. A
// protocol without logs or leaders leaves the fields for them at zero.
struct ReplicaSummary {
  std::uint64_t epoch = 0;         // grows when the membership changes; terms may then start over
  std::uint64_t term = 0;          // grows with every change of leader (a view, a ballot)
  bool member = true;              // belongs to the group of its epoch
  bool serving = false;            // takes part in normal operation
  bool leading = false;            // believes itself to be the leader
  bool recovering = false;         // lost its memory in a crash, and needs its peers to get it back
  std::uint64_t last = 0;          // length of its log
  std::uint64_t committed = 0;     // length of the prefix that it executed
  ReplicaSet voters = {};          // of the newest configuration that it knows to be committed
  ReplicaSet pending_voters = {};  // of a configuration that may replace that one
  std::optional<NodeId> vote = {};  // whom it has voted for in `term`; not a pre-vote
  STAMPEDE_FIELDS(ReplicaSummary, epoch, term, member, serving, leading, recovering, last,
                  committed, voters, pending_voters, vote)
};

// The `term` of a Paxos ballot, which keeps the order of ballots: round 3 of node 2 is term 302.
// REQUIRES: node < kNodesPerRound.
inline constexpr std::uint64_t kNodesPerRound = 100;
constexpr std::uint64_t TermOfBallot(std::uint64_t round, std::uint64_t node) {
  return round * kNodesPerRound + node;
}

// The faults under which a protocol promises safety and liveness. An adversary may plan them.
// A field that is left out is as it is for a protocol without a Budget.
struct FaultBudget {
  static constexpr int kAnyMinority = -1;
  int crashes = kAnyMinority;  // how many replicas may crash permanently
  bool restarts = true;        // any replica may crash and restart with its disk
  bool wipes = false;          // any replica may crash and restart with an empty disk
  bool client_crashes = true;  // clients may crash and restart without their state
  ClockBounds clocks = {};     // the allowed errors of node clocks
  int rots = 0;                // on how many replicas synced bytes of files may rot or go astray
  // How many replicas may lie (docs/byzantine.md). They count as crashed, and `crashes` is at least
  // this. All the others are a quorum.
  int byzantine = 0;
  // Timeouts grow until they outlast the network, so some runs have a latency of up to three
  // Timeouts (docs/liveness.md).
  bool adaptive_timeouts = false;
};

// What a protocol promises of its leaders while no fault strikes. The numbers count Timeouts; 0
// promises nothing. invariants/timeliness.h checks them.
struct LeaderBounds {
  // From the loss of a leader that had settled in, until another one leads.
  int failover = 0;
  // The longest time without a leader after any faults, with all that replicas have backed off.
  int leaderless = 0;
  bool stays = false;  // a leader that has settled in stays
};

// The replicas that are currently out of service.
struct ReplicaLosses {
  ReplicaSet crashed;          // permanently down
  ReplicaSet unavailable;      // down, permanently or not, or recovering
  ReplicaSet recovering = {};  // those of `unavailable` that are known to need their peers
};

namespace internal {

// What the fault model takes from a run, besides the protocol's declarations.
struct Reports {
  std::span<const ReplicaSummary> summaries = {};
  ReplicaSet restarted = {};
  ReplicaSet byzantine = {};
  ReplicaSet twins = {};  // the additional nodes
};

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_CORE_REPLICA_SUMMARY_H_
