// The state of a replica, its durable record, and the state of a client. All are plain values.
#ifndef STAMPEDE_CORE_RAFT_REPLICA_H_
#define STAMPEDE_CORE_RAFT_REPLICA_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "stampede/core/contract/input.h"
#include "stampede/core/fields.h"
#include "stampede/core/kv/service.h"
#include "stampede/core/raft/group.h"
#include "stampede/core/raft/log.h"
#include "stampede/core/raft/messages.h"
#include "stampede/core/raft/types.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/payload.h"
#include "stampede/core/values/time.h"

namespace stampede::raft {

// What a replica keeps on its disk, written as one record (the paper, figure 2: persistent state).
struct Record {
  bool started = false;  // false: the disk is empty
  bool lost = false;     // an earlier record was lost with the disk
  Term term;
  std::optional<NodeId> vote;
  Snapshot snapshot;
  Log log;
  Index commit;  // entries 1..commit are committed; more may be
  STAMPEDE_FIELDS(Record, started, lost, term, vote, snapshot, log, commit)
};

// The last entry of the log, or of the snapshot if the log holds no entry.
inline Place LastOf(const Snapshot& snapshot, const Log& log) {
  return log.last() < log.first() ? snapshot.last() : Place{log[log.last()].term, log.last()};
}

// What a leader knows of another replica, or of its own disk.
struct Peer {
  Index match;  // its disk holds the leader's log up to here
  Index next;   // the next entry to send
  Round round;  // the latest round that it has answered
  Snapshot snapshot;
  std::uint16_t parts = 0;  // parts received of `snapshot`, which is being sent
  std::uint8_t tries = 0;   // to send the next part: see ReplicaStep::SendSnapshot()
  STAMPEDE_FIELDS(Peer, match, next, round, snapshot, parts, tries)
};

// A read that waits until a majority has answered `round` and entry `index` is executed.
struct Read {
  Index index;
  Round round;
  NodeId client;
  Request request;
  STAMPEDE_FIELDS(Read, index, round, client, request)
};

// No other replica can be elected before `until`, by this replica's clock. The lease is measured
// from `asked`, the time at which `round` began.
struct Lease {
  Round round;
  LocalTime asked;
  std::optional<LocalTime> until;
  STAMPEDE_FIELDS(Lease, round, asked, until)
};

// The state of a leader. It is reset when a replica becomes leader.
struct Leadership {
  absl::InlinedVector<Peer, 7> peers;  // by index
  Round round{1};                      // the latest that was sent
  ReplicaSet heard;                    // replicas that answered since the last election timeout
  ReplicaSet removed;                  // removed replicas that do not know of their removal
  std::vector<Read> reads;
  Lease lease;
  std::optional<NodeId> successor;  // to whom the leadership is being transferred
  bool told_successor = false;      // TimeoutNow was sent, so no more leases in this term
  STAMPEDE_FIELDS(Leadership, peers, round, heard, removed, reads, lease, successor, told_successor)
};

struct Replica {
  Role role = Role::kFollower;
  Term term;
  std::optional<NodeId> vote;  // in this term
  bool lost_vote = false;      // its disk was lost, so its earlier vote is unknown

  Snapshot snapshot;  // the log begins after the snapshot
  Log log;
  Index commit;   // the last entry that is known as committed
  Index applied;  // the last entry that was executed
  ServiceHandle machine;
  Sessions sessions;

  Group group;     // from the log's latest group entry, committed or not
  Index group_at;  // that entry; 0: the first group
  Index epoch;     // the latest such entry that is known as committed

  bool hears_leader = false;  // has heard a leader within an election timeout
  ReplicaSet votes;           // on a candidate: the votes or pre-votes received
  bool told_to_stand = false;
  bool blocks_election = false;  // see ReplicaStep::NoteBlocking()
  Leadership lead;

  Snapshot incoming;        // a snapshot that is partly received
  std::uint16_t parts = 0;  // the number of its parts received
  // With knob slow-machine: what the state machine is doing.
  std::optional<Index> applying;  // executing the entries up to this one
  Snapshot installing;            // installing this snapshot

  // A write that is under way, and the last entry that it makes durable.
  struct Write {
    SyncToken token;
    Index last;
    STAMPEDE_FIELDS(Write, token, last)
  };
  Record disk;  // the disk's contents after all pending writes
  absl::InlinedVector<Write, 2> writes;
  SyncToken syncs;

  STAMPEDE_FIELDS(Replica, role, term, vote, lost_vote, snapshot, log, commit, applied, machine,
                  sessions, group, group_at, epoch, hears_leader, votes, told_to_stand,
                  blocks_election, lead, incoming, parts, applying, installing, disk, writes, syncs)

  Place last() const { return LastOf(snapshot, log); }
};

// A client has at most one operation outstanding.
struct Client {
  std::uint64_t id = 0;  // of this incarnation
  std::uint64_t requests = 0;
  NodeId leader = NodeId::Replica(0);  // the replica that answered last
  std::optional<Request> open;
  STAMPEDE_FIELDS(Client, id, requests, leader, open)
};

}  // namespace stampede::raft

#endif  // STAMPEDE_CORE_RAFT_REPLICA_H_
