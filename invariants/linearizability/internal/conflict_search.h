// Explains a violation by finding the answers that contradict each other.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_CONFLICT_SEARCH_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_CONFLICT_SEARCH_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "stampede/invariants/linearizability/history_checker.h"

namespace stampede::linearizability {

// Finds a minimal set of answers that no order explains together: if any one of them is treated as
// never given, some order explains the others. Returns their event numbers in order, a subset of
// `events` that includes `always`. The result is empty if there are more than 20,000 events.
//
// `contradicts` returns whether no order explains a history with fewer answers, and false if it
// cannot decide. The set may not be minimal in that case, or once the tries have processed millions
// of events, or once `must_stop` returns true.
std::vector<std::uint32_t> SmallestConflict(const History& history,
                                            const std::vector<std::uint32_t>& events,
                                            std::optional<std::uint32_t> always,
                                            const std::function<bool()>& must_stop,
                                            const std::function<bool(const History&)>& contradicts);

// ConflictAt is SmallestConflict for the object of `violation`, the first event after which the
// history is not linearizable. `violates` gets all events of a history and returns whether it is
// not linearizable. It counts limits.configurations down: 1,000 per try, and 10,000 in total.
using ViolatesFunction = std::function<bool(
    const History& history, const std::vector<std::uint32_t>& events, OfflineLimits& limits)>;
std::vector<std::uint32_t> ConflictAt(const History& history, std::uint32_t violation,
                                      const std::function<bool()>& must_stop,
                                      const ViolatesFunction& violates);

// Decides a whole history of a type that is checked online, with the offline search. The objects
// share `limits`. The violation is the answer that the longest orders could not explain.
Finding DecideOffline(ModelKind model, const History& history, OfflineLimits limits);

// ConflictAt for the types that are checked online; hunts use it. For all types, see
// ConflictingAnswers in histories/offline_checker.h.
std::vector<std::uint32_t> OnlineConflict(ModelKind model, const History& history,
                                          std::uint32_t violation);

// If `violation` answers a read, the values that it could have returned instead: "3 or 4". Each is
// tried in its place. "" if none is known.
std::string ExpectedValues(ModelKind model, const History& history, std::uint32_t violation);

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_CONFLICT_SEARCH_H_
