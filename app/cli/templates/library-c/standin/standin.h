// A stand-in for your library: a replicated log without I/O, which knows nothing of Stampede.
// Node 0 is always the primary. An entry is committed when a majority has stored it.
#ifndef STANDIN_H_
#define STANDIN_H_

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct {
  uint64_t size;
  char data[56];
} standin_entry;

typedef struct {
  uint64_t is_ack;
  uint64_t index;  // of the entry, or 0 for none; in an ack, the length of the sender's log
  uint64_t committed;
  standin_entry entry;
} standin_message;

typedef struct {
  void (*send)(int to, const standin_message* message);
  void (*store)(const standin_entry* entry);  // returns when the entry is durable
  void (*apply)(uint64_t index, const standin_entry* entry);
} standin_callbacks;

typedef struct {
  int id;
  int nodes;
  standin_callbacks host;
  bool sends_early;  // a planted bug: the primary sends an entry before it has stored it
  standin_entry* log;
  uint64_t last;
  uint64_t committed;
  uint64_t stored[64];  // by follower
} standin;

standin* standin_new(int id, int nodes, standin_callbacks host);
void standin_load(standin* self, const char* data, size_t size);
bool standin_propose(standin* self, const char* data, size_t size);
void standin_receive(standin* self, int from, const standin_message* message);
void standin_tick(standin* self);
void standin_free(standin* self);

#endif  // STANDIN_H_
