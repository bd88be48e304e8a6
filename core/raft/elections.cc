// Elections: the paper, sections 5.2 and 5.4.1. Pre-votes, leaders without a majority, and
// transfers: the thesis, sections 9.6, 6.2 and 3.10.
#include <utility>

#include "stampede/core/raft/replica_step.h"

namespace stampede::raft {

// A replica that hears no leader asks for pre-votes, unless it knows that it was removed.
void ReplicaStep::OnElectionTimer() {
  SetElectionTimer();
  if (IsLeader() && !LeaderStandsAgain()) return CheckQuorum();
  const bool removed = !self_.group.all().Contains(id_) && self_.group_at <= self_.epoch;
  if ((!removed || self_.blocks_election) && !IsInstalling()) AskForPreVotes();
}

// True only with the planted defect. The followers still hear their leader, so they refuse that
// same leader's vote request, and nobody leads.
bool ReplicaStep::LeaderStandsAgain() const {
  return Planted(Defect::kLeaderCampaigns);
}

// A leader steps down if no majority answers it. It cannot commit anything, and the others may have
// elected a new leader, which its clients do not look for while it stays leader.
void ReplicaStep::CheckQuorum() {
  ReplicaSet heard = std::exchange(self_.lead.heard, ReplicaSet());
  heard.Add(id_);
  GiveTransferUp();
  if (self_.group.IsMajority(heard)) return;
  out_.Note(Mark::kMajorityLost);
  BecomeFollower();
}

// --- Standing for election -----------------------------------------------------------------------

// A replica that is installing a snapshot is about to replace its log. It must not become a leader
// meanwhile: a leader's log only grows.
bool ReplicaStep::IsInstalling() const {
  return self_.installing && !Planted(Defect::kStandsWhileInstalling);
}

// Only voters stand for election, with two exceptions: see IsRemovalOpen() and NoteBlocking().
bool ReplicaStep::MayStand() const {
  if (HasLostItsVote() || IsInstalling()) return false;
  return self_.group.all_voters().Contains(id_) || IsRemovalOpen() || self_.blocks_election;
}

// Whether this replica is to be removed, and the change is not known as committed. Until then it
// may have to lead (the thesis, section 4.2.2), though its own vote does not count:
//   1. {r0 r1 r2} becomes {r0 r1 r3}. r0 and r2 hold the last step of the change.
//   2. r0 crashes. The logs of r1 and r3 are behind that of r2, so r2 does not vote for them.
//   3. If r2 does not stand, nobody leads.
bool ReplicaStep::IsRemovalOpen() const {
  if (Planted(Defect::kRemovedNodeMayNotStand) || self_.group_at <= self_.epoch) return false;
  return GroupUpTo(self_.epoch).group.all_voters().Contains(id_);
}

// A replica without a vote stands if a candidate counts on its vote and has an older log. It leads
// only until its first entry is committed: see FinishChange().
//   1. r1 has left {r0 r2 r3 r4}. r4 leads, and appends a change to {r0 r1 r2 r3} that nobody gets.
//   2. r2 leads the next term, sends its first entry to r1 alone, and crashes.
//   3. r0 and r3 need the vote of r4, whose log is newer. r4 needs that of r1, whose log is newer
//      still. If r1 does not stand, nobody leads.
void ReplicaStep::NoteBlocking(const RequestVote& request) {
  if (Planted(Defect::kRemovedNodeMayNotStand) || self_.group.all_voters().Contains(id_)) return;
  if (Planted(Defect::kOutsiderNeverStands)) return;
  if (!request.to_outsider && request.last < LastPlace()) self_.blocks_election = true;
}

// A replica raises its term only when a majority would vote for it. Otherwise a replica that was
// cut off would come back with a high term and depose a healthy leader.
void ReplicaStep::AskForPreVotes() {
  ForgetLeader();
  self_.role = Role::kPreCandidate;
  self_.told_to_stand = false;
  self_.votes.Clear();
  self_.votes.Add(id_);
  AskForVotes();
  CountVotes();
}

// The candidate's own vote counts when it is durable: see On(Synced).
void ReplicaStep::BeginElection(bool by_order) {
  self_.term = self_.term + 1;
  self_.vote = id_;
  self_.hears_leader = false;
  self_.role = Role::kCandidate;
  self_.told_to_stand = by_order;
  self_.votes.Clear();
  SetElectionTimer();
  AskForVotes();
}

// Asks all machines whose vote is missing, and asks again at each heartbeat interval. Non-voters
// are asked too: this replica's group may have been replaced, and then the new group's leader
// learns of this replica (see TellRemoved).
void ReplicaStep::AskForVotes() {
  const bool pre = self_.role == Role::kPreCandidate;
  if (!pre && self_.role != Role::kCandidate) return;
  out_.SetTimer(Timer::kHeartbeat, config_.heartbeat);
  const Term election = pre ? self_.term + 1 : self_.term;
  RequestVote request{election, LastPlace(), pre, self_.told_to_stand};
  for (const NodeId other : context_.all_replicas() - self_.votes) {
    request.to_outsider = !self_.group.all_voters().Contains(other);
    if (other != id_) Send(other, request);
  }
}

// --- Voting --------------------------------------------------------------------------------------

// A replica refuses its vote if it has a healthy leader (HearsLeader), if the term is stale or it
// has voted for another candidate (IsFreeToVoteFor), or if the candidate's log is behind
// (IsUpToDate). A pre-vote has the same conditions but promises nothing.
void ReplicaStep::On(NodeId from, const RequestVote& request) {
  TellRemoved(from);
  bool granted = false;
  if (HearsLeader() && !request.by_order) {
    out_.Note(Mark::kVoteRefusedForLeader);
  } else {
    if (!request.pre) HearOfTerm(request.election);
    granted = IsFreeToVoteFor(from, request.election) && IsUpToDate(request);
    NoteBlocking(request);
  }
  if (granted && !request.pre) {
    self_.vote = from;
    SetElectionTimer();
  }
  SendVote(from, Vote{self_.term, request.election, request.pre, granted});
}

// Whether this replica has a live leader (the thesis, section 4.2.3). A leader counts itself: it
// steps down when a majority no longer answers.
//   1. r0 leads r1 and r2. Its messages to r1 are lost, and r1 asks for pre-votes.
//   2. r2 hears r0 and refuses. If r0 said yes, r1 would have two of three, and depose r0.
// If r2 said yes, r1 could lead while r0 still reads from the lease that r2 has renewed.
bool ReplicaStep::HearsLeader() const {
  if (IsLeader()) return !Planted(Defect::kLeaderGrantsPreVote);
  if (config_.reads == ReadMode::kLease && Planted(Defect::kVotesUnderALease)) return false;
  return self_.hears_leader;
}

// A replica that asks for pre-votes forgets its leader. If r1 and r2 both kept r0, which is cut
// off, as their leader, each would refuse the other's request for ever.
void ReplicaStep::ForgetLeader() {
  if (Planted(Defect::kPreCandidateKeepsItsLeader)) return;
  self_.hears_leader = false;
}

// One vote in each term, first come, first served (section 5.2). A request of an earlier term is
// stale: the sender may not know who was elected since. In a later term this replica has not voted
// yet. (Only a pre-vote can name a later term here.) In its own term, a replica grants its vote to
// the same candidate again, because the first answer may have been lost.
bool ReplicaStep::IsFreeToVoteFor(NodeId candidate, Term election) const {
  if (HasLostItsVote() || RefusesStranger(candidate)) return false;
  if (election != self_.term) return election > self_.term;
  if (!self_.vote.has_value()) return true;
  return *self_.vote == candidate && !Planted(Defect::kRepeatedRequestRefused);
}

// True only with the planted defect. A voter's group may be out of date (the thesis, section 4.1):
//   1. r2 is cut off while {r0 r1 r2} becomes {r0 r2 r3}.
//   2. r0 crashes. r3 needs the vote of r2, which has never heard of r3, and whose log is behind.
bool ReplicaStep::RefusesStranger(NodeId candidate) const {
  return Planted(Defect::kVotesOnlyForKnownMembers) && !self_.group.all().Contains(candidate);
}

// A replica whose disk was lost does not know how it has voted. It stores entries, but it votes no
// more until the group has replaced it:
//   1. r1 votes for r0 in term 2, and its disk is lost.
//   2. r1 starts again and believes that it has not voted. It votes for r2 in term 2.
// It has forgotten its term, too. So its answers count for no commit, read or lease:
//   1. r0 leads term 1 and is cut off. r1 leads term 2, and commits b with r2.
//   2. r2 loses its disk, starts in term 1, and follows r0. If r0 counted r2, it would commit a.
bool ReplicaStep::HasLostItsVote() const {
  return self_.lost_vote && !Planted(Defect::kLostMetaMeansTerm0);
}

// Section 5.4.1: no vote for a candidate whose log is behind, so that a leader holds all committed
// entries. The log with the later last term is newer; with equal terms, the longer log is. Term and
// index are compared as a pair. If each had to be at least as great, logs that end with (term 1,
// index 2) and (term 2, index 1) would refuse each other for ever.
bool ReplicaStep::IsUpToDate(const RequestVote& request) {
  const Place own = LastPlace();
  if (Planted(Defect::kVotesWithoutComparingLogs)) return true;
  if (Planted(Defect::kPreVoteIgnoresTheLog) && request.pre) return true;
  if (Planted(Defect::kComparesTermAndIndexApart)) {
    return request.last.term >= own.term && request.last.index >= own.index;
  }
  if (request.last >= own) return true;
  out_.Note(Mark::kVoteRefusedForLog);
  return false;
}

// If all entries are in the snapshot, the log ends with the snapshot's last entry. If this replica
// used term 0 instead, it would vote for a candidate whose log is older.
Place ReplicaStep::LastPlace() const {
  Place last = self_.last();
  if (Planted(Defect::kSnapshotTermForgotten) && self_.log.last() < self_.log.first()) {
    last.term = Term(0);
  }
  return last;
}

// The vote is durable before it is sent. Otherwise this replica could send it, crash, and vote for
// another candidate.
void ReplicaStep::SendVote(NodeId to, const Vote& vote) {
  if (Planted(Defect::kAnswersVoteBeforeItIsDurable)) return out_.SendNow(to, vote);
  Send(to, vote);
}

// --- Winning -------------------------------------------------------------------------------------

void ReplicaStep::On(NodeId from, const Vote& vote) {
  if (TeachesTerm(vote)) HearOfTerm(vote.term);
  if (!vote.granted) return;
  if (IsStale(vote)) return out_.Note(Mark::kStaleVote);
  self_.votes.Add(from);
  CountVotes();
}

// The refusal of a pre-vote carries the voter's term, and the pre-candidate adopts that term:
//   1. r2 was cut off in term 1. r0 and r1 are in term 5, and r1 leads.
//   2. r2 comes back, and r1 crashes. The log of r2 is newer than that of r0.
//   3. r2 asks for term 2, which is stale to r0. If r2 does not learn of term 5, it asks for term 2
//      for ever; and it does not vote for r0.
bool ReplicaStep::TeachesTerm(const Vote& vote) const {
  return !vote.pre || !Planted(Defect::kPreVoteNeverTeachesTheTerm);
}

// A vote counts only in the election for which it was asked. A stale one would count twice:
//   1. r0 stands for term 2, and r1 votes for it. The answer is late.
//   2. r0 stands for term 3. r1 votes for r2, and r2 leads term 3.
//   3. The old vote of r1 reaches r0. If it counted, r0 would lead term 3, too.
bool ReplicaStep::IsStale(const Vote& vote) const {
  if (self_.role != (vote.pre ? Role::kPreCandidate : Role::kCandidate)) return true;
  const Term election = vote.pre ? self_.term + 1 : self_.term;
  return vote.election != election && !Planted(Defect::kOldVoteCounts);
}

void ReplicaStep::CountVotes() {
  if (!GroupToCount().IsMajority(self_.votes)) return;
  if (self_.role == Role::kPreCandidate) {
    if (MayStand()) BeginElection(false);
    return;
  }
  out_.Log("leads term {}: votes of {}", self_.term, self_.votes);
  Lead();
}

// Votes are counted in the group of the log's latest group entry, even if it is not committed or
// executed (the thesis, section 4.1). If a replica used only the entries that it has executed:
//   1. r3 and r4 join {r0 r1 r2}. r1 has executed both changes, r2 none.
//   2. r1 is elected by r3 and r4, three of five.
//   3. r2 is elected in the same term by r0, two of three.
Group ReplicaStep::GroupToCount() const {
  if (Planted(Defect::kCampaignsWithUnappliedGroup)) return GroupUpTo(self_.applied).group;
  return self_.group;
}

// A new leader begins its term with an entry of its own. Once that is committed, so is everything
// before it (section 5.4.2).
void ReplicaStep::Lead() {
  out_.Note(Mark::kLed);
  self_.role = Role::kLeader;
  self_.blocks_election = false;
  self_.hears_leader = false;
  self_.lead = Leadership();
  self_.lead.peers.resize(context_.replicas);
  const bool small_steps = context_.IsOn(Knob::kSmallSteps);
  for (Peer& peer : self_.lead.peers) peer.next = (small_steps ? self_.commit : last()) + 1;
  PeerOf(id_).match = last();  // its log was durable before its own vote was
  SetElectionTimer();
  out_.SetTimer(Timer::kHeartbeat, config_.heartbeat);
  Append(Entry());
}

// --- Following -----------------------------------------------------------------------------------

// This replica has heard the leader of its term.
void ReplicaStep::Follow() {
  out_.Assert(!IsLeader(), "a term has one leader");
  BecomeFollower();
  self_.hears_leader = true;
  self_.blocks_election = false;
  out_.SetTimer(Timer::kSilence, config_.election_timeout);
  SetElectionTimer();
}

void ReplicaStep::BecomeFollower() {
  if (!KeepsItsVote()) self_.vote.reset();
  if (self_.role == Role::kFollower) return;
  if (IsLeader()) AnswerUncommitted();
  const bool keeps_timer = KeepsTimerOfLeader();
  self_.role = Role::kFollower;
  self_.lead = Leadership();
  out_.CancelTimer(Timer::kHeartbeat);
  if (!keeps_timer) SetElectionTimer();
}

// True only with the planted defect. A leader's timer may run much longer than a follower's:
//   1. r0 seldom checks its quorum, and appends an entry that nobody gets.
//   2. r1 wins the next term and crashes. r0 hears of that term from r2, and steps down.
//   3. r0 refuses r2, whose log is behind. Nobody leads until the timer of r0 runs out.
bool ReplicaStep::KeepsTimerOfLeader() const {
  return Planted(Defect::kDeposedLeaderKeepsItsTimer) && IsLeader();
}

// A replica keeps its vote when it becomes a follower, because the vote belongs to the term.
//   1. r0 and r2 stand for term 2. r1 votes for r0, and r0 leads.
//   2. r1 hears r0 and "becomes a follower" again. If that cleared its vote, the request of r2,
//      which is late, would get a vote in term 2, too.
// The same holds for r2, which has voted for itself, when it hears r0.
bool ReplicaStep::KeepsItsVote() const {
  if (Planted(Defect::kCandidateForgetsItsVote)) return self_.role != Role::kCandidate;
  return !Planted(Defect::kVoteForgottenOnStepDown);
}

void ReplicaStep::SetElectionTimer() {
  const bool patient =
      IsLeader() && !self_.lead.successor.has_value() && context_.IsOn(Knob::kPatientLeaders);
  out_.SetTimer(Timer::kElection, AtLeast(config_.election_timeout * (patient ? 16 : 1)));
}

// --- Transfer of the leadership ------------------------------------------------------------------

// From now on the leader admits no requests. At each answer of a follower it checks whether the
// successor has the whole log. It gives up after about an election timeout (see CheckQuorum()),
// even if it otherwise checks its quorum seldom:
//   1. r2 has crashed. Several clients ask r0 to let r2 lead.
//   2. r0 admits one of these requests after the other, and each stops the group for a whole wait.
void ReplicaStep::BeginTransfer(NodeId successor) {
  if (successor == id_ || !self_.group.voters.Contains(successor)) return;
  out_.Note(Mark::kTransferBegun);
  self_.lead.successor = successor;
  SetElectionTimer();
}

void ReplicaStep::ContinueTransfer() {
  if (!self_.lead.successor.has_value() || !HasWholeLog(PeerOf(*self_.lead.successor))) return;
  out_.Note(Mark::kTransferTold);
  self_.lead.told_successor = true;
  out_.SendNow(*self_.lead.successor, TimeoutNow{self_.term});
}

// The leader admits requests again, but it remembers that it has told its successor to stand:
//   1. r0 tells r1 to stand. The message is late, and r0 gives the transfer up.
//   2. The message arrives. r2 votes for r1 though it hears r0, and r1 commits.
//   3. A client asks r0. If r0 used its lease again, it would read a stale state.
void ReplicaStep::GiveTransferUp() {
  if (std::exchange(self_.lead.successor, std::nullopt)) out_.Note(Mark::kTransferGivenUp);
  if (Planted(Defect::kLeaseAfterAFailedTransfer)) self_.lead.told_successor = false;
}

// The log must be on the successor's disk, not only sent. A successor that lacks an entry loses the
// election, and the group has then lost a healthy leader.
bool ReplicaStep::HasWholeLog(const Peer& peer) const {
  if (Planted(Defect::kTransferToANodeThatStillWrites)) return peer.next > last();
  return peer.match == last();
}

void ReplicaStep::On(NodeId, const TimeoutNow&) {
  if (!IsLeader() && MayStand()) BeginElection(true);
}

}  // namespace stampede::raft
