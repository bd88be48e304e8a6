// Commands change a run from outside, between two steps. A scenario's driver or a directing
// adversary issues them, and a trace records them. No command decides the faults of future messages
// or of windows.
#ifndef STAMPEDE_SIM_COMMAND_H_
#define STAMPEDE_SIM_COMMAND_H_

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "stampede/core/enum_names.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/faults/decisions.h"
#include "stampede/sim/faults/faults.h"
#include "stampede/sim/names.h"

namespace stampede {

// Gives the client an operation. The client invokes it at once, or when an earlier operation is
// answered.
struct InvokeOperation {
  NodeId client;
  std::string operation;  // JSON
  // The only replica that the client's messages reach, until it has an answer or the run heals.
  std::optional<NodeId> to = std::nullopt;
};

// A client that draws its own operations ends its thinking, and invokes the next one now.
struct InvokeDrawn {
  // A read has the key of the latest write that was acknowledged. The operation is as drawn if the
  // protocol has no ReadsOnly, or the user's mix has no such operation.
  enum class Kind : std::uint8_t { kAny, kRead, kWrite };
  friend constexpr auto EnumNames(Kind) { return Names("any", "read", "write"); }

  NodeId client;
  Kind kind = Kind::kAny;
};

// Expires a set timer now.
struct FireTimer {
  NodeId node;
  std::uint8_t timer = 0;  // index in the protocol's timers
  // Of a timer with a value: its text after the kind, "{instance 7}". Empty: the one due first.
  std::string value = {};
};

// Commands for a message in flight, held or not.
struct DeliverMessage {  // delivers the message now
  MessageName message;
};
struct ReleaseMessage {  // releases the message, which must be held
  MessageName message;
};
struct DropMessage {  // drops the message
  MessageName message;
};

// The node crashes between two steps.
struct CrashNode {
  NodeId node;
  DiskLoss loss = DiskLoss::kUnsynced;
  Duration down;           // time until the restart; zero: no restart
  std::uint64_t tear = 0;  // see CrashPoint
};

// A node that is down restarts with what its disk holds.
struct RestartNode {
  NodeId node;
};

// The node crashes in the step that `input` causes, after `effect` of its effects have left.
struct CrashDuringStep {
  std::uint64_t input = 0;  // packed name
  NodeId node;
  std::uint32_t effect = 0;
  DiskLoss loss = DiskLoss::kUnsynced;
  Duration down;
  std::uint64_t tear = 0;
};

// Replaces the faults of nodes and links until the next window begins.
struct ChangeFaults {
  FaultState faults;
};

// Calls World::Heal(). For the other two ways, see sim/post_recovery/idle_check.h.
struct HealAll {
  enum class How : std::uint8_t { kNow, kAfterIdling, kWithoutRequests };
  friend constexpr auto EnumNames(How) { return Names("now", "after-idling", "without-requests"); }

  How how = How::kNow;
};

// The node's sync ends now. Only for one that is held, or of a run that is `served`
// (run_options.h).
struct FinishSync {
  NodeId node;
};

// The node's clock reads this now, and runs on from there. Timers keep their deadlines.
struct SetClock {
  NodeId node;
  LocalTime reads;

  // Leaves room for all that a run adds.
  static constexpr bool CanRead(LocalTime time) {
    constexpr std::int64_t kMost = std::int64_t{1} << 61;
    return -kMost <= time.microseconds() && time.microseconds() <= kMost;
  }
};

// The node's later starts have this version (core/versions.h).
struct UpgradeNode {
  NodeId node;
  std::uint32_t version = 0;
};

// The node's sync of this number, from 1, does not end by itself until the run heals. 0: its next.
struct HoldSync {
  NodeId node;
  std::uint64_t number = 0;
};

// From now on timers expire and syncs end by themselves. If WorkloadOptions::goes_on, clients draw
// operations after those of their scripts.
struct MakeAutomatic {};

// Begins the post-recovery check (sim/post_recovery/post_recovery_check.h), if the run has one and
// has healed.
struct BeginExam {};

using Command =
    std::variant<InvokeOperation, FireTimer, DeliverMessage, ReleaseMessage, DropMessage, CrashNode,
                 RestartNode, CrashDuringStep, ChangeFaults, HealAll, InvokeDrawn, FinishSync,
                 SetClock, UpgradeNode, HoldSync, MakeAutomatic, BeginExam>;

}  // namespace stampede

#endif  // STAMPEDE_SIM_COMMAND_H_
