// The state of one replica, what it keeps on its disk, and the state of a client: values.
#ifndef STAMPEDE_CORE_RAFT_REPLICA_H_
#define STAMPEDE_CORE_RAFT_REPLICA_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "stampede/core/fields.h"
#include "stampede/core/input.h"
#include "stampede/core/kv/service.h"
#include "stampede/core/node_id.h"
#include "stampede/core/payload.h"
#include "stampede/core/raft/group.h"
#include "stampede/core/raft/log.h"
#include "stampede/core/raft/messages.h"
#include "stampede/core/raft/types.h"
#include "stampede/core/time.h"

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

// The last entry of a log. Where it holds none, it is the last of the snapshot.
inline Place LastOf(const Snapshot& snapshot, const Log& log) {
  return log.last() < log.first() ? snapshot.last() : Place{log[log.last()].term, log.last()};
}

// What a leader knows of another replica, or of its own disk.
struct Peer {
  Index match;  // its disk holds the leader's log up to here
  Index next;   // the next entry to send
  Round round;  // the latest that it has answered
  Snapshot snapshot;
  std::uint16_t parts = 0;  // of the snapshot, which is being sent, it has so many parts
  STAMPEDE_FIELDS(Peer, match, next, round, snapshot, parts)
};

// A read that waits until a majority has answered `round` and entry `index` is executed.
struct Read {
  Index index;
  Round round;
  NodeId client;
  Request request;
  STAMPEDE_FIELDS(Read, index, round, client, request)
};

// Until then no other replica can be elected, by this replica's clock. It is measured from the
// moment at which `round` began.
struct Lease {
  Round round;
  LocalTime asked;
  std::optional<LocalTime> until;
  STAMPEDE_FIELDS(Lease, round, asked, until)
};

// What a replica knows as a leader; a new leader begins with nothing.
struct Leadership {
  absl::InlinedVector<Peer, 7> peers;  // by index
  Round round{1};                      // the latest that was sent
  ReplicaSet heard;                    // they have answered since the election timer ran out last
  ReplicaSet removed;                  // do not know yet that they no longer belong to the group
  std::vector<Read> reads;
  Lease lease;
  std::optional<NodeId> successor;  // to whom the leadership is being transferred
  bool told_successor = false;      // somebody may stand by this leader's order: no more leases
  STAMPEDE_FIELDS(Leadership, peers, round, heard, removed, reads, lease, successor, told_successor)
};

struct Replica {
  Role role = Role::kFollower;
  Term term;
  std::optional<NodeId> vote;  // in this term
  bool lost_vote = false;      // its disk was lost, and nobody knows how it has voted

  Snapshot snapshot;  // the log begins behind it
  Log log;
  Index commit;   // the last entry that is known as committed
  Index applied;  // the last entry that was executed
  ServiceHandle machine;
  Sessions sessions;

  Group group;     // that of the latest entry of its kind in the log, committed or not
  Index group_at;  // that entry; 0: the first group
  Index epoch;     // the latest such entry that is known as committed

  bool hears_leader = false;  // has heard one within an election timeout
  ReplicaSet votes;           // of a candidate: who has voted for it, or would
  bool told_to_stand = false;
  bool blocks_election = false;  // see ReplicaStep::NoteBlocking()
  Leadership lead;

  Snapshot incoming;        // a snapshot of which not all parts are here
  std::uint16_t parts = 0;  // so many are
  // With knob slow-machine: what the state machine is doing.
  std::optional<Index> applying;  // executing the entries up to this one
  Snapshot installing;            // taking over this snapshot

  // A write that is under way, and the last entry that it makes durable.
  struct Write {
    SyncToken token;
    Index last;
    STAMPEDE_FIELDS(Write, token, last)
  };
  Record disk;  // as it is when all writes are done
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
  NodeId leader = NodeId::Replica(0);  // who answered last
  std::optional<Request> open;
  STAMPEDE_FIELDS(Client, id, requests, leader, open)
};

}  // namespace stampede::raft

#endif  // STAMPEDE_CORE_RAFT_REPLICA_H_
