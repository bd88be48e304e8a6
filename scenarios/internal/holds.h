// The terms of conditions that need no memory of the run.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_HOLDS_H_
#define STAMPEDE_SCENARIOS_INTERNAL_HOLDS_H_

#include <cstddef>
#include <cstdint>

#include "stampede/scenarios/condition.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

// Ignores `inverted` and `rest`. REQUIRES: the term is of kQuiet, kClientsDone, kState, kStatus or
// kNumber, and does not ask whether something changes.
bool HoldsNow(const Condition& term, const CheckedRun& run);

// How many such messages have been sent. `message_types` is the number of the protocol's types.
std::uint64_t CountSent(const MessagePattern& pattern, const CheckedRun& run,
                        std::size_t message_types);

std::uint64_t NumberOf(const ReplicaSummary& summary, Condition::Field field);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_HOLDS_H_
