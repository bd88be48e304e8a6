// Checks whole histories, object by object: all answers are known, so a search may look ahead.
//
// A history is linearizable if and only if that of each object is (Herlihy and Wing 1990,
// locality). The checks do not modify the history, so objects can be checked in parallel.
#ifndef STAMPEDE_HISTORIES_OFFLINE_CHECKER_H_
#define STAMPEDE_HISTORIES_OFFLINE_CHECKER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_checker.h"

namespace stampede::linearizability {

// An order of operations, and the states between them.
struct FoundOrder {
  std::vector<std::uint32_t> invocations;  // the invocation events of the operations
  std::vector<std::string> states;         // the state after each operation
  std::string before;                      // the state before the first operation
  bool from_start = true;                  // false if earlier operations are omitted
};

struct ObjectFinding {
  Verdict verdict = Verdict::kOk;
  // kViolation: the number of the first event after which the object's history is not linearizable.
  std::optional<std::uint32_t> violation;
  // Whether `violation` is known to be the first.
  bool is_first = true;
  // kUnknown: the limit that ended the check, and the answer event at which the longest orders
  // stopped.
  HitLimit limit = HitLimit::kNone;
  std::optional<std::uint32_t> reached;
  std::uint64_t configurations = 0;  // the number of configurations tried
  // The states after the longest linearizable prefix. Not set if the verdict is kUnknown.
  FinalStates finals;
  // kViolation, if a search ran: the longest order of operations up to the violation.
  FoundOrder order;
};

// The numbers of the events of each object, by key.
std::vector<std::vector<std::uint32_t>> EventsByKey(const History& history);

// Checks the one object that `events` belong to. `with_finals`: also compute its final states.
ObjectFinding CheckObject(ModelKind model, const History& history,
                          const std::vector<std::uint32_t>& events, const OfflineLimits& limits,
                          bool with_finals = true);

// The results for all objects, and the overall verdict with the earliest violation, if any.
struct OfflineFinding {
  Finding finding;
  std::vector<ObjectFinding> objects;  // by key
};
OfflineFinding Combine(std::vector<ObjectFinding> objects);

// Checks all objects in turn. `limits` apply to each object separately.
OfflineFinding CheckWholeHistory(ModelKind model, const History& history,
                                 const OfflineLimits& limits = {}, bool with_finals = true);

// Explains a violation: a minimal set of answers that no order explains together. If any one of
// them is treated as if its operation had never been answered, some order explains the others.
// Returns the numbers of their events, in order; `violation` is the last. The set may not be
// minimal where deciding that takes too long (more than 1,000 configurations for one try, or 10,000
// for all), or once `must_stop` says so. It is empty where the object has more than 20,000 events.
// REQUIRES: `violation` is the first event after which `history` is not linearizable.
std::vector<std::uint32_t> ConflictingAnswers(ModelKind model, const History& history,
                                              std::uint32_t violation,
                                              const std::function<bool()>& must_stop = {});

}  // namespace stampede::linearizability

#endif  // STAMPEDE_HISTORIES_OFFLINE_CHECKER_H_
