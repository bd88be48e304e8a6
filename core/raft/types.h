// The numbers and enumerations of Raft: Ongaro and Ousterhout, "In Search of an Understandable
// Consensus Algorithm", 2014, "the paper" in this folder; and Ongaro, "Consensus: Bridging Theory
// and Practice", 2014, "the thesis".
#ifndef STAMPEDE_CORE_RAFT_TYPES_H_
#define STAMPEDE_CORE_RAFT_TYPES_H_

#include <array>
#include <cstdint>
#include <string_view>

#include "stampede/core/values/number.h"

namespace stampede::raft {

using Term = Number<struct TermTag>;
using Index = Number<struct IndexTag>;  // the place of an entry in the log, from 1
using Round = Number<struct RoundTag>;  // numbers a leader's messages; answers repeat it

enum class Role : std::uint8_t {
  kFollower,
  kPreCandidate,  // asks whether others would vote for it
  kCandidate,
  kLeader,
};
constexpr auto EnumNames(Role) {
  return std::to_array<std::string_view>({"follower", "pre-candidate", "candidate", "leader"});
}

enum class Timer : std::uint8_t {
  kElection,   // follower or candidate: stand; leader: is a majority still there?
  kSilence,    // follower: the leader has been silent for so long that another may be elected
  kHeartbeat,  // leader: send to all; candidate: ask again
  kApply,      // the state machine has executed the pending entries (knob slow-machine)
  kInstall,    // the state machine has installed a snapshot (knob slow-machine)
  kRetry,      // client: no answer yet
};
constexpr auto EnumNames(Timer) {
  return std::to_array<std::string_view>(
      {"election", "silence", "heartbeat", "apply", "install", "retry"});
}

// How a leader answers operations that change nothing.
enum class ReadMode : std::uint8_t {
  kIndex,  // from its own state, once a majority has confirmed that it still leads
  kLease,  // from its own state, while the clocks rule out another leader
  kLog,    // through the log, like any other operation
};
constexpr auto EnumNames(ReadMode) {
  return std::to_array<std::string_view>({"index", "lease", "log"});
}

// Ways in which a run may be unusual.
enum class Knob : std::uint8_t {
  kSlowMachine,     // executing entries or installing a snapshot takes time
  kSmallSteps,      // one entry per message; a new leader sends from its first uncommitted entry
  kPatientLeaders,  // a leader seldom checks whether it has a majority
  kLoudClients,     // a client sends each request to all replicas at once
  kEagerSnapshots,  // a replica takes a snapshot as often as it can
};
constexpr auto EnumNames(Knob) {
  return std::to_array<std::string_view>(
      {"slow-machine", "small-steps", "patient-leaders", "loud-clients", "eager-snapshots"});
}

// Points of the protocol that runs should reach.
enum class Mark : std::uint8_t {
  kCommitted,
  kLed,
  kVoteRefusedForLeader,
  kVoteRefusedForLog,
  kStaleVote,
  kAskedAgain,
  kMajorityLost,
  kTransferBegun,
  kTransferTold,
  kTransferGivenUp,
  kEntriesRefused,
  kConflictCut,
  kOlderTermWaits,
  kSnapshotTaken,
  kSnapshotSent,
  kSnapshotInstalled,
  kSnapshotNotNeeded,
  kTailKept,
  kGroupChanged,
  kJointGroupLeft,
  kLearnersAdded,
  kChangeRefused,
  kRemovedTold,
  kLeaderRemoved,
  kReadByQuorum,
  kReadByLease,
  kDuplicateSuppressed,
  kReplyResent,
  kDiskLost,
  kClientRetried,
};
constexpr auto EnumNames(Mark) {
  return std::to_array<std::string_view>({
      "operation committed",
      "leader elected",
      "vote refused, a leader is there",
      "vote refused, the log is behind",
      "stale vote ignored",
      "votes asked for again",
      "leader without a majority stepped down",
      "leadership transfer begun",
      "target of a transfer told to stand",
      "leadership transfer given up",
      "entries refused",
      "conflicting entries removed",
      "entry of an older term not counted",
      "snapshot taken",
      "snapshot sent",
      "snapshot installed",
      "snapshot not needed",
      "entries behind a snapshot kept",
      "group changed",
      "joint group left",
      "learners added",
      "change of the group refused",
      "removed replica told",
      "removed leader stepped down",
      "read confirmed by a majority",
      "read by a lease",
      "duplicate request suppressed",
      "reply sent again",
      "replica without its disk gave up its vote",
      "client retried",
  });
}

}  // namespace stampede::raft

#endif  // STAMPEDE_CORE_RAFT_TYPES_H_
