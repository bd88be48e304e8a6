// Reads without a log entry: the thesis, section 6.4.
#include <algorithm>

#include "stampede/core/raft/replica_step.h"

namespace stampede::raft {

// A read must see every entry that was committed when the read arrived. A leader knows that commit
// index once an entry of its own term is committed. Until then the read waits for the last entry.
void ReplicaStep::BeginRead(NodeId client, const Request& request) {
  const bool knows = TermAt(self_.commit) == self_.term;
  const Index index = knows ? self_.commit : last();
  if (HasLease()) out_.Note(Mark::kReadByLease);
  const Round round = HasLease() ? Round(0) : RoundForRead();
  self_.lead.reads.push_back({index, round, client, request});
  AnswerReads();
}

// Only a heartbeat sent after a read arrived can confirm the read:
//   1. r0 leads. A heartbeat of r0 reaches r1, and the answer is late.
//   2. r1 and r2 elect r1, which commits a write.
//   3. A client asks r0. The late answer must not confirm that r0 still leads.
Round ReplicaStep::RoundForRead() {
  if (Planted(Defect::kReadConfirmedByOldHeartbeat)) return self_.lead.round;
  ++self_.lead.round;
  Replicate();
  return self_.lead.round;
}

void ReplicaStep::AnswerReads() {
  // Reads pile up at a leader that is cut off. Without leases their rounds only grow.
  const auto& reads = self_.lead.reads;
  if (config_.reads != ReadMode::kLease && !reads.empty() && !IsConfirmed(reads.front().round))
    return;
  std::erase_if(self_.lead.reads, [this](const Read& read) {
    if (self_.applied < read.index || !IsConfirmed(read.round)) return false;
    if (read.round > Round(0)) out_.Note(Mark::kReadByQuorum);
    out_.SendNow(read.client, Reply{read.request.client, read.request.request,
                                    self_.machine.Query(read.request.operation.bytes())});
    return true;
  });
}

// Whether a majority has answered this round or a later one, and so was still in this term then. A
// leader that is cut off does not know of the next leader, which may have committed writes.
bool ReplicaStep::IsConfirmed(Round round) const {
  if (Planted(Defect::kReadsWithoutQuorum) || TakesItselfForSoleVoter()) return true;
  ReplicaSet answered;
  for (const NodeId id : context_.all_replicas()) {
    if (id == id_ || PeerOf(id).round >= round) answered.Add(id);
  }
  return self_.group.IsMajority(answered) || ConfirmsWithLearners(answered);
}

// True only with the planted defect:
//   1. r0 leads {r0 r1 r2}, and is cut off together with the learner r3.
//   2. r1 and r2 elect r1, which commits.
//   3. A client asks r0. r0 and r3 are two, but no majority of the voters.
bool ReplicaStep::ConfirmsWithLearners(ReplicaSet answered) const {
  const Group& group = self_.group;
  return Planted(Defect::kLearnersConfirmReads) && !group.joint() &&
         2 * (answered & group.all()).size() > group.voters.size();
}

// True only with the planted defect. The only voter of a group need not be its leader:
//   1. r0 leads {r0 r1} and appends the change to {r1}. r1 gets it, and its answer is lost.
//   2. r1 elects itself and commits.
//   3. A client asks r0, which still leads. It must ask r1.
bool ReplicaStep::TakesItselfForSoleVoter() const {
  return Planted(Defect::kSoleVoterShortcut) && self_.group.voters.size() == 1;
}

// --- Leases --------------------------------------------------------------------------------------

// A heartbeat starts a new lease round, unless the previous round is still unconfirmed.
void ReplicaStep::BeginLease() {
  Lease& lease = self_.lead.lease;
  if (config_.reads != ReadMode::kLease || !IsConfirmed(lease.round)) return;
  lease.round = ++self_.lead.round;
  lease.asked = input_.now;
}

// A replica that answered the heartbeat supports no other candidate for an election timeout by its
// own clock, which may run 5% fast. The leader's clock may run 5% slow (Raft::Budget). So the lease
// lasts 0.9 timeouts: 1.05 * 1.05 * 0.9 is less than 1.
void ReplicaStep::ExtendLease() {
  Lease& lease = self_.lead.lease;
  if (config_.reads != ReadMode::kLease || lease.round == Round(0)) return;
  if (!IsConfirmed(lease.round)) return;
  lease.until = LeaseStart() + Duration(config_.election_timeout.microseconds() * 9 / 10);
}

// A lease runs from when its heartbeat left, because the answer may have been on its way for long:
//   1. r0 leads and reaches only r1. r1 answers a heartbeat and hears no more. The answer is late.
//   2. A timeout after that heartbeat, r1 votes for r2, which commits.
//   3. A client asks r0, less than a timeout after the answer has arrived.
LocalTime ReplicaStep::LeaseStart() const {
  return Planted(Defect::kLeaseCountsFromTheAnswer) ? input_.now : self_.lead.lease.asked;
}

// A successor that was told to stand does not wait for the lease to end, and that order may arrive
// late. So after sending it, the leader uses no lease for the rest of its term.
bool ReplicaStep::HasLease() const {
  if (config_.reads != ReadMode::kLease) return false;
  if (Planted(Defect::kLeaseWithoutCheckQuorum)) return true;
  const Lease& lease = self_.lead.lease;
  return lease.until.has_value() && input_.now < *lease.until && !self_.lead.told_successor;
}

}  // namespace stampede::raft
