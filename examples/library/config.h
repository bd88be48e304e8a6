// The answers for the small Raft in raft.c. docs/libraries.md describes them.
#ifndef STAMPEDE_EXAMPLES_LIBRARY_CONFIG_H_
#define STAMPEDE_EXAMPLES_LIBRARY_CONFIG_H_

#define STAMPEDE_MESSAGES RequestVote, Vote, Append, Ack, TimeoutNow
#define STAMPEDE_TICK_MS 10
#define STAMPEDE_TIMEOUT_MS 200
#define STAMPEDE_ORDERED false
#define STAMPEDE_LASTING_FAULTS true
#define STAMPEDE_PROGRESS "whole-network"
#define STAMPEDE_KEEPS_TERM true
#define STAMPEDE_GUARANTEES "monotonic-terms, converges-when-idle, applies-once"
#define STAMPEDE_DEFECTS                                                           \
  "batch-repeats-first, changes-overlap, transfer-skips-vote, read-skips-quorum, " \
  "read-waits-for-write, acks-before-sync, reproposes-tail"

#define STAMPEDE_OPTIONS "batch=false|true, async=false|true, read_index=false|true, spares=0|1"
#define STAMPEDE_ACTIONS "add-node NODE, remove-node NODE, transfer-leader NODE"
#define STAMPEDE_READS

#endif  // STAMPEDE_EXAMPLES_LIBRARY_CONFIG_H_
