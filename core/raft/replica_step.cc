// Rules for every message and every step, and writes to the disk.
#include "stampede/core/raft/replica_step.h"

#include <algorithm>
#include <concepts>

#include "stampede/core/keyed_random.h"
#include "stampede/core/values/visit.h"

namespace stampede::raft {

void ReplicaStep::Take() {
  internal::Visit([this](const auto& event) { On(event); }, input_.event);
  CheckState();
  Persist();
}

// At the first boot, all replicas are in term 1 and have voted for r0, so the cluster begins with a
// leader. After a restart, or if a scenario gives it one, a replica loads its disk. It then knows
// the commit index of the record, and learns later commits from the leader.
void ReplicaStep::On(const Boot<Raft>& boot) {
  const Record& disk = boot.disk;
  self_.disk = disk;
  self_.term = disk.started ? disk.term : Term(1);
  self_.vote = disk.started ? disk.vote : NodeId::Replica(0);
  // An empty disk at a restart: it was lost. (If disks do not fail, this replica crashed before it
  // had promised anything.)
  const bool lost = boot.incarnation > 0 && !disk.started && config_.disks_fail;
  self_.lost_vote = disk.lost || lost;
  if (lost) out_.Note(Mark::kDiskLost);
  if (disk.snapshot) {
    self_.snapshot = disk.snapshot;
    self_.commit = self_.applied = disk.snapshot.index();
    self_.machine = disk.snapshot->machine;
    self_.sessions = disk.snapshot->sessions;
    self_.epoch = disk.snapshot->group_at;
  }
  self_.log = disk.log;
  const GroupEntry latest = GroupUpTo(last());
  self_.group = latest.group;
  self_.group_at = latest.index;
  CommitUpTo(disk.commit);
  if (boot.incarnation == 0 && !disk.started && id_ == NodeId::Replica(0)) return Lead();
  SetElectionTimer();
  if (boot.incarnation == 0 || !MayHaveGrantedLease()) return;
  self_.hears_leader = true;
  out_.SetTimer(Timer::kSilence, config_.election_timeout);
}

// A replica may have answered a leader just before it crashed, and a lease may rely on the answer:
//   1. r0 leads and reaches only r1. r2 asks for pre-votes, and r1 refuses.
//   2. r1 answers a heartbeat, crashes and restarts. If it voted at once, r2 would lead and commit.
//   3. A client asks r0, whose lease has not ended.
bool ReplicaStep::MayHaveGrantedLease() const {
  return config_.reads == ReadMode::kLease && !Planted(Defect::kRestartForgetsTheLease);
}

void ReplicaStep::On(const Receive<Raft>& receive) {
  internal::Visit(
      [&]<class M>(const M& message) {
        if constexpr (!std::same_as<M, Reply>) {
          if constexpr (std::same_as<M, Appended>) {
            if (OverlooksTermOf(message)) return;
            CountOldAnswer(receive.from, message);
          }
          if constexpr (std::same_as<M, TimeoutNow>) {
            if (ObeysOldOrder(message)) return On(receive.from, message);
          }
          // RequestVote and Vote have their own rules for terms.
          if constexpr (requires { message.term; } && !std::same_as<M, Vote>) {
            if (!IsOfThisTerm(receive.from, message.term)) return;
          }
          On(receive.from, message);
        }
      },
      receive.message);
}

// Section 5.1: a message of a later term makes this replica a follower in that term. The sender of
// a stale message is told the present term: if it still leads an earlier term, it steps down.
bool ReplicaStep::IsOfThisTerm(NodeId from, Term term) {
  if (term < self_.term) {
    Send(from, Appended{self_.term, Round(0), false, Index(0), Index(0)});
    return false;
  }
  HearOfTerm(term);
  return true;
}

// True only with the planted change. It is harmless where reads ask a majority: the leader steps
// down when it has something to send, or when a majority no longer answers.
bool ReplicaStep::OverlooksTermOf(const Appended& answer) const {
  return Planted(Defect::kHeartbeatAnswersDoNotEndATerm) && IsLeader() &&
         answer.term > self_.term && self_.commit == last();
}

// Does something only with the planted defect. Rounds count from 1 in each term:
//   1. r1 answers round 2 of r0 in term 1. The answer is late, and arrives when r0 leads term 2.
//   2. r1 leads term 3 and commits. r0 does not hear of it.
//   3. A client asks r0, which begins round 2. If the old answer counted, r0 would read at once.
void ReplicaStep::CountOldAnswer(NodeId from, const Appended& answer) {
  if (!Planted(Defect::kOldTermConfirmsReads)) return;
  if (IsLeader() && answer.term < self_.term) CountAnswer(from, answer.round);
}

// True only with the planted defect. Only the leader that gave the order has given up its lease:
//   1. r0 tells r1 twice to stand, in term 1. One of the messages is late.
//   2. r0 leads term 3, and has a lease.
//   3. If r1 obeyed now, r2 would vote for it though it hears r0, and r0 would read a stale state.
bool ReplicaStep::ObeysOldOrder(const TimeoutNow& order) const {
  return Planted(Defect::kObeysAnOldTimeoutNow) && order.term < self_.term;
}

// Keeps `hears_leader`: a replica supports its leader for an election timeout. See ExtendLease().
void ReplicaStep::HearOfTerm(Term term) {
  if (term <= self_.term) return;
  self_.term = term;
  self_.vote.reset();
  BecomeFollower();
}

void ReplicaStep::On(const Expire<Raft>& expire) {
  switch (expire.timer) {
    case Timer::kElection: return OnElectionTimer();
    case Timer::kSilence: return ForgetLeader();
    case Timer::kHeartbeat:
      if (!IsLeader()) {
        out_.Note(Mark::kAskedAgain);
        return AskForVotes();
      }
      out_.SetTimer(Timer::kHeartbeat, config_.heartbeat);
      BeginLease();
      return Replicate();
    case Timer::kApply: return OnApplyTimer();
    case Timer::kInstall: Install(std::exchange(self_.installing, Snapshot())); return;
    case Timer::kRetry: return;  // only clients use this timer
  }
}

// --- The disk ------------------------------------------------------------------------------------

// Term, vote and log are durable before any message reveals them (figure 2: persistent state): the
// write precedes everything that this step sends with Send(). A leader's SendNow() messages leave
// during the write (the thesis, section 10.2.1). They do not depend on it: the leader's term was
// durable before its election, and its own copy of an entry counts only when the write is done.
void ReplicaStep::Persist() {
  Record& disk = self_.disk;
  const bool current = disk.started && disk.term == self_.term && disk.vote == VoteToWrite() &&
                       disk.lost == self_.lost_vote && disk.snapshot == self_.snapshot &&
                       disk.log == self_.log && disk.commit >= self_.epoch;
  if (current) return;
  const bool votes_anew = disk.term != self_.term && self_.vote.has_value();
  disk = {true,           self_.lost_vote, self_.term,  VoteToWrite(),
          self_.snapshot, self_.log,       self_.commit};
  const bool in_two = votes_anew && WritesTermFirst();
  const SyncToken term_alone = in_two ? ++self_.syncs : SyncToken();
  self_.writes.push_back({++self_.syncs, last()});
  out_.PersistFirst(disk, self_.syncs);
  if (!in_two) return;
  Record without_vote = disk;
  without_vote.vote.reset();
  out_.PersistFirst(std::move(without_vote), term_alone);
}

// True only with the planted change. It is harmless: a crash between both writes costs a vote that
// nobody has heard of.
bool ReplicaStep::WritesTermFirst() const {
  return Planted(Defect::kTermAndVoteInTwoWrites);
}

// A replica that forgets its vote in a crash could vote twice in a term:
//   1. r1 and r2 stand for term 2. r0 votes for r1, and r1 leads.
//   2. r0 crashes and starts again, in term 2.
//   3. r0 votes for r2, and r2 leads term 2, too.
std::optional<NodeId> ReplicaStep::VoteToWrite() const {
  return Planted(Defect::kVoteNotDurable) ? std::nullopt : self_.vote;
}

// A write is durable. Now a candidate's own vote counts, as does a leader's own copy of the
// entries.
void ReplicaStep::On(const Synced& synced) {
  while (!self_.writes.empty() && self_.writes.front().token <= synced.token) {
    if (IsLeader()) PeerOf(id_).match = std::max(PeerOf(id_).match, self_.writes.front().last);
    self_.writes.erase(self_.writes.begin());
  }
  if (IsLeader()) return CommitOnMajority();
  if (self_.role != Role::kCandidate || !self_.writes.empty()) return;
  self_.votes.Add(id_);
  CountVotes();
}

// Asserts what must hold for every replica between two steps.
void ReplicaStep::CheckState() {
  out_.Assert(self_.applied <= self_.commit, "only what is committed is executed");
  out_.Assert(self_.commit <= last(), "only what the log holds is committed");
  out_.Assert(self_.snapshot.index() <= self_.applied, "a snapshot holds what was executed");
}

Duration ReplicaStep::AtLeast(Duration least) const {
  return least + Duration(Between(input_.entropy, 0, least.microseconds()));
}

}  // namespace stampede::raft
