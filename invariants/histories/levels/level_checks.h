// Checks the consistency levels below linearizability, with one function for each.
#ifndef STAMPEDE_HISTORIES_LEVELS_LEVEL_CHECKS_H_
#define STAMPEDE_HISTORIES_LEVELS_LEVEL_CHECKS_H_

#include "absl/functional/function_ref.h"
#include "stampede/histories/consistency.h"
#include "stampede/histories/levels/sessions.h"

namespace stampede::consistency {

// Sequential consistency (Lamport 1979): one order of all operations on all keys explains all
// answers and keeps each client's order.
//
// Unlike linearizability, it cannot be checked key by key (Herlihy and Wing 1990). Deciding it is
// NP-complete, even if it is known which write each read returns (Gibbons and Korach 1997).
//
// The check first derives ordering constraints from the reads whose write is known. A cycle is a
// violation. Otherwise a depth-first search tries all orders that satisfy the constraints.
LevelFinding CheckSequential(const Sessions& sessions, const Writers& writers,
                             const linearizability::ValueTable& values, const Limits& limits);

// Causal memory (Ahamad, Neiger, Burns, Kohli and Hutto 1995), which Bouajjani, Enea, Guerraoui and
// Hamza ("On Verifying Causal Consistency", 2017) call CM.
//
// Operation A causally precedes B if the same client made A first, if B returns what A wrote, or
// transitively. Each client needs an order of its own operations and all writes that respects
// causality, in which each of its reads returns the last write to its key. A successful
// compare-and-set is an atomic read and write for its own client, and a write for the others.
//
// The check is polynomial and exact if it is known which write each read returns. It derives the
// ordering constraints for each client, and an order exists unless they form a cycle. Otherwise it
// searches for the writes, and the verdict may be kUnknown. REQUIRES: no operation appends.
LevelFinding CheckCausal(const Sessions& sessions, const Writers& writers, const Limits& limits);

// Read your writes, and monotonic reads (Terry, Demers, Petersen, Spreitzer, Theimer and Welch
// 1994).
//
// Both apply to each client and key separately. The key's writes must have an order that starts
// with the initial value and keeps each writer's order. Each read of the client returns one of
// these writes, but none that the client itself makes later. In that order,
// - read your writes: no read returns a write older than an earlier write of the client;
// - monotonic reads: no read returns an older write than an earlier read of the client did.

// Linear and exact. Constraints can conflict only if a client reads its own write, so each read is
// checked on its own. REQUIRES: no operation appends.
LevelFinding CheckReadYourWrites(const Sessions& sessions, const Writers& writers);

// Linear if no value is written twice to a key: a client's reads then give an order of writes,
// which must agree with each writer's own order. Otherwise the check searches for the write that
// each read returns, and the verdict may be kUnknown. REQUIRES: no operation appends.
LevelFinding CheckMonotonicReads(const Sessions& sessions, const Writers& writers,
                                 const Limits& limits);

// The three checks above take an unanswered compare-and-set for a write, and do not ask whether its
// client could find FROM. This one does. It searches for those that took effect, and judges each as
// an answered one that its client's later operations need not follow. `check` decides a history in
// the way of those three. REQUIRES: `check` accepts `history`.
using HistoryCheck = absl::FunctionRef<LevelFinding(const History&)>;
LevelFinding CheckUnansweredCas(const History& history, const Sessions& sessions,
                                const Limits& limits, HistoryCheck check);

}  // namespace stampede::consistency

#endif  // STAMPEDE_HISTORIES_LEVELS_LEVEL_CHECKS_H_
