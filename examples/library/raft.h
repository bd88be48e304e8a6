// A small Raft without I/O, which stands for your library. It has single-server membership changes,
// leader transfer and ReadIndex (sections 4.1, 3.10 and 6.4 of Ongaro's dissertation).
#ifndef STAMPEDE_EXAMPLES_LIBRARY_RAFT_H_
#define STAMPEDE_EXAMPLES_LIBRARY_RAFT_H_

// NOLINTBEGIN(modernize-*,readability-identifier-naming): this is C
#include <stdbool.h>
#include <stdint.h>

enum { RAFT_MAX_NODES = 64, RAFT_MAX_BATCH = 4, RAFT_MAX_READS = 16 };
enum { RAFT_REQUEST_VOTE, RAFT_VOTE, RAFT_APPEND, RAFT_ACK, RAFT_TIMEOUT_NOW };

// These three have no padding, so they can be sent and stored as they are.
typedef struct {
  uint64_t term;
  uint64_t voters;  // from this entry on: a bit for each node
  char command[48];
} raft_entry;
typedef struct {
  uint64_t type, term;
  uint64_t index, index_term;  // the last entry, or the one before `entries`
  uint64_t commit;
  uint64_t round;  // of reads
  uint64_t flag;   // of an ack: the logs match. Of a request for votes: the leader has asked for it
  uint64_t count;
  raft_entry entries[RAFT_MAX_BATCH];
} raft_message;
typedef struct {
  uint64_t term;
  int64_t vote;
  uint64_t index;  // `entry` replaces the log from here on; 0: there is none
  raft_entry entry;
} raft_record;

typedef struct {
  int id, nodes;
  uint64_t voters;  // the first ones
  uint64_t batch;
  void (*send)(int to, const raft_message* message);
  // Call raft_durable() with `number` when this record and all earlier ones are on the disk.
  void (*store)(const raft_record* record, uint64_t number);
  void (*apply)(uint64_t index, const char* command);
  void (*read)(uint64_t index, const char* command);
  bool (*is_planted)(const char* defect);
} raft_host;

typedef struct {
  int to;
  uint64_t needs;  // the number of a record
  raft_message message;
} raft_held;

typedef struct {
  raft_host host;
  uint64_t term;
  int vote;
  raft_entry* log;  // entry 0 has the first voters
  uint64_t last, commit;
  bool leads, is_candidate;
  int ticks, patience;  // until an election, or the leader's check of its quorum
  bool has_leader;
  uint64_t heard;  // votes, or the acks since that check

  uint64_t stored, durable;  // numbers of records
  uint64_t told_term;        // the latest one that is known to be durable
  raft_held* held;
  uint64_t held_count;

  uint64_t next[RAFT_MAX_NODES], match[RAFT_MAX_NODES], confirmed[RAFT_MAX_NODES];
  uint64_t round, read_count;
  struct {
    uint64_t round, index;
    char command[48];
  } reads[RAFT_MAX_READS];
} raft;

raft* raft_new(raft_host host);
void raft_load(raft* self, const raft_record* record);
void raft_free(raft* self);

void raft_receive(raft* self, int from, const raft_message* message);
void raft_tick(raft* self);
void raft_durable(raft* self, uint64_t number);
// These return false if the node refuses.
bool raft_propose(raft* self, const char* command);
bool raft_read(raft* self, const char* command);
bool raft_change_voters(raft* self, uint64_t voters);
bool raft_transfer(raft* self, int to);
// NOLINTEND(modernize-*,readability-identifier-naming)

#endif  // STAMPEDE_EXAMPLES_LIBRARY_RAFT_H_
