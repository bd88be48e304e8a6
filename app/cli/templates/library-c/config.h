// All that Stampede must know about the library. Only an edit of this file compiles C++ again.
#ifndef PROTOCOL_NAME_CONFIG_H_
#define PROTOCOL_NAME_CONFIG_H_

// The types of its messages. node.c gets an enum of them. Faults aim at types, so name each.
#define STAMPEDE_MESSAGES Append, Ack

// How much time one call of node_tick stands for.
#define STAMPEDE_TICK_MS 10
// The longest that a node waits for a silent peer before it acts, such as the election timeout.
#define STAMPEDE_TIMEOUT_MS 100

// True only if the library's manual demands TCP or the like. Messages are then never reordered or
// duplicated, and are lost only when their connection breaks.
#define STAMPEDE_ORDERED false
// True if a minority of nodes may fail for ever, as with Raft or Paxos. The stand-in library has a
// fixed primary, so all its faults must end. This becomes true when you replace it.
#define STAMPEDE_LASTING_FAULTS !STAMPEDE_HAS_STANDIN
// Who must make progress while faults last (docs/liveness.md). Begin with "whole-network": the
// nodes that run, if no link is broken. Use "led-majority" if the library has pre-vote and
// check-quorum, or "connected-majority" if it promises progress for any connected majority.
#define STAMPEDE_PROGRESS "whole-network"

// True if it stores its term and vote before it tells others of them, and node_status reports them.
#define STAMPEDE_KEEPS_TERM false
// With that, node_status is also called from inside stampede_send. False if both take one lock.
#define STAMPEDE_STATUS_IS_REENTRANT true
// Violating one of these guarantees fails a run (docs/guarantees.md). STAMPEDE_WAIVES lists those
// that are not checked, and violating any other makes a hunt undecided.
#define STAMPEDE_GUARANTEES "converges-when-idle"
// Bugs that you can switch on, with commas, to see whether hunts find them.
#define STAMPEDE_DEFECTS "planted-defect"

#endif  // PROTOCOL_NAME_CONFIG_H_
