// Connects raft.c to Stampede, with each optional part of docs/libraries.md.
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "config.h"
#include "raft.h"
#include "stampede/hosted/library/api.h"

// --- The library's callbacks ---

static void send_message(int to, const raft_message* message) {
  char fields[256];
  snprintf(fields, sizeof(fields),
           "{\"term\":%" PRIu64 ",\"index\":%" PRIu64 ",\"entries\":%" PRIu64 ",\"commit\":%" PRIu64
           ",\"flag\":%" PRIu64 "}",
           message->term, message->index, message->count, message->commit, message->flag);
  stampede_send_described(to, (int)message->type, message, sizeof(*message), fields);
}

static void on_synced(void* node, uint64_t number) {
  raft_durable(node, number);
}

static void store_record(const raft_record* record, uint64_t number) {
  stampede_store(record, sizeof(*record));
  if (stampede_option("async")) stampede_sync(on_synced, number);
}

static void apply_command(uint64_t index, const char* command) {
  stampede_apply(index, command, strlen(command));
}

static void serve_read(uint64_t index, const char* command) {
  stampede_serve_read(index, command, strlen(command));
}

// Lets the library send what it has held. Without `async`, Stampede makes each send wait.
static bool finish(raft* node, bool result) {
  for (uint64_t stored = UINT64_MAX; stored != node->stored;) {
    stored = node->stored;
    raft_durable(node, stampede_option("async") ? node->durable : stored);
  }
  return result;
}

// --- Stampede's inputs ---

void* node_start(const stampede_bytes* records, size_t count) {
  const int64_t first_voters = stampede_nodes() - stampede_option("spares");
  raft* node = raft_new((raft_host){stampede_id(), stampede_nodes(),
                                    first_voters > 1 ? UINT64_MAX >> (64 - first_voters) : 1,
                                    stampede_option("batch") ? RAFT_MAX_BATCH : 1, send_message,
                                    store_record, apply_command, serve_read, stampede_is_planted});
  for (size_t i = 0; i < count; ++i) raft_load(node, (const raft_record*)records[i].data);
  return node;
}

void node_receive(void* node, int from, int type, stampede_bytes message) {
  (void)type;
  raft_receive(node, from, (const raft_message*)message.data);
  finish(node, true);
}

void node_tick(void* node) {
  raft_tick(node);
  finish(node, true);
}

static bool take(raft* node, stampede_bytes command, bool (*function)(raft*, const char*)) {
  char text[sizeof(node->log->command)];
  snprintf(text, sizeof(text), "%.*s", (int)command.size, command.data);
  return finish(node, function(node, text));
}

bool node_propose(void* node, stampede_bytes command) {
  return take(node, command, raft_propose);
}

bool node_read(void* node, stampede_bytes command) {
  return take(node, command, stampede_option("read_index") ? raft_read : raft_propose);
}

bool node_act(void* node, const char* action, int target) {
  raft* self = node;
  if (strcmp(action, "transfer-leader") == 0) return finish(self, raft_transfer(self, target));
  const uint64_t voters = self->log[self->last].voters, one = (uint64_t)1 << target;
  const bool adds = strcmp(action, "add-node") == 0;
  return finish(self, raft_change_voters(self, adds ? voters | one : voters & ~one));
}

void node_status(void* node, stampede_status* status) {
  const raft* self = node;
  status->term = self->told_term;
  status->leading = self->leads;
  status->last = self->last;
  status->voters = self->log[self->commit].voters;
  if (self->log[self->last].voters != status->voters)
    status->pending_voters = self->log[self->last].voters;
}

void node_free(void* node) {
  raft_free(node);
}
