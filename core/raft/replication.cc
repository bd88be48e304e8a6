// Replication: the paper, section 5.3. The leader sends entries without waiting for answers to
// those before, and a follower that refuses some says where both logs may be equal (the thesis,
// section 10.2.2).
#include <algorithm>
#include <utility>

#include "stampede/core/raft/replica_step.h"

namespace stampede::raft {

// --- The leader sends ----------------------------------------------------------------------------

// Those that an entry removes from the group are sent entries until they know that it is committed.
// A lease was given by the group before.
void ReplicaStep::Append(Entry entry) {
  entry.term = self_.term;
  const ReplicaSet before = self_.group.all() | self_.lead.removed;
  AddToLog(entry);
  self_.lead.removed = before - self_.group.all();
  if (entry.kind == EntryKind::kGroup) self_.lead.lease = Lease();
  Replicate();
}

void ReplicaStep::Replicate() {
  ReplicaSet others = self_.group.all() | self_.lead.removed;
  others.Remove(id_);
  for (const NodeId other : others) SendEntries(other);
}

// Sends what the other one lacks, as far as one message goes, and expects it to arrive: the next
// message continues behind it. Without entries this is a heartbeat. If a message is lost, the next
// one is refused.
void ReplicaStep::SendEntries(NodeId to) {
  Peer& peer = PeerOf(to);
  const Index previous = peer.next - 1;
  const auto term = TermAt(previous);
  if (peer.snapshot || !term.has_value()) return SendSnapshot(to);
  AppendEntries message{self_.term, self_.lead.round, {*term, previous}, {}, self_.commit};
  if (previous < last())
    message.entries.reserve(std::min<std::size_t>(last() - previous, MostEntries()));
  while (self_.log.first() <= peer.next && peer.next <= last() &&
         message.entries.size() < MostEntries()) {
    message.entries.push_back(self_.log[peer.next]);
    ++peer.next;
  }
  out_.SendNow(to, std::move(message));
}

std::uint32_t ReplicaStep::MostEntries() const {
  return context_.IsOn(Knob::kSmallSteps) ? 1 : config_.batch;
}

// The term of an entry; of one that the log does not hold, nothing. It is not term 0:
//   1. r0 has dropped entries that r1 lacks. It sends a heartbeat behind such an entry, "term 0".
//   2. r1 does not hold the entry, either: "term 0". It takes the logs for equal, and commits what
//      it does not have.
std::optional<Term> ReplicaStep::TermAt(Index index) const {
  if (index == self_.snapshot.index()) return self_.snapshot.last().term;
  if (index >= self_.log.first() && index <= last()) return self_.log[index].term;
  if (Planted(Defect::kMissingTermIsZero)) return Term(0);
  return std::nullopt;
}

// --- A follower takes ----------------------------------------------------------------------------

void ReplicaStep::On(NodeId from, const AppendEntries& message) {
  Follow();
  if (self_.installing || HasLeft()) return;
  if (!IsEqualAt(message.previous) || !TakeEntries(message)) return Refuse(from, message);
  const Index covered = message.previous.index + message.entries.size();
  CommitUpTo(CommitOf(message, covered));
  Acknowledge(from, message.round, IndexToAcknowledge(covered));
}

// Two logs that hold the same place are equal up to there. What is committed is equal everywhere.
bool ReplicaStep::IsEqualAt(const Place& previous) const {
  return previous.index <= self_.commit || TermAt(previous.index) == previous.term;
}

// Appends the entries that this log does not hold. An entry that conflicts with one of them goes,
// and all behind it. Returns false, only with a planted defect, if the log no longer reaches them.
bool ReplicaStep::TakeEntries(const AppendEntries& message) {
  Index index = FirstIndexOf(message);
  for (const Entry& entry : message.entries) {
    const Index at = std::exchange(index, index + 1);
    if (at <= self_.commit || TermAt(at) == entry.term) continue;
    if (at <= last()) {
      out_.Note(Mark::kConflictCut);
      CutBehind(LastToKeep(at));
    }
    if (at != last() + 1) return false;
    AddToLog(entry);
  }
  CutUncovered(index - 1);
  return true;
}

// Each entry has its place. A message from before the first entry is no exception if this log has
// dropped its own first entries:
//   1. r0 sends a to r1 twice. r1 stores a and b, and takes a snapshot.
//   2. The second copy arrives. If r1 took its log for empty, it would append a once more.
Index ReplicaStep::FirstIndexOf(const AppendEntries& message) const {
  const bool from_zero = message.previous.index == Index(0) && self_.snapshot;
  if (from_zero && Planted(Defect::kPreviousZeroAlwaysMatches)) return last() + 1;
  return message.previous.index + 1;
}

// Entries before the conflict stay, committed or not:
//   1. r0 commits a with r1 and crashes. r1 does not know yet that a is committed. It also has b,
//      which nobody else has.
//   2. r2, which has a, leads, and its first entry conflicts with b.
//   3. If r1 removed a, too, only r2 would be left with it.
Index ReplicaStep::LastToKeep(Index conflict) const {
  return Planted(Defect::kConflictDropsAllUncommitted) ? self_.commit : conflict - 1;
}

// Does something only with the planted defect. Entries behind those of a message may be in the log
// because a later message has overtaken this one, and this replica has acknowledged them.
void ReplicaStep::CutUncovered(Index covered) {
  if (!Planted(Defect::kHeartbeatTruncates)) return;
  CutBehind(std::max(covered, self_.snapshot.index()));
}

// A change of the group holds from the moment in which the log has it, and no longer than that.
void ReplicaStep::AddToLog(const Entry& entry) {
  self_.log.Append(entry);
  if (entry.kind != EntryKind::kGroup) return;
  self_.group = entry.group;
  self_.group_at = last();
}

void ReplicaStep::CutBehind(Index index) {
  self_.log.CutBehind(index);
  if (self_.group_at <= index) return;
  const GroupEntry before = GroupUpTo(index);
  self_.group = before.group;
  self_.group_at = before.index;
}

void ReplicaStep::Refuse(NodeId to, const AppendEntries& message) {
  out_.Note(Mark::kEntriesRefused);
  const Index index = IndexToTry(message.previous);
  out_.Assert(index < message.previous.index || message.previous.index <= self_.commit,
              "a refusal names a place before the one that was refused");
  Send(to, Appended{self_.term, message.round, false, index, self_.commit, HasLostItsVote()});
}

// The last index at which both logs may be equal. It lies before the place that was refused, and an
// entry of a later term than the leader's at that place cannot be the leader's. All such entries
// are passed over, however many there are: if the answer named the same index again, the leader
// would send the same message, for ever.
Index ReplicaStep::IndexToTry(const Place& previous) const {
  if (Planted(Defect::kRefusalNamesTooHighIndex)) return last();
  const Index first = std::min(last(), previous.index - 1);
  Index index = first;
  while (index > self_.commit && TermAt(index) > previous.term) index = index - 1;
  if (Planted(Defect::kConflictSearchGivesUp) && index < first) return previous.index;
  return index;
}

// What the message covered. Behind that, this log may differ from the leader's:
//   1. r1 has a from a leader of term 1. r2 leads term 2 without it, and sends a heartbeat.
//   2. r1 says that it is equal up to a. r2 appends b in that place, and counts r1.
Index ReplicaStep::IndexToAcknowledge(Index covered) const {
  return Planted(Defect::kAcknowledgesWholeLog) ? last() : covered;
}

// Leaves when the entries are durable. Otherwise r1 could acknowledge a, crash and come back
// without it; with r2 it would elect a leader that never had a.
void ReplicaStep::Acknowledge(NodeId to, Round round, Index index) {
  const Appended answer{self_.term, round, true, index, self_.commit, HasLostItsVote()};
  if (Planted(Defect::kAcknowledgesBeforeWrite)) return out_.SendNow(to, answer);
  Send(to, answer);
}

// --- The leader is answered ----------------------------------------------------------------------

// Round 0 answers no message of a leader: see IsOfThisTerm().
void ReplicaStep::On(NodeId from, const Appended& answer) {
  if (!IsLeader() || answer.round == Round(0)) return;
  Peer& peer = PeerOf(from);
  if (!answer.lost_vote) CountAnswer(from, answer.round);
  if (answer.commit >= self_.group_at) self_.lead.removed.Remove(from);
  if (answer.equal) {
    if (!answer.lost_vote) peer.match = MatchAfter(peer.match, answer.index);
    peer.next = std::max(peer.next, (answer.lost_vote ? answer.index : peer.match) + 1);
    if (peer.snapshot && HasSnapshot(peer, answer.index)) peer.snapshot = Snapshot();
  } else if (!peer.snapshot) {
    peer.next = std::min(answer.index, last()) + 1;
  }
  ExtendLease();
  CommitOnMajority();
  if (!IsLeader()) return;  // the leader was removed from the group
  AnswerReads();
  ContinueTransfer();
  if (!peer.snapshot && peer.next <= last()) SendEntries(from);
}

void ReplicaStep::CountAnswer(NodeId from, Round round) {
  self_.lead.heard.Add(from);
  PeerOf(from).round = std::max(PeerOf(from).round, round);
}

// An answer that was overtaken by a later one takes nothing back.
Index ReplicaStep::MatchAfter(Index before, Index answered) const {
  return Planted(Defect::kMatchIndexFalls) ? answered : std::max(before, answered);
}

}  // namespace stampede::raft
