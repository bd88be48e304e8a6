// The kinds of faults that a swarm draws, and the parameters for faults of nodes and links.
#ifndef STAMPEDE_SIM_FAULTS_FAULT_KINDS_H_
#define STAMPEDE_SIM_FAULTS_FAULT_KINDS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "stampede/core/enum_names.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/faults/fault_table.h"
#include "stampede/sim/faults/faults.h"

namespace stampede {

constexpr auto EnumNames(FaultKind) {
  std::array<std::string_view, internal::kFaultTable.size()> names;
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = internal::kFaultTable[i].name;
  return names;
}
inline constexpr std::size_t kFaultKindCount = EnumCount<FaultKind>();

// A one-sentence description of the kind, for lists.
constexpr std::string_view Describe(FaultKind kind) {
  return internal::RowOf(kind).description;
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
  const internal::FaultNeeds needs = internal::RowOf(kind).needs;
  return needs == internal::FaultNeeds::kFiles || needs == internal::FaultNeeds::kSockets;
}

// The kinds that last after healing. A run has at most one of them, or else kLastingLoss. The swarm
// has that only at a chosen rate, because stored scenarios rely on its draws among these.
inline constexpr std::array kLastingFaults = {
    FaultKind::kLastingPause,    FaultKind::kLastingIsolation, FaultKind::kLastingOneWayIsolation,
    FaultKind::kLastingSlowNode, FaultKind::kLastingCuts,      FaultKind::kLastingDrift};
constexpr bool IsLasting(FaultKind kind) {
  return internal::RowOf(kind).impact == internal::FaultImpact::kPermanent;
}

// Whether hunts inject the kind only into the servers of a cluster file.
constexpr bool IsOfServers(FaultKind kind) {
  return internal::RowOf(kind).needs == internal::FaultNeeds::kServers;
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

// The row of a fault of replicas that has no amount.
template <FaultKind kKind>
constexpr SwarmFault SwarmFlag(std::int64_t chance_low, std::int64_t chance_high) {
  return {kKind,
          SwarmFault::Strikes::kReplicas,
          SwarmFault::Lasts::kNodeEra,
          chance_low,
          chance_high,
          0,
          0,
          [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t, std::int64_t) {
            faults.node(node).*RowOf(kKind).field.flag = true;
          }};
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
    internal::SwarmFlag<FaultKind::kFullDisk>(10'000, 200'000),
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
    internal::SwarmFlag<FaultKind::kReadErrors>(10'000, 200'000),
    internal::SwarmFlag<FaultKind::kShortWrites>(10'000, 200'000),
    internal::SwarmFlag<FaultKind::kSyncErrors>(10'000, 200'000),
    internal::SwarmFlag<FaultKind::kResets>(10'000, 200'000),
    internal::SwarmFlag<FaultKind::kFragments>(100'000, 900'000),
    internal::SwarmFlag<FaultKind::kFullBuffers>(20'000, 400'000),
    SwarmFault{
        FaultKind::kClockSetBack, SwarmFault::Strikes::kReplicas, SwarmFault::Lasts::kNodeEra,
        100'000, 600'000, 50'000, 400'000,
        [](FaultState& faults, std::size_t node, std::size_t, std::uint64_t draw,
           std::int64_t max) { faults.node(node).clock_set_back = internal::UpTo(max, draw); }},
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_FAULT_KINDS_H_
