// Changes of the group: the thesis, chapter 4. A change of one voter is one entry. Other changes
// take two (joint consensus, section 4.3): in between, both groups must agree.
#include <utility>

#include "stampede/core/raft/replica_step.h"

namespace stampede::raft {

// The group in effect after entry `index`, and the entry that created it.
ReplicaStep::GroupEntry ReplicaStep::GroupUpTo(Index index) const {
  for (; index >= self_.log.first(); index = index - 1) {
    if (self_.log[index].kind == EntryKind::kGroup) return {self_.log[index].group, index};
  }
  if (self_.snapshot) return {self_.snapshot->group, self_.snapshot->group_at};
  return {config_.FirstGroup(context_.replicas), Index(0)};
}

// A snapshot does not undo a group change that follows it in the log.
ReplicaStep::GroupEntry ReplicaStep::GroupAfter(const Snapshot& snapshot) const {
  if (Planted(Defect::kOldGroupFromSnapshot)) return {snapshot->group, snapshot->group_at};
  return GroupUpTo(last());
}

// The next group on the way to the members that a client asks for. Returns nothing if the group
// cannot change now, or if no majority of the next group is caught up. New members that lack
// entries first become learners (section 4.2.1): as voters they could block commits until they
// catch up.
std::optional<Group> ReplicaStep::NextGroup(ReplicaSet asked) const {
  if (!KnowsWhatIsCommitted() || !IsLastChangeDone()) return std::nullopt;
  if (!(asked - context_.all_replicas()).empty()) return std::nullopt;
  const Group& now = self_.group;
  const ReplicaSet added = asked - now.voters;
  if (!(added - CaughtUp()).empty()) {
    out_.Note(Mark::kLearnersAdded);
    return Group{now.voters, {}, now.learners | added};
  }
  if (!Group{asked, {}, {}}.IsMajority(CaughtUp())) return std::nullopt;
  out_.Note(Mark::kGroupChanged);
  const int changes = (added | (now.voters - asked)).size();
  if (changes > 1) return Group{now.voters, asked, {}};
  return Group{asked, {}, {}};
}

// A leader changes nothing before an entry of its own term is committed (Ongaro, "bug in
// single-server membership changes", raft-dev, 2015):
//   1. r0 leads {r0 r1 r2 r3} and appends "with r4", which only r4 gets.
//   2. r1 leads the next term and appends "without r0", which r1, r2 and hence two of three hold.
//   3. r0 leads again, with r3 and r4, three of five. It commits "with r4" in place of the other.
bool ReplicaStep::KnowsWhatIsCommitted() const {
  return TermAt(self_.commit) == self_.term || Planted(Defect::kChangeBeforeCommitInTerm);
}

// One change at a time, or majorities before and after may have no replica in common:
//   1. r0 leads {r0 r1 r2} and appends "with r3" and "with r4". r3 and r4 hold both.
//   2. r0, r3 and r4 are three of five, and commit what they like.
//   3. r1 and r2 know of neither change. They are two of three, and elect r1.
bool ReplicaStep::IsLastChangeDone() const {
  if (self_.group.joint()) return false;
  return self_.group_at <= self_.commit || Planted(Defect::kTwoChangesAtOnce);
}

// This leader, and the replicas that hold all committed entries and have answered recently.
ReplicaSet ReplicaStep::CaughtUp() const {
  ReplicaSet caught_up;
  for (const NodeId id : self_.lead.heard) {
    if (PeerOf(id).match >= self_.commit) caught_up.Add(id);
  }
  caught_up.Add(id_);
  return caught_up;
}

// Continues a change once it is committed. From a joint group, the leader moves on to the new
// group. If the leader is no longer a voter, it steps down (section 4.2.2).
void ReplicaStep::FinishChange() {
  if (!IsLeader() || self_.group_at > self_.commit) return;
  if (self_.group.joint()) {
    if (!ContinuesChange()) return;
    out_.Note(Mark::kJointGroupLeft);
    Entry entry;
    entry.kind = EntryKind::kGroup;
    entry.group.voters = self_.group.next;
    Append(std::move(entry));
  } else if (!self_.group.voters.Contains(id_)) {
    out_.Note(Mark::kLeaderRemoved);
    BecomeFollower();
  }
}

// Any leader continues a change, because the leader that began it may have crashed.
bool ReplicaStep::ContinuesChange() const {
  return TermAt(self_.group_at) == self_.term || !Planted(Defect::kJointGroupNeverLeft);
}

// A replica that missed its removal asks for votes. The leader sends it entries until it knows.
void ReplicaStep::TellRemoved(NodeId from) {
  if (!IsLeader() || (self_.group.all() | self_.lead.removed).Contains(from)) return;
  out_.Note(Mark::kRemovedTold);
  self_.lead.removed.Add(from);
  SendEntries(from);
}

// True only with the planted defect. A replica that finds itself outside the group no longer stands
// for election, but it still accepts entries: that group may have been replaced since.
//   1. r3 was removed, and has joined again. It knows of neither.
//   2. r3 receives the first change. If it left now, it would never see the second.
bool ReplicaStep::HasLeft() const {
  return Planted(Defect::kJoinerObeysAnOldGroup) &&
         !GroupUpTo(self_.applied).group.all().Contains(id_);
}

}  // namespace stampede::raft
