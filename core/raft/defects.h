// Planted defects: known bugs of real implementations that can be switched on, one at a time. Some
// reported bugs turned out to be harmless, and no check may report them. Each defect is inside the
// function that takes the decision, guarded by Planted(). docs/raft-bugs.md is their catalogue.
#ifndef STAMPEDE_CORE_RAFT_DEFECTS_H_
#define STAMPEDE_CORE_RAFT_DEFECTS_H_

#include <array>
#include <cstdint>
#include <string_view>

#include "stampede/core/defect.h"

namespace stampede::raft {

enum class Defect : std::uint8_t {
  kNone,
  kVoteForgottenOnStepDown,
  kOldVoteCounts,
  kVoteNotDurable,
  kAnswersVoteBeforeItIsDurable,
  kLostMetaMeansTerm0,
  kVotesWithoutComparingLogs,
  kComparesTermAndIndexApart,
  kTermFromSnapshot,
  kSnapshotTermForgotten,
  kRepeatedRequestRefused,
  kLeaderCampaigns,
  kPreVoteNeverTeachesTheTerm,
  kPreCandidateKeepsItsLeader,
  kPreVoteIgnoresTheLog,
  kLeaderGrantsPreVote,
  kTransferToANodeThatStillWrites,
  kCommitsOlderTerm,
  kCommitIndexFalls,
  kCommitsBeyondMatch,
  kMissingTermIsZero,
  kCommitSearchStopsAtOldTerm,
  kAcknowledgesBeforeWrite,
  kAcknowledgesWholeLog,
  kMatchIndexFalls,
  kLearnersAloneCommit,
  kDemotedLeaderCountsItself,
  kAnswersClientWithoutCommit,
  kHeartbeatTruncates,
  kConflictDropsAllUncommitted,
  kRefusalNamesTooHighIndex,
  kConflictSearchGivesUp,
  kPreviousZeroAlwaysMatches,
  kAppliedFallsAfterSnapshot,
  kOldGroupFromSnapshot,
  kWaitsForExactlyThatIndex,
  kStandsWhileInstalling,
  kChangeBeforeCommitInTerm,
  kTwoChangesAtOnce,
  kCampaignsWithUnappliedGroup,
  kJointGroupNeverLeft,
  kRemovedNodeMayNotStand,
  kJoinerObeysAnOldGroup,
  kReadsWithoutQuorum,
  kReadConfirmedByOldHeartbeat,
  kLeaseWithoutCheckQuorum,
  // Harmless.
  kHalfIsEnough,
  kSnapshotKeepsConflictingTail,
  kTermAndVoteInTwoWrites,
  kHeartbeatAnswersDoNotEndATerm,
};
constexpr auto EnumNames(Defect) {
  return std::to_array<std::string_view>({
      "none",
      "vote-forgotten-on-step-down",
      "old-vote-counts",
      "vote-not-durable",
      "answers-vote-before-it-is-durable",
      "lost-meta-means-term-0",
      "votes-without-comparing-logs",
      "compares-term-and-index-apart",
      "term-from-snapshot",
      "snapshot-term-forgotten",
      "repeated-request-refused",
      "leader-campaigns",
      "pre-vote-never-teaches-the-term",
      "pre-candidate-keeps-its-leader",
      "pre-vote-ignores-the-log",
      "leader-grants-pre-vote",
      "transfer-to-a-node-that-still-writes",
      "commits-older-term",
      "commit-index-falls",
      "commits-beyond-match",
      "missing-term-is-zero",
      "commit-search-stops-at-old-term",
      "acknowledges-before-write",
      "acknowledges-whole-log",
      "match-index-falls",
      "learners-alone-commit",
      "demoted-leader-counts-itself",
      "answers-client-without-commit",
      "heartbeat-truncates",
      "conflict-drops-all-uncommitted",
      "refusal-names-too-high-index",
      "conflict-search-gives-up",
      "previous-zero-always-matches",
      "applied-falls-after-snapshot",
      "old-group-from-snapshot",
      "waits-for-exactly-that-index",
      "stands-while-installing",
      "change-before-commit-in-term",
      "two-changes-at-once",
      "campaigns-with-unapplied-group",
      "joint-group-never-left",
      "removed-node-may-not-stand",
      "joiner-obeys-an-old-group",
      "reads-without-quorum",
      "read-confirmed-by-old-heartbeat",
      "lease-without-check-quorum",
      "half-is-enough",
      "snapshot-keeps-conflicting-tail",
      "term-and-vote-in-two-writes",
      "heartbeat-answers-do-not-end-a-term",
  });
}

// All defects except kNone, with what each does wrong and where it was reported.
const std::array<DefectInfo, EnumNames(Defect{}).size() - 1>& DefectList();

}  // namespace stampede::raft

#endif  // STAMPEDE_CORE_RAFT_DEFECTS_H_
