// Committing entries (the paper, section 5.4.2) and executing them.
#include <algorithm>
#include <utility>

#include "stampede/core/raft/replica_step.h"

namespace stampede::raft {

// --- The leader counts ---------------------------------------------------------------------------

// Commits up to the last entry that is on a majority of disks and passes CountsForCommit(). The
// search continues past entries of earlier terms, which are committed with this term's first entry.
void ReplicaStep::CommitOnMajority() {
  Index commit = self_.commit;
  for (Index index = commit + 1; index <= last() && IsOnMajority(index); ++index) {
    if (CountsForCommit(index)) {
      commit = index;
    } else if (!SearchesOn()) {
      break;
    }
  }
  CommitUpTo(commit);
}

bool ReplicaStep::SearchesOn() const {
  return !Planted(Defect::kCommitSearchStopsAtOldTerm);
}

// Copies of an entry of an earlier term do not make it safe (the paper, figure 8):
//   1. r0 leads term 1 and appends a, which only r0 has. r2 leads term 2 and appends b, which only
//      r2 has.
//   2. r0 leads term 3 and sends a to r1: two of three hold a. If r0 committed a now:
//   3. r0 crashes. r2 leads term 4 with the vote of r1, since b is newer than a, and b replaces a.
// With an entry of term 3 after a, r1 would not vote for r2.
bool ReplicaStep::CountsForCommit(Index index) const {
  if (TermAt(index) == self_.term || Planted(Defect::kCommitsOlderTerm)) return true;
  out_.Note(Mark::kOlderTermWaits);
  return false;
}

bool ReplicaStep::IsOnMajority(Index index) const {
  ReplicaSet copies;
  for (const NodeId id : context_.all_replicas()) {
    if (PeerOf(id).match >= index) copies.Add(id);
  }
  return GroupToCommit(index).IsMajority(CountItself(copies)) || IsHalfEnough(copies);
}

// True only with the planted change, which is harmless as long as the group stays: of four voters
// three must vote for a leader, and one of them has each entry that two have.
bool ReplicaStep::IsHalfEnough(ReplicaSet copies) const {
  const ReplicaSet voters = self_.group.voters;
  return Planted(Defect::kHalfIsEnough) && !self_.group.joint() &&
         2 * (copies & voters).size() >= voters.size();
}

// The latest group commits entries, including the entry that creates this group:
//   1. r0 alone votes, r1 and r2 are learners. r0 appends the change to {r0 r1 r2}.
//   2. If r0 committed it with the previous group, r1 and r2 would not know of it.
//   3. r0 crashes. Three voters should survive that, but r1 and r2 still think they are learners.
Group ReplicaStep::GroupToCommit(Index index) const {
  const bool by_group_before = Planted(Defect::kLearnersAloneCommit) && index == self_.group_at;
  return by_group_before ? GroupUpTo(index - 1).group : self_.group;
}

// Does something only with the planted defect: a leader that is no longer a voter counts its own
// copy as a voter's. If r0 is leaving {r0 r1}, it would commit each entry before sending it.
ReplicaSet ReplicaStep::CountItself(ReplicaSet copies) const {
  if (!Planted(Defect::kDemotedLeaderCountsItself)) return copies;
  const ReplicaSet missing = self_.group.voters - copies;
  if (!self_.group.all_voters().Contains(id_) && !missing.empty()) copies.Add(*missing.begin());
  return copies;
}

// --- A follower learns the commit index ----------------------------------------------------------

// A follower commits only entries that the message has shown to match the leader's:
//   1. r1 has a from a leader of term 1. r2 leads term 2 and has committed b in that place.
//   2. r2 sends a message that covers the entry before, and says that two entries are committed.
//   3. If r1 applied that to its own log, it would execute a.
Index ReplicaStep::CommitOf(const AppendEntries& message, Index covered) const {
  return std::min(message.commit, Planted(Defect::kCommitsBeyondMatch) ? last() : covered);
}

// The commit index never falls: a new leader may not know yet what the old one has committed.
void ReplicaStep::CommitUpTo(Index index) {
  if (Planted(Defect::kCommitIndexFalls)) self_.commit = std::min(self_.commit, index);
  if (index <= self_.commit) return;
  for (Index next = self_.commit + 1; next <= std::min(index, last()); ++next) {
    if (self_.log[next].kind == EntryKind::kGroup) self_.epoch = next;
  }
  self_.commit = index;
  Apply();
  FinishChange();
}

// --- Execution -----------------------------------------------------------------------------------

// Executes committed entries at once, or after a delay with the knob slow-machine.
void ReplicaStep::Apply() {
  if (!context_.IsOn(Knob::kSlowMachine)) return ExecuteUpTo(self_.commit);
  if (self_.applying.has_value() || self_.applied == self_.commit) return;
  self_.applying = self_.commit;
  out_.SetTimer(Timer::kApply, AtLeast(config_.heartbeat));
}

void ReplicaStep::OnApplyTimer() {
  const Index upto = std::exchange(self_.applying, std::nullopt).value_or(self_.applied);
  FallBackTo(upto);
  ExecuteUpTo(upto);
  Apply();
}

// Does something only with the planted defect. A snapshot may have been installed meanwhile:
//   1. r1 begins to execute entry 2.
//   2. It installs a snapshot up to entry 5.
//   3. Entry 2 is done. If r1 said "executed up to 2" now, entries 3 to 5 would be executed again.
void ReplicaStep::FallBackTo(Index applied) {
  if (Planted(Defect::kAppliedFallsAfterSnapshot)) self_.applied = std::min(self_.applied, applied);
}

void ReplicaStep::ExecuteUpTo(Index index) {
  if (self_.applied >= std::min(index, last())) return;
  TakeSnapshot();  // snapshot first: the invariants need the entries that this step executes
  while (self_.applied < std::min(index, last())) {
    ++self_.applied;
    Execute(self_.log[self_.applied]);
  }
  if (IsLeader()) AnswerReads();
}

// Every replica executes the entry and remembers the answer. The leader sends it, without waiting
// for its own disk: the entry is on the disks of a majority.
void ReplicaStep::Execute(const Entry& entry) {
  std::string result;
  switch (entry.kind) {
    case EntryKind::kNothing: result = "no"; break;
    case EntryKind::kOperation: result = self_.machine.Apply(entry.operation.bytes()); break;
    case EntryKind::kGroup: result = entry.group.ToString(); break;
    case EntryKind::kLead: result = "ok"; break;
  }
  if (entry.request == 0) return;
  self_.sessions.Set(entry.client, {entry.request, result});
  if (!IsLeader()) return;
  out_.Note(Mark::kCommitted);
  out_.SendNow(NodeId::Client(entry.node), Reply{entry.client, entry.request, std::move(result)});
  if (entry.kind == EntryKind::kLead) BeginTransfer(*LeaderIn(entry.operation.bytes()));
}

// Does something only with the planted defect. A leader that steps down still has entries in its
// log which are not committed. The next leader may remove them, so it must not answer for them.
void ReplicaStep::AnswerUncommitted() {
  if (!Planted(Defect::kAnswersClientWithoutCommit)) return;
  ServiceHandle guess = self_.machine;
  for (Index index = self_.applied + 1; index <= last(); ++index) {
    const Entry& entry = self_.log[index];
    if (entry.kind != EntryKind::kOperation) continue;
    out_.SendNow(NodeId::Client(entry.node),
                 Reply{entry.client, entry.request, guess.Apply(entry.operation.bytes())});
  }
}

}  // namespace stampede::raft
