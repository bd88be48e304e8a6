// The inputs of a step. A step sees only its node's state and one input.
#ifndef STAMPEDE_CORE_CONTRACT_INPUT_H_
#define STAMPEDE_CORE_CONTRACT_INPUT_H_

#include <cstdint>
#include <variant>

#include "stampede/core/contract/protocol_types.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/number.h"
#include "stampede/core/values/time.h"

namespace stampede {

// Identifies a sync. The node chooses the token and gets it back in Synced.
using SyncToken = Number<struct SyncTokenTag>;

// The node starts or restarts. `disk` is the content of its disk. `incarnation` counts its starts
// from 0.
template <class P>
struct Boot {
  DurableOf<P> disk;
  std::uint32_t incarnation = 0;
  mutable std::uint32_t started_calls = 0;  // only for Calls::Start, which numbers its objects
  STAMPEDE_FIELDS(Boot, disk, incarnation)
  STAMPEDE_LEFT_OUT(started_calls)
};

template <class P>
struct Receive {
  NodeId from;
  typename P::Message message;
  STAMPEDE_FIELDS(Receive, from, message)
};

// A timer that the node set has expired. It is no longer set.
template <class P>
struct Expire {
  TimerOf<P> timer{};
  STAMPEDE_FIELDS(Expire, timer)
};

// Everything written before the Sync with this token is durable.
struct Synced {
  SyncToken token;
  STAMPEDE_FIELDS(Synced, token)
};

// Numbers the operations of one client, from 1. No number repeats, even after a client restarts.
using OperationNumber = Number<struct OperationNumberTag>;

// Clients only: the user requests an operation. The client answers with a Return effect.
template <class P>
struct Invoke {
  OperationOf<P> operation;
  OperationNumber number = {};
  STAMPEDE_FIELDS(Invoke, operation, number)
};

template <class P>
struct Input {
  using Event = std::variant<Boot<P>, Receive<P>, Expire<P>, Synced, Invoke<P>>;

  LocalTime now;              // the time on the node's own clock
  std::uint64_t entropy = 0;  // 64 random bits, a function of the input's name
  Event event;
  STAMPEDE_FIELDS(Input, now, entropy, event)
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_INPUT_H_
