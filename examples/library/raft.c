#include "raft.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static uint64_t min(uint64_t a, uint64_t b) {
  return a < b ? a : b;
}
static uint64_t bit(int node) {
  return (uint64_t)1 << node;
}
static uint64_t voters(const raft* self) {
  return self->log[self->last].voters;
}
static bool is_quorum(const raft* self, uint64_t nodes) {
  return 2 * __builtin_popcountll(nodes & voters(self)) > __builtin_popcountll(voters(self));
}
static bool has_quorum(const raft* self, const uint64_t* values, uint64_t least) {
  uint64_t nodes = 0;
  for (int node = 0; node < self->host.nodes; ++node)
    nodes |= values[node] >= least ? bit(node) : 0;
  return is_quorum(self, nodes);
}
static bool has_committed_in_term(const raft* self) {
  return self->leads && self->log[self->commit].term == self->term;
}
// Until its removal is committed, a node may have the only complete log (section 4.2.2). After a
// restart, it does not even know that its addition was committed.
static bool may_be_needed(const raft* self) {
  uint64_t nodes = 0;
  for (uint64_t index = self->commit; index <= self->last; ++index)
    nodes |= self->log[index].voters;
  return (nodes & bit(self->host.id)) != 0;
}
static void* resized(void* items, size_t size) {
  items = realloc(items, size);
  if (items == NULL) abort();
  return items;
}
static void wait_again(raft* self) {
  self->ticks = 0;
  self->patience = 10 + rand() % 10;  // NOLINT(cert-msc30-c,cert-msc50-cpp)
}

// --- Storage ---

raft* raft_new(raft_host host) {
  raft* self = resized(NULL, sizeof(raft));
  *self = (raft){.host = host, .vote = -1, .log = resized(NULL, sizeof(raft_entry))};
  self->log[0] = (raft_entry){.voters = host.voters};
  wait_again(self);
  return self;
}

void raft_free(raft* self) {
  free(self->log);
  free(self->held);
  free(self);
}

static void put(raft* self, uint64_t index, raft_entry entry) {
  self->log = resized(self->log, (index + 1) * sizeof(raft_entry));
  self->log[self->last = index] = entry;
}

void raft_load(raft* self, const raft_record* record) {
  self->term = self->told_term = record->term;
  self->vote = (int)record->vote;
  if (record->index > 0) put(self, record->index, record->entry);
}

static void store(raft* self, uint64_t index, raft_entry entry) {
  if (index > 0) put(self, index, entry);
  self->host.store(&(raft_record){self->term, self->vote, index, entry}, ++self->stored);
}

// The message waits for all records so far. So does a node's own vote or ack (section 10.2.1).
static void hold(raft* self, int to, raft_message message) {
  const bool is_early = message.type == RAFT_ACK && self->told_term == self->term &&
                        self->host.is_planted("acks-before-sync");
  message.term = self->term;
  self->held = resized(self->held, (self->held_count + 1) * sizeof(raft_held));
  self->held[self->held_count++] = (raft_held){to, is_early ? 0 : self->stored, message};
}

void raft_durable(raft* self, uint64_t number) {
  self->durable = number;
  while (self->held_count > 0 && self->held[0].needs <= self->durable) {
    const raft_held first = self->held[0];
    memmove(self->held, self->held + 1, --self->held_count * sizeof(raft_held));
    self->told_term = first.message.term;
    if (first.to == self->host.id) {
      raft_receive(self, first.to, &first.message);
    } else {
      self->host.send(first.to, &first.message);
    }
  }
}

// --- The leader ---

static void commit(raft* self, uint64_t index) {
  for (; self->commit < index; ++self->commit)
    self->host.apply(self->commit + 1, self->log[self->commit + 1].command);
}

static void replicate(raft* self, int to) {
  const uint64_t before = self->next[to] - 1;
  raft_message append = {.type = RAFT_APPEND,
                         .term = self->term,
                         .index = before,
                         .index_term = self->log[before].term,
                         .commit = self->commit,
                         .round = self->round,
                         .count = min(self->host.batch, self->last - before)};
  memcpy(append.entries, self->log + before + 1, append.count * sizeof(raft_entry));
  self->host.send(to, &append);
}

static void broadcast(raft* self) {
  hold(self, self->host.id,
       (raft_message){.type = RAFT_ACK, .index = self->last, .round = self->round, .flag = true});
  for (int node = 0; node < self->host.nodes; ++node) {
    if (node != self->host.id && (voters(self) & bit(node)) != 0) replicate(self, node);
  }
}

static void append(raft* self, uint64_t new_voters, const char* command) {
  raft_entry entry = {.term = self->term, .voters = new_voters};
  snprintf(entry.command, sizeof(entry.command), "%s", command);
  store(self, self->last + 1, entry);
  broadcast(self);
}

static void lead(raft* self) {
  self->leads = true;
  self->is_candidate = false;
  self->heard = self->read_count = 0;
  for (int node = 0; node < self->host.nodes; ++node) {
    self->next[node] = self->last + 1;
    self->match[node] = self->confirmed[node] = 0;
  }
  wait_again(self);
  const bool repeats = self->last > self->commit && self->host.is_planted("reproposes-tail");
  append(self, voters(self), repeats ? self->log[self->last].command : "");
}

static void serve_reads(raft* self) {
  while (self->read_count > 0 && (has_quorum(self, self->confirmed, self->reads[0].round) ||
                                  self->host.is_planted("read-skips-quorum"))) {
    self->host.read(self->reads[0].index, self->reads[0].command);
    memmove(self->reads, self->reads + 1, --self->read_count * sizeof(self->reads[0]));
  }
}

static void on_ack(raft* self, int from, const raft_message* ack) {
  const uint64_t next = self->next[from], old_commit = self->commit;
  self->heard |= bit(from);
  if (ack->round > self->confirmed[from]) self->confirmed[from] = ack->round;
  if (ack->flag && ack->index > self->match[from]) self->match[from] = ack->index;
  if (ack->flag ? ack->index >= next : ack->index >= self->match[from] && ack->index + 1 < next)
    self->next[from] = ack->index + 1;
  if (from != self->host.id && self->next[from] != next && self->next[from] <= self->last)
    replicate(self, from);
  for (uint64_t index = self->last; index > self->commit; --index) {
    if (self->log[index].term == self->term && has_quorum(self, self->match, index))
      commit(self, index);
  }
  if (self->commit > old_commit || !self->host.is_planted("read-waits-for-write"))
    serve_reads(self);
  if (!may_be_needed(self)) self->leads = self->has_leader = false;
}

bool raft_propose(raft* self, const char* command) {
  if (self->leads) append(self, voters(self), command);
  return self->leads;
}

bool raft_read(raft* self, const char* command) {
  if (!has_committed_in_term(self) || self->read_count == RAFT_MAX_READS) return false;
  self->reads[self->read_count].round = ++self->round;
  self->reads[self->read_count].index = self->commit;
  snprintf(self->reads[self->read_count++].command, sizeof(self->reads[0].command), "%s", command);
  broadcast(self);
  return true;
}

bool raft_change_voters(raft* self, uint64_t new_voters) {
  const bool is_changing = self->log[self->commit].voters != voters(self);
  if (!has_committed_in_term(self) || new_voters == voters(self) || new_voters == 0 ||
      (is_changing && !self->host.is_planted("changes-overlap")))
    return false;
  append(self, new_voters, "");
  return true;
}

bool raft_transfer(raft* self, int to) {
  if (!self->leads || to == self->host.id || self->match[to] != self->last) return false;
  hold(self, to, (raft_message){.type = RAFT_TIMEOUT_NOW});
  return true;
}

// --- Elections and followers ---

static void enter(raft* self, uint64_t term, int vote) {
  self->term = term;
  self->vote = vote;
  self->leads = self->has_leader = false;
  self->is_candidate = vote == self->host.id;
  self->heard = 0;
  store(self, 0, (raft_entry){0});
}

static void campaign(raft* self, bool is_asked) {
  wait_again(self);
  self->has_leader = false;
  if (!may_be_needed(self)) return;
  enter(self, self->term + 1, self->host.id);
  if (is_asked && self->host.is_planted("transfer-skips-vote")) self->heard = voters(self);
  hold(self, self->host.id, (raft_message){.type = RAFT_VOTE});
  const raft_message request = {.type = RAFT_REQUEST_VOTE,
                                .index = self->last,
                                .index_term = self->log[self->last].term,
                                .flag = is_asked};
  for (int node = 0; node < self->host.nodes; ++node) {
    if (node != self->host.id && (voters(self) & bit(node)) != 0) hold(self, node, request);
  }
}

static void on_request_vote(raft* self, int from, const raft_message* request) {
  const uint64_t last_term = self->log[self->last].term;
  if ((self->vote >= 0 && self->vote != from) || request->index_term < last_term ||
      (request->index_term == last_term && request->index < self->last))
    return;
  enter(self, self->term, from);
  wait_again(self);
  hold(self, from, (raft_message){.type = RAFT_VOTE});
}

static void on_append(raft* self, int from, const raft_message* append) {
  raft_message ack = {.type = RAFT_ACK, .round = append->round};
  self->has_leader = true;
  self->is_candidate = false;
  wait_again(self);
  ack.flag = append->index <= self->last && self->log[append->index].term == append->index_term;
  ack.index = ack.flag ? append->index + append->count : min(self->last, append->index - 1);
  for (uint64_t i = 0, index = append->index + 1; ack.flag && i < append->count; ++i, ++index) {
    const raft_entry entry = append->entries[self->host.is_planted("batch-repeats-first") ? 0 : i];
    if (index > self->last || self->log[index].term != entry.term) store(self, index, entry);
  }
  if (ack.flag) commit(self, min(append->commit, ack.index));
  hold(self, from, ack);
}

void raft_receive(raft* self, int from, const raft_message* message) {
  // A removed node may never learn of that, and must not depose the leader (section 4.2.3).
  const bool is_led = self->leads || (self->has_leader && self->ticks < 10);
  if (message->type == RAFT_REQUEST_VOTE && is_led && !message->flag) return;
  if (message->term > self->term) enter(self, message->term, -1);
  if (message->term < self->term) {
    if (message->type == RAFT_APPEND || message->type == RAFT_REQUEST_VOTE)  // tells it the term
      hold(self, from, (raft_message){.type = RAFT_ACK, .index = self->last});
  } else if (message->type == RAFT_REQUEST_VOTE) {
    on_request_vote(self, from, message);
  } else if (message->type == RAFT_APPEND) {
    on_append(self, from, message);
  } else if (message->type == RAFT_TIMEOUT_NOW) {
    campaign(self, true);
  } else if (message->type == RAFT_ACK) {
    if (self->leads) on_ack(self, from, message);
  } else if (self->is_candidate) {
    self->heard |= bit(from);
    if (is_quorum(self, self->heard)) lead(self);
  }
}

void raft_tick(raft* self) {
  if (++self->ticks < self->patience) {
    if (self->leads && self->ticks % 3 == 0) broadcast(self);
  } else if (self->leads) {
    self->leads = is_quorum(self, self->heard);
    self->heard = 0;
    wait_again(self);
  } else {
    campaign(self, false);
  }
}
