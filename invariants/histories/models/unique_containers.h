// Checks queues, stacks, lists and sets with unique values, without a search.
#ifndef STAMPEDE_HISTORIES_MODELS_UNIQUE_CONTAINERS_H_
#define STAMPEDE_HISTORIES_MODELS_UNIQUE_CONTAINERS_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "stampede/invariants/linearizability/history_checker.h"
#include "stampede/invariants/linearizability/internal/offline_model.h"

namespace stampede::linearizability {

// Whether the answers are linearizable.
enum class Fit : std::uint8_t { kNo, kYes, kMaybe };

// Whether the answers before event number `end` are linearizable for `model`. Returns nullopt if
// that needs a search. Returns kMaybe only for a stack with an unanswered pop.
std::optional<Fit> FitsWithoutSearch(ModelKind model, const History& history,
                                     const std::vector<ObjectCall>& calls, std::uint32_t end);

// FitsWithoutSearch for a stack.
std::optional<Fit> FitsUniqueStack(const std::vector<ObjectCall>& calls, std::uint32_t end);

}  // namespace stampede::linearizability

#endif  // STAMPEDE_HISTORIES_MODELS_UNIQUE_CONTAINERS_H_
