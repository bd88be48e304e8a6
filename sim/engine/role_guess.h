// Guesses the roles of replicas from what every protocol has: types of messages, writes and timers.
// Strategies then strike a protocol without Summarize at its elections, appends and commits, too.
// No invariant sees a guess.
#ifndef STAMPEDE_SIM_ENGINE_ROLE_GUESS_H_
#define STAMPEDE_SIM_ENGINE_ROLE_GUESS_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"
#include "stampede/sim/engine/turn.h"
#include "stampede/sim/node_slots.h"

namespace stampede {

// A *broadcast* is one type of message to several replicas in one step. A type is a leader's if a
// replica broadcasts it for a client, or several times in a row while it is answered and no other
// replica broadcasts. A replica leads a new term when it begins to broadcast such a type, and
// stands for election when it broadcasts another.
class RoleGuess {
 public:
  void Start(const NodeSlots& slots);

  // The replica has taken the input of this packed name. Returns whether its role has changed.
  bool Learn(NodeId replica, std::uint64_t input, std::span<const Effect> effects,
             std::size_t status);

  std::span<const ReplicaSummary> roles() const { return roles_; }

 private:
  std::optional<std::uint8_t> BroadcastIn(std::span<const Effect> effects) const;
  void Hear(NodeId replica, NodeId from, std::uint8_t type, bool writes);
  void Broadcast(NodeId replica, std::uint8_t type, bool for_client);

  std::vector<ReplicaSummary> roles_;
  std::vector<std::size_t> statuses_;
  std::bitset<256> of_leaders_;  // by type
  std::bitset<256> of_candidates_;
  std::uint64_t terms_ = 0;

  // The latest broadcast, and how many like it were answered in a row.
  NodeId speaker_;
  std::uint8_t spoken_ = 0;
  int answered_ = 0;
  bool is_answered_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_ROLE_GUESS_H_
