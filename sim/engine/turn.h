// One step, as the World and the nodes of a protocol hand it to each other.
#ifndef STAMPEDE_SIM_ENGINE_TURN_H_
#define STAMPEDE_SIM_ENGINE_TURN_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "stampede/core/effects.h"
#include "stampede/core/hash.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede {

// The alternatives of Input<P>::Event, in order.
enum class InputKind : std::uint8_t { kBoot, kReceive, kExpire, kSynced, kInvoke };

// An effect without its message, record or answer. Those stay with the nodes.
struct Effect {
  EffectKind kind{};
  std::uint8_t which = 0;  // the number of the timer, or of the message's type
  NodeId to;
  bool at_once = false;
  std::uint32_t index = 0;  // of the message, record, answer or timer among those of the step
  std::uint64_t value =
      0;  // a timer's delay in microseconds, a sync's token, or an operation's number

  Duration delay() const { return Duration(static_cast<std::int64_t>(value)); }
  SyncToken token() const { return SyncToken(value); }
  OperationNumber operation() const { return OperationNumber(value); }
};

// Where the nodes keep a message.
struct MessagePlace {
  enum class Among : std::uint8_t { kEffects, kHeldBack, kBodies };
  Among among{};
  std::uint32_t index = 0;  // that of an Effect; the slot of the sender; a place in the network
};

struct Turn {
  // The World sets these before the step.
  NodeId node;
  bool is_fatal = false;  // the step is known to end the process, and is skipped
  bool healed = false;
  std::uint32_t version = 1;  // of this start of the node
  bool crashed = false;       // set after the step: the node crashes in it
  LocalTime now;
  std::uint64_t entropy = 0;
  Hasher hasher;                    // holds the run so far and this step's input
  RunPosition* position = nullptr;  // belongs to the thread that executes the run

  // The nodes set these.
  std::uint64_t fingerprint = 0;  // `hasher` with the effects
  bool is_unusual = false;        // one of the next three is set
  bool answers = false;           // some effect returns or gives up an operation
  bool strays = false;            // some message goes to a node that does not exist
  bool summary_changed = false;
  ReplicaSummary before;  // valid only if summary_changed
  std::size_t effect_count = 0;
  std::vector<Effect> effect_room;  // never shrinks

  std::span<Effect> effects() { return {effect_room.data(), effect_count}; }
  std::span<const Effect> effects() const { return {effect_room.data(), effect_count}; }
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_TURN_H_
