// The configuration of a Raft cluster.
#ifndef STAMPEDE_CORE_RAFT_CONFIG_H_
#define STAMPEDE_CORE_RAFT_CONFIG_H_

#include <cstdint>

#include "stampede/core/fields.h"
#include "stampede/core/raft/defects.h"
#include "stampede/core/raft/group.h"
#include "stampede/core/raft/types.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede::raft {

struct Config {
  static constexpr std::uint16_t kMachines = 16;  // the most replicas of a cluster

  // The number of initial voters, counted from r0; 0: all. The other replicas begin as learners.
  std::uint16_t members = 0;
  Defect defect = Defect::kNone;

  Duration heartbeat = Milliseconds(10);
  // A follower that hears no leader waits this long, plus a random time up to as long again, before
  // it stands for election. Must be at least five heartbeats: see Validate().
  Duration election_timeout = Milliseconds(50);
  Duration client_retry = Milliseconds(60);

  ReadMode reads = ReadMode::kIndex;
  std::uint32_t batch = 64;               // the most entries of one message
  std::uint32_t snapshot_interval = 256;  // entries from one snapshot to the next; 0: none is taken
  std::uint16_t snapshot_parts = 1;       // messages needed to send one snapshot
  // Whether a replica may lose its disk. If so, one that restarts with an empty disk stops voting.
  bool disks_fail = false;
  // How many of a million drawn operations change the members or the leader.
  std::uint32_t group_operations = 0;

  STAMPEDE_FIELDS(Config, members, defect, heartbeat, election_timeout, client_retry, reads, batch,
                  snapshot_interval, snapshot_parts, disks_fail, group_operations)

  std::uint16_t first_members(std::uint16_t replicas) const {
    return members == 0 ? replicas : members;
  }
  // The group that a cluster of `replicas` begins with.
  Group FirstGroup(std::uint16_t replicas) const {
    const ReplicaSet voters = ReplicaSet::First(first_members(replicas));
    return {voters, {}, ReplicaSet::First(replicas) - voters};
  }
};

}  // namespace stampede::raft

#endif  // STAMPEDE_CORE_RAFT_CONFIG_H_
