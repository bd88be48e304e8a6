#include "standin.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

standin* standin_new(int id, int nodes, standin_callbacks host) {
  standin* self = calloc(1, sizeof(standin));
  *self = (standin){.id = id, .nodes = nodes, .host = host};
  return self;
}

void standin_load(standin* self, const char* data, size_t size) {
  standin_entry entry = {.size = size};
  assert(size <= sizeof(entry.data));
  memcpy(entry.data, data, size);
  self->log = realloc(self->log, (self->last + 1) * sizeof(entry));
  self->log[self->last++] = entry;
}

static void commit(standin* self, uint64_t index) {
  for (; self->committed < index; ++self->committed)
    self->host.apply(self->committed + 1, &self->log[self->committed]);
}

static void commit_majority(standin* self) {
  while (self->committed < self->last) {
    int copies = 1;
    for (int node = 1; node < self->nodes; ++node) copies += self->stored[node] > self->committed;
    if (2 * copies <= self->nodes) return;
    commit(self, self->committed + 1);
  }
}

static void replicate(standin* self, int to, uint64_t index) {
  standin_message append = {.index = index <= self->last ? index : 0, .committed = self->committed};
  if (append.index > 0) append.entry = self->log[index - 1];
  self->host.send(to, &append);
}

bool standin_propose(standin* self, const char* data, size_t size) {
  if (self->id != 0) return false;
  standin_load(self, data, size);
  if (!self->sends_early) self->host.store(&self->log[self->last - 1]);
  for (int node = 1; node < self->nodes; ++node) replicate(self, node, self->last);
  if (self->sends_early) self->host.store(&self->log[self->last - 1]);
  commit_majority(self);
  return true;
}

void standin_receive(standin* self, int from, const standin_message* message) {
  if (message->is_ack) {
    assert(message->index <= self->last);
    if (message->index <= self->stored[from]) return;
    self->stored[from] = message->index;
    commit_majority(self);
    if (message->index < self->last) replicate(self, from, message->index + 1);
    return;
  }
  if (message->index == self->last + 1) {
    standin_load(self, message->entry.data, message->entry.size);
    self->host.store(&message->entry);
    fprintf(stderr, "appended %.*s\n", (int)message->entry.size, message->entry.data);
  }
  commit(self, message->committed < self->last ? message->committed : self->last);
  const standin_message ack = {.is_ack = true, .index = self->last};
  if (message->index > 0) self->host.send(from, &ack);
}

// Heartbeats have some jitter.
void standin_tick(standin* self) {
  if (self->id != 0 || rand() % 2 == 0) return;
  commit_majority(self);
  for (int node = 1; node < self->nodes; ++node) replicate(self, node, self->stored[node] + 1);
}

void standin_free(standin* self) {
  free(self->log);
  free(self);
}
