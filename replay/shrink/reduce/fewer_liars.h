// Removes the twins, lies and Byzantine replicas that a failure does not need.
#ifndef STAMPEDE_REPLAY_SHRINK_REDUCE_FEWER_LIARS_H_
#define STAMPEDE_REPLAY_SHRINK_REDUCE_FEWER_LIARS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::scenario::edits {

// The value of a message's field, if it may be a position in the run, such as a view or a slot.
std::optional<std::uint64_t> PositionIn(const std::string& value);

// `try_candidate` replaces `best` if the candidate still fails. Returns whether it ever did.
bool RemoveByzantineFaults(const Scenario& best, absl::FunctionRef<bool(Scenario)> try_candidate);

}  // namespace stampede::scenario::edits

#endif  // STAMPEDE_REPLAY_SHRINK_REDUCE_FEWER_LIARS_H_
