// The C interface between a replication library and Stampede. docs/libraries.md is its manual.
//
// You define the functions `node_*`, and call the functions `stampede_*` from inside them, also
// through the library's callbacks. Nodes are numbered from 0, and log indexes from 1. Bytes that
// you are given are valid until your function returns.
#ifndef STAMPEDE_HOSTED_LIBRARY_API_H_
#define STAMPEDE_HOSTED_LIBRARY_API_H_

// NOLINTBEGIN(modernize-*,readability-identifier-naming): this is C
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef struct {
  const char* data;
  size_t size;
} stampede_bytes;

// What a node reports: docs/node-reports.md. Set what the library knows, and leave the rest.
typedef struct {
  uint64_t term;    // or view, or the round of a ballot
  int ballot_node;  // the node of that ballot; -1: terms are not ballots
  int vote;         // in this term; -1: none
  bool leading;
  bool serving;        // starts as true
  bool recovering;     // it has lost its memory, and needs its peers
  uint64_t last;       // the length of its log
  uint64_t committed;  // starts as stampede_applied()
  uint64_t digest;     // of the state at `committed`; starts as that of the key-value state
  uint64_t epoch;      // of its configuration
  uint64_t voters;     // a bit for each node; 0: all
  uint64_t pending_voters;
} stampede_status;

// --- Your functions ---

// Builds a node from all records that it has stored, oldest first. The first start has none.
void* node_start(const stampede_bytes* records, size_t count);
void node_receive(void* node, int from, int type, stampede_bytes message);
void node_tick(void* node);
// Asks the library to replicate a command, which is printable text. Returns false only if the
// command will certainly never be applied, as when the node is not the leader.
bool node_propose(void* node, stampede_bytes command);
// Called after each of the above.
void node_status(void* node, stampede_status* status);
// Frees the node, after a crash or at the end of a run. Nothing that it sends or stores counts.
void node_free(void* node);

// --- Your optional functions. Define each if and only if config.h has its macro ---

// With STAMPEDE_ACTIONS.
// An operator asks this node for one of the declared actions. `target` is a node if the action was
// declared with NODE, and otherwise -1. Returns whether the library has accepted it.
bool node_act(void* node, const char* action, int target);
// With STAMPEDE_READS.
// Takes the place of node_propose for a command that only reads. Call stampede_serve_read when the
// library allows it, or propose the command. Returns false if the node refuses.
bool node_read(void* node, stampede_bytes command);

// --- Stampede's functions ---

int stampede_id(void);
int stampede_nodes(void);
// The value of a declared option in this run. False is 0, and true is 1.
int64_t stampede_option(const char* name);

// The message leaves when all records stored before this call are durable.
void stampede_send(int to, int type, const void* data, size_t size);
// The same. Findings, scenarios and `compare` see the description, which is text or a JSON object.
void stampede_send_described(int to, int type, const void* data, size_t size,
                             const char* description);
// Appends a record to the node's journal. A crash keeps or loses the records of one call of your
// function together, unless there is a send between them.
void stampede_store(const void* data, size_t size);
// Empties the journal. Together with the records that follow, that replaces it atomically.
void stampede_clear_records(void);
// Makes all records stored so far durable in the background: nothing waits for them any more. Calls
// `synced` when they are, in the order of these calls, and then node_status.
void stampede_sync(void (*synced)(void* node, uint64_t token), uint64_t token);
#ifndef __cplusplus
// Many C compilers only warn of a callback with another signature. The last two types are NULL's.
// clang-format off
#define stampede_sync(synced, ...)                                                         \
  ((void)__extension__ _Generic((synced), void (*)(void*, uint64_t): 0, void*: 0, int: 0), \
   stampede_sync(synced, __VA_ARGS__))
// clang-format on
#endif

// Executes a committed command, and responds if this node has proposed it. Indexes must rise, from
// the beginning of the log after each start. Entries of the library's own may be skipped, or
// applied with size 0.
void stampede_apply(uint64_t index, const void* command, size_t size);
uint64_t stampede_applied(void);  // the latest index
// Responds to a command of node_read from this node's state, once that has reached `index`.
void stampede_serve_read(uint64_t index, const void* command, size_t size);
// The key-value state with its index. It is valid until the next snapshot.
stampede_bytes stampede_snapshot(void);
void stampede_restore(const void* snapshot, size_t size);

// Adds a line to this step in findings. So does all that is printed to stdout or stderr.
void stampede_log(const char* text, size_t size);
// Reports a violation: `claim` should hold, but does not. The node then ignores all input.
void stampede_fail(const char* claim, size_t size);
// Whether --defect has named this defect of the configuration.
bool stampede_is_planted(const char* defect);

#ifdef __cplusplus
}
#endif
// NOLINTEND(modernize-*,readability-identifier-naming)

#endif  // STAMPEDE_HOSTED_LIBRARY_API_H_
