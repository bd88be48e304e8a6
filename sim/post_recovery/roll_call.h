// Makes the post-recovery check's client begin each operation with another node, so that every node
// is asked. Left to itself, a client stays with the node that has answered.
#ifndef STAMPEDE_SIM_POST_RECOVERY_ROLL_CALL_H_
#define STAMPEDE_SIM_POST_RECOVERY_ROLL_CALL_H_

#include <cstddef>
#include <optional>

#include "stampede/core/values/node_id.h"

namespace stampede::internal {

class RollCall {
 public:
  // A client with its own connections may lose a request on a stale one.
  static constexpr int kMaxTries = 3;
  static constexpr std::size_t QuestionsFor(std::size_t replicas) { return replicas + kMaxTries; }

  RollCall() = default;
  explicit RollCall(ReplicaSet nodes) : left_(nodes) {}

  // Call it before each operation. `awaited` is the client's: the node that it asks first, which it
  // clears when that node responds. Returns a node that has not responded to kMaxTries operations.
  std::optional<NodeId> Next(std::optional<NodeId>& awaited) {
    if (awaited.has_value() && ++misses_ < kMaxTries) return std::nullopt;
    const std::optional<NodeId> silent = awaited;
    misses_ = 0;
    awaited.reset();
    if (!left_.empty()) left_.Remove(awaited.emplace(*left_.begin()));
    return silent;
  }
  // Whether the next operation asks the same node again.
  bool repeats() const { return misses_ > 0; }

 private:
  ReplicaSet left_;
  int misses_ = 0;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_POST_RECOVERY_ROLL_CALL_H_
