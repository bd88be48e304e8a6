// Connects the library to Stampede. stampede/hosted/library/api.h describes each function.
#include <stdlib.h>

#include "config.h"
#include "stampede/hosted/library/api.h"
#include "standin/standin.h"

enum { STAMPEDE_MESSAGES };

// --- The library's callbacks ---

static void send_message(int to, const standin_message* message) {
  stampede_send(to, message->is_ack ? Ack : Append, message, sizeof(*message));
}

static void store_entry(const standin_entry* entry) {
  stampede_store(entry->data, entry->size);
}

static void apply_entry(uint64_t index, const standin_entry* entry) {
  stampede_apply(index, entry->data, entry->size);
}

// --- Stampede's inputs ---

void* node_start(const stampede_bytes* records, size_t count) {
  const standin_callbacks callbacks = {send_message, store_entry, apply_entry};
  standin* node = standin_new(stampede_id(), stampede_nodes(), callbacks);
  node->sends_early = stampede_is_planted("planted-defect");
  for (size_t i = 0; i < count; ++i) standin_load(node, records[i].data, records[i].size);
  return node;
}

void node_receive(void* node, int from, int type, stampede_bytes message) {
  (void)type;
  standin_receive(node, from, (const standin_message*)message.data);
}

void node_tick(void* node) {
  standin_tick(node);
}

bool node_propose(void* node, stampede_bytes command) {
  return standin_propose(node, command.data, command.size);
}

void node_status(void* node, stampede_status* status) {
  const standin* self = node;
  status->leading = self->id == 0;
  status->last = self->last;
}

void node_free(void* node) {
  standin_free(node);
}
