// The kinds of faults that a swarm draws, and the parameters for faults of nodes and links.
#ifndef STAMPEDE_SIM_FAULTS_FAULT_KINDS_H_
#define STAMPEDE_SIM_FAULTS_FAULT_KINDS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "stampede/core/enum_names.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/time.h"
#include "stampede/sim/faults/faults.h"

namespace stampede {

// Random draws are keyed by these numbers. Never change one; give a new kind a new number.
enum class FaultKind : std::uint8_t {
  kDrop = 0,
  kDuplicate = 1,
  kDelay = 2,
  kReorder = 3,
  kHold = 4,
  kPartition = 5,
  kOneWayPartition = 6,
  kFlappingPartition = 7,
  kCutLink = 8,
  kPause = 9,
  kSlowNode = 10,
  kClockDrift = 11,
  kClockJump = 12,
  kSlowDisk = 13,
  kFullDisk = 14,
  kCrash = 15,
  kRestart = 16,
  kTargetedCrash = 17,
  kClientCrash = 18,
  kSlowLink = 19,
  kLastingPause = 20,
  kLastingIsolation = 21,
  kLastingOneWayIsolation = 22,
  kLastingSlowNode = 23,
  kLastingCuts = 24,
  kLastingDrift = 25,
  kReadErrors = 26,
  kShortWrites = 27,
  kLastingLoss = 28,
  kKill = 29,
  kGarbage = 30,
  kRot = 31,
  kSyncErrors = 32,
  kResets = 33,
  kFragments = 34,
  kFullBuffers = 35,
  kUpgrade = 36,
  kClockSetBack = 37,
  kStall = 38,
  kAction = 39,
  kStop = 40,
  kLostReplies = 41,
  kHungDisk = 42,
  kLastingStop = 43,
  kLastingHungDisk = 44,
};
constexpr auto EnumNames(FaultKind) {
  return std::to_array<std::string_view>({"drop",
                                          "duplicate",
                                          "delay",
                                          "reorder",
                                          "hold",
                                          "partition",
                                          "one-way-partition",
                                          "flapping-partition",
                                          "cut-link",
                                          "pause",
                                          "slow-node",
                                          "clock-drift",
                                          "clock-jump",
                                          "slow-disk",
                                          "full-disk",
                                          "crash",
                                          "restart",
                                          "targeted-crash",
                                          "client-crash",
                                          "slow-link",
                                          "lasting-pause",
                                          "lasting-isolation",
                                          "lasting-one-way-isolation",
                                          "lasting-slow-node",
                                          "lasting-cuts",
                                          "lasting-drift",
                                          "read-errors",
                                          "short-writes",
                                          "lasting-loss",
                                          "kill",
                                          "garbage",
                                          "rot",
                                          "sync-errors",
                                          "resets",
                                          "fragments",
                                          "full-buffers",
                                          "upgrade",
                                          "clock-set-back",
                                          "stall",
                                          "action",
                                          "stop",
                                          "lost-replies",
                                          "hung-disk",
                                          "lasting-stop",
                                          "lasting-hung-disk"});
}
inline constexpr std::size_t kFaultKindCount = EnumCount<FaultKind>();

// A one-sentence description of the kind, for lists.
constexpr std::string_view Describe(FaultKind kind) {
  constexpr std::array<std::string_view, kFaultKindCount> kText = {
      "a message is lost",
      "a message arrives twice",
      "a message takes many times as long",
      "a message is overtaken by later ones",
      "a message is held back until something else has happened",
      "two groups of nodes cannot reach each other",
      "one group's messages to another are lost, not those the other way",
      "a partition comes and goes quickly",
      "a single link loses everything, in one direction",
      "a node stops for a while, then goes on as if nothing had happened",
      "everything to and from a node takes longer",
      "a node's clock runs fast or slow",
      "a node's clock leaps ahead",
      "a node's disk takes longer to make things durable",
      "a node's disk makes nothing durable until it has room again",
      "a node crashes for good, possibly half-way through a step",
      "a node crashes, possibly half-way through a step, and restarts with its disk",
      "a node crashes at a role change and restarts at once, while its messages are held",
      "a client crashes, possibly half-way through a step, and restarts knowing nothing",
      "everything on a single link takes longer, in one direction",
      "after healing, some replicas stop for good",
      "after healing, some replicas stay cut off from all others",
      "after healing, some replicas still hear nobody, or nobody hears them",
      "after healing, some replicas stay slow",
      "after healing, links between replicas stay cut, as the protocol promises to survive",
      "after healing, clocks go on to run fast or slow",
      "reads of files fail",
      "writes to files take only some of the bytes",
      "after healing, all links go on to lose a few of their messages",
      "a crash ends only the process: its files' unsynced bytes stay, and can be lost later",
      "a crash leaves garbage where a file lacks its data",
      "a crash changes a synced sector of a file, if the protocol allows it",
      "the sync of a file fails, and its dirty pages are never written",
      "TCP connections are reset",
      "bytes of TCP streams arrive in pieces",
      "TCP streams take only a few bytes at a time",
      "a node restarts in the next version of the protocol, or goes back if that is allowed",
      "a node's wall clock steps back, and is put right later",
      "a thread of a binary stops for a moment, while the node's other threads go on",
      "an operator runs a command that the cluster file names",
      "a server's processes stop, as by SIGSTOP, while its kernel accepts connections and data",
      "a server executes requests, but its replies are lost or late",
      "a server's syncs block for a while",
      "after healing, a server's processes stay stopped",
      "after healing, a server's syncs block permanently",
  };
  return kText[static_cast<std::size_t>(kind)];
}

// The kinds among which one hash per message chooses, in this order.
inline constexpr std::array kMessageFaults = {FaultKind::kDrop, FaultKind::kDuplicate,
                                              FaultKind::kDelay, FaultKind::kReorder,
                                              FaultKind::kHold};

// The kinds that keep some nodes from reaching others.
inline constexpr std::array kCuts = {FaultKind::kPartition, FaultKind::kOneWayPartition,
                                     FaultKind::kFlappingPartition, FaultKind::kCutLink};
constexpr bool IsCut(FaultKind kind) {
  for (const FaultKind cut : kCuts) {
    if (kind == cut) return true;
  }
  return false;
}

inline constexpr std::array kSocketFaults = {FaultKind::kResets, FaultKind::kFragments,
                                             FaultKind::kFullBuffers};
// Whether the kind changes what a crash does to a file system. Its rate is for each crash.
constexpr bool IsOfCrashedFiles(FaultKind kind) {
  return kind == FaultKind::kKill || kind == FaultKind::kGarbage || kind == FaultKind::kRot;
}
// Whether the kind strikes only nodes that have files and sockets.
constexpr bool IsOfFiles(FaultKind kind) {
  for (const FaultKind of_sockets : kSocketFaults) {
    if (kind == of_sockets) return true;
  }
  return kind == FaultKind::kReadErrors || kind == FaultKind::kShortWrites ||
         kind == FaultKind::kSyncErrors || IsOfCrashedFiles(kind);
}

// The kinds that last after healing. A run has at most one of them, or else kLastingLoss. The swarm
// has that only at a chosen rate, because stored scenarios rely on its draws among these.
inline constexpr std::array kLastingFaults = {
    FaultKind::kLastingPause,    FaultKind::kLastingIsolation, FaultKind::kLastingOneWayIsolation,
    FaultKind::kLastingSlowNode, FaultKind::kLastingCuts,      FaultKind::kLastingDrift};
constexpr bool IsLasting(FaultKind kind) {
  for (const FaultKind lasting : kLastingFaults) {
    if (kind == lasting) return true;
  }
  return kind == FaultKind::kLastingLoss || kind == FaultKind::kLastingStop ||
         kind == FaultKind::kLastingHungDisk;
}

// Whether hunts inject the kind only into the servers of a cluster file.
constexpr bool IsOfServers(FaultKind kind) {
  return FaultKind::kStop <= kind && kind <= FaultKind::kLastingHungDisk;
}

// The faults that hunts keep away from one replica.
struct SparedFaults {
  std::array<bool, kFaultKindCount> kinds{};
  bool power_failures = false;  // each of its crashes is a kill

  bool Has(FaultKind kind) const { return kinds[static_cast<std::size_t>(kind)]; }
  // A crash without a time to be `down` is permanent.
  bool HasCrash(Duration down) const {
    return Has(down == Duration() ? FaultKind::kCrash : FaultKind::kRestart);
  }
};

// One row of kSwarmFaults: how a swarm draws a temporary fault of nodes or links.
struct SwarmFault {
  enum class Strikes : std::uint8_t { kNodes, kReplicas, kLinks };  // links: between replicas
  enum class Lasts : std::uint8_t { kEra, kNodeEra, kWindow };

  FaultKind kind{};
  Strikes strikes{};
  Lasts lasts{};
  // Each run draws its chance from this range, per million for each node or link and each era.
  std::int64_t chance_low = 0;
  std::int64_t chance_high = 0;
  // Each run draws its largest amount from this range: microseconds, or parts per million for a
  // drift. 0 if the fault has no amount.
  std::int64_t max_low = 0;
  std::int64_t max_high = 0;
  // Applies the fault to `node`, or to the link from `node` to `to`. `draw` selects the amount.
  void (*strike)(FaultState& faults, std::size_t node, std::size_t to, std::uint64_t draw,
                 std::int64_t max) = nullptr;
};

namespace internal {

// A random duration from 1 to `max` microseconds.
inline Duration UpTo(std::int64_t max, std::uint64_t draw) {
  return Duration(Between(draw, 1, max));
}

// A clock rate in local microseconds per second, fast or slow by up to the same factor.
inline std::int64_t ClockRate(std::int64_t max, std::uint64_t draw) {
  constexpr std::int64_t kTrue = kMillion;
  return Between(draw, kTrue * kTrue / (kTrue + max), kTrue + max);
}

}  // namespace internal

// The order of the rows does not matter, because draws are keyed by kind.
inline constexpr std::array kSwarmFaults = {
    SwarmFault{FaultKind::kPause, SwarmFault::Strikes::kNodes, SwarmFault::Lasts::kNodeEra, 10'000,
               200'000, 0, 0,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t, std::int64_t) {
                 faults.node(node).paused = true;
               }},
    SwarmFault{FaultKind::kSlowNode, SwarmFault::Strikes::kNodes, SwarmFault::Lasts::kNodeEra,
               20'000, 300'000, 500, 50'000,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t draw,
                  std::int64_t max) { faults.node(node).slow = internal::UpTo(max, draw); }},
    SwarmFault{FaultKind::kSlowDisk, SwarmFault::Strikes::kReplicas, SwarmFault::Lasts::kNodeEra,
               20'000, 300'000, 500, 50'000,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t draw,
                  std::int64_t max) { faults.node(node).disk_slow = internal::UpTo(max, draw); }},
    SwarmFault{FaultKind::kFullDisk, SwarmFault::Strikes::kReplicas, SwarmFault::Lasts::kNodeEra,
               10'000, 200'000, 0, 0,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t, std::int64_t) {
                 faults.node(node).disk_full = true;
               }},
    SwarmFault{
        FaultKind::kClockDrift, SwarmFault::Strikes::kNodes, SwarmFault::Lasts::kEra, 100'000,
        900'000, 1'000'000, 1'000'000,
        [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t draw,
           std::int64_t max) { faults.node(node).clock_rate = internal::ClockRate(max, draw); }},
    SwarmFault{FaultKind::kClockJump, SwarmFault::Strikes::kNodes, SwarmFault::Lasts::kWindow,
               2'000, 100'000, 10'000, 400'000,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t draw,
                  std::int64_t max) { faults.node(node).clock_jump = internal::UpTo(max, draw); }},
    SwarmFault{FaultKind::kSlowLink, SwarmFault::Strikes::kLinks, SwarmFault::Lasts::kNodeEra,
               10'000, 100'000, 500, 50'000,
               [](FaultState& faults, std::size_t node, std::size_t to, std::uint64_t draw,
                  std::int64_t max) { faults.SlowLink(node, to, internal::UpTo(max, draw)); }},
    SwarmFault{FaultKind::kReadErrors, SwarmFault::Strikes::kReplicas, SwarmFault::Lasts::kNodeEra,
               10'000, 200'000, 0, 0,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t, std::int64_t) {
                 faults.node(node).read_errors = true;
               }},
    SwarmFault{FaultKind::kShortWrites, SwarmFault::Strikes::kReplicas, SwarmFault::Lasts::kNodeEra,
               10'000, 200'000, 0, 0,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t, std::int64_t) {
                 faults.node(node).short_writes = true;
               }},
    SwarmFault{FaultKind::kSyncErrors, SwarmFault::Strikes::kReplicas, SwarmFault::Lasts::kNodeEra,
               10'000, 200'000, 0, 0,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t, std::int64_t) {
                 faults.node(node).sync_errors = true;
               }},
    SwarmFault{FaultKind::kResets, SwarmFault::Strikes::kReplicas, SwarmFault::Lasts::kNodeEra,
               10'000, 200'000, 0, 0,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t, std::int64_t) {
                 faults.node(node).resets = true;
               }},
    SwarmFault{FaultKind::kFragments, SwarmFault::Strikes::kReplicas, SwarmFault::Lasts::kNodeEra,
               100'000, 900'000, 0, 0,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t, std::int64_t) {
                 faults.node(node).fragments = true;
               }},
    SwarmFault{FaultKind::kFullBuffers, SwarmFault::Strikes::kReplicas, SwarmFault::Lasts::kNodeEra,
               20'000, 400'000, 0, 0,
               [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t, std::int64_t) {
                 faults.node(node).full_buffers = true;
               }},
    SwarmFault{
        FaultKind::kClockSetBack, SwarmFault::Strikes::kReplicas, SwarmFault::Lasts::kNodeEra,
        100'000, 600'000, 50'000, 400'000,
        [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t draw,
           std::int64_t max) { faults.node(node).clock_set_back = internal::UpTo(max, draw); }},
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_FAULT_KINDS_H_
