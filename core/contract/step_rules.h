// Which effects of a step are wrong, and which wait for a sync. The World, the exhaustive search
// and the server all follow these rules. sim/engine/crash_rules.h adds those of simulated crashes.
#ifndef STAMPEDE_CORE_CONTRACT_STEP_RULES_H_
#define STAMPEDE_CORE_CONTRACT_STEP_RULES_H_

#include <algorithm>
#include <cstddef>

#include "stampede/core/effects.h"
#include "stampede/core/values/node_id.h"

namespace stampede::internal {

constexpr bool IsOfTimer(EffectKind kind) {
  return kind == EffectKind::kSetTimer || kind == EffectKind::kCancelTimer;
}
constexpr bool IsAnswer(EffectKind kind) {
  return kind == EffectKind::kReturn || kind == EffectKind::kGiveUp;
}

// Whether the effect waits while its node syncs. Timers promise nothing to other nodes.
template <class Item>
constexpr bool WaitsForSync(const Item& item) {
  return !item.at_once && !IsOfTimer(item.kind);
}

// A wrong effect fails an assertion with one of these claims, or that of ClaimOfWrongAnswer().
inline constexpr const char* kReceiverExists = "messages go to nodes that exist";
inline constexpr const char* kOnlyClientsAnswer = "only a client is done with an operation";

// The operation that an answer to `named` means, or the end if the answer is wrong. Number 0 means
// the only open one. An element is the number of an open operation, or has `number` and `answered`.
template <class Operations>
auto FindAnswered(Operations& operations, OperationNumber named) {
  const auto is_meant = [named](const auto& operation) {
    if constexpr (requires { operation.answered; }) {
      return !operation.answered && (named.value() == 0 || operation.number == named);
    } else {
      return named.value() == 0 || operation == named;
    }
  };
  const auto end = operations.end();
  const auto found = std::find_if(operations.begin(), end, is_meant);
  return named.value() == 0 && std::count_if(found, end, is_meant) > 1 ? end : found;
}

inline const char* ClaimOfWrongAnswer(NodeId node, OperationNumber named,
                                      std::size_t most_outstanding) {
  if (!node.is_client()) return kOnlyClientsAnswer;
  return most_outstanding > 1 && named.value() == 0
             ? "a client that may have several operations says which is done"
             : "an operation that a client is done with is outstanding";
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_CONTRACT_STEP_RULES_H_
