// Helpers that decide which replicas could win an election now.
#ifndef STAMPEDE_INVARIANTS_RAFT_ELECTABLE_H_
#define STAMPEDE_INVARIANTS_RAFT_ELECTABLE_H_

#include "stampede/core/observation.h"
#include "stampede/core/raft/raft.h"
#include "stampede/invariants/raft/copies.h"

namespace stampede::raft {

// The replicas that would vote for `candidate`, judged by the logs on their disks.
template <class P>
ReplicaSet WouldVoteFor(const Observation<P>& seen, NodeId candidate) {
  ReplicaSet voters;
  for (const NodeId id : seen.all_replicas()) {
    const Record& disk = seen.disks[id.index()];
    if (IsDiskLost(seen, id)) continue;
    if (LastOf(disk.snapshot, disk.log) <= seen.replica(candidate).last()) voters.Add(id);
  }
  return voters;
}

// Whether the replica may be a candidate: it is a voter, or its removal is not yet committed.
template <class P>
bool MayStand(const Observation<P>& seen, NodeId candidate) {
  const Replica& replica = seen.replica(candidate);
  return replica.group.all_voters().Contains(candidate) || replica.group_at > replica.epoch;
}

}  // namespace stampede::raft

#endif  // STAMPEDE_INVARIANTS_RAFT_ELECTABLE_H_
