// One row for each fault type, with all that generic code knows about it. No fact has a default, so
// a row that lacks one does not compile. Nor does a struct of faults.h without a row.
#ifndef STAMPEDE_SIM_FAULTS_FAULT_TABLE_H_
#define STAMPEDE_SIM_FAULTS_FAULT_TABLE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "stampede/core/process/fault_hits.h"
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
  kTwin = 45,
  kLie = 46,
  kStoreErrorsBefore = 47,
  kStoreErrorsAfter = 48,
  kStoreThrottling = 49,
  kStoreStaleLists = 50,
  kStoreShortPages = 51,
  kStoreEmptyPages = 52,
  kStoreConflicts = 53,
};

namespace internal {

// What the system under test must have for hunts to inject the fault.
enum class FaultNeeds : std::uint8_t {
  kNothing,
  kDisk,
  kVersions,
  // Pure steps have none of these.
  kFiles,
  kSockets,
  kWallClock,
  kThreads,
  kActions,
  kServers,
  // Only pure steps have these.
  kByzantine,
  kLieHook,
  kObjectStore,
};
enum class FaultImpact : std::uint8_t {
  kPartial,    // the node or link still does some of its work
  kOutage,     // to its peers, it looks dead
  kPermanent,  // the fault begins at healing, and never ends
};
// A cause takes special code to survive, so findings that need different causes are different bugs.
// The other types only lose or delay messages and timers, or are a way to inject a cause.
enum class FaultRole : std::uint8_t { kCause, kNoCause };

// The member of NodeFaults that holds the fault. At most one pointer is set.
struct FaultField {
  // NOLINTBEGIN(google-explicit-constructor)
  constexpr FaultField(std::nullptr_t) {}
  constexpr FaultField(Duration NodeFaults::*member) : amount(member) {}
  constexpr FaultField(std::int64_t NodeFaults::*member) : rate(member) {}
  constexpr FaultField(bool NodeFaults::*member) : flag(member) {}
  // NOLINTEND(google-explicit-constructor)
  // For a struct of faults.h that has only `nodes`.
  constexpr FaultField(bool NodeFaults::*member, FaultHit::Kind reported, const char* while_active,
                       const char* without_hit)
      : flag(member), hit(reported), active(while_active), missed(without_hit) {}

  bool NodeFaults::*flag = nullptr;
  Duration NodeFaults::*amount = nullptr;
  std::int64_t NodeFaults::*rate = nullptr;
  FaultHit::Kind hit = {};
  const char* active = nullptr;  // $0 is the nodes, $1 their disks, and $2 "is" or "are"
  const char* missed = nullptr;  // completes "it ... of r0"
};

struct FaultRow {
  constexpr FaultRow(FaultKind its_kind, std::string_view its_name, FaultNeeds its_needs,
                     FaultImpact its_impact, FaultRole its_role, std::string_view its_steps,
                     std::string_view its_description, FaultField its_field)
      : kind(its_kind),
        needs(its_needs),
        impact(its_impact),
        role(its_role),
        name(its_name),
        steps(its_steps),
        description(its_description),
        field(its_field) {}

  FaultKind kind;
  FaultNeeds needs;
  FaultImpact impact;
  FaultRole role;
  std::string_view name;
  // Faults of a saved finding that this type can bring about too, besides the one with its name.
  // The finding's short hunt injects the type if it has one of them. Separated by commas.
  std::string_view steps;
  std::string_view description;
  FaultField field;
};

// In the order of FaultKind.
inline constexpr auto kFaultTable = [] {
  using enum FaultKind;
  using enum FaultNeeds;
  using enum FaultImpact;
  using enum FaultRole;
  constexpr std::nullptr_t kNoField = nullptr;
  // clang-format off
  return std::to_array<FaultRow>({
      {kDrop, "drop", kNothing, kPartial, kNoCause, "cut,lossy-link",
       "a message is lost", kNoField},
      {kDuplicate, "duplicate", kNothing, kPartial, kCause, "",
       "a message arrives twice", kNoField},
      {kDelay, "delay", kNothing, kPartial, kNoCause, "hold",
       "a message takes many times as long", kNoField},
      {kReorder, "reorder", kNothing, kPartial, kNoCause, "hold,delay",
       "a message is overtaken by later ones", kNoField},
      {kHold, "hold", kNothing, kPartial, kNoCause, "",
       "a message is held back until something else has happened", kNoField},
      {kPartition, "partition", kNothing, kOutage, kNoCause, "drop,cut",
       "two groups of nodes cannot reach each other", kNoField},
      {kOneWayPartition, "one-way-partition", kNothing, kOutage, kNoCause, "drop,cut",
       "one group's messages to another are lost, not those the other way", kNoField},
      {kFlappingPartition, "flapping-partition", kNothing, kOutage, kNoCause, "drop,cut",
       "a partition comes and goes quickly", kNoField},
      {kCutLink, "cut-link", kNothing, kOutage, kNoCause, "drop,cut",
       "a single link loses everything, in one direction", kNoField},
      {kPause, "pause", kNothing, kOutage, kNoCause, "",
       "a node stops for a while, then continues as if nothing had happened",
       {&NodeFaults::paused, FaultHit::kPause, "$0 $2 paused", "delayed no input"}},
      {kSlowNode, "slow-node", kNothing, kPartial, kNoCause, "",
       "everything to and from a node takes longer", &NodeFaults::slow},
      {kClockDrift, "clock-drift", kNothing, kPartial, kNoCause, "fast clock,slow clock",
       "a node's clock runs fast or slow", &NodeFaults::clock_rate},
      {kClockJump, "clock-jump", kNothing, kPartial, kNoCause, "",
       "a node's clock jumps forward", &NodeFaults::clock_jump},
      {kSlowDisk, "slow-disk", kDisk, kPartial, kNoCause, "",
       "a node's disk takes longer to make things durable", &NodeFaults::disk_slow},
      {kFullDisk, "full-disk", kDisk, kPartial, kCause, "",
       "a node's disk is full: files cannot grow, and syncs wait, except in binaries",
       {&NodeFaults::disk_full, FaultHit::kFullDisk, "$1 $2 full", "hit no write or sync"}},
      {kCrash, "crash", kNothing, kOutage, kNoCause, "",
       "a node crashes permanently, possibly half-way through a step", kNoField},
      {kRestart, "restart", kNothing, kOutage, kCause, "",
       "a node crashes, possibly half-way through a step, and restarts with its disk", kNoField},
      {kTargetedCrash, "targeted-crash", kNothing, kOutage, kNoCause, "restart",
       "a node crashes at a role change and restarts at once, while its messages are held",
       kNoField},
      {kClientCrash, "client-crash", kNothing, kPartial, kCause, "",
       "a client crashes, possibly half-way through a step, and restarts without its state",
       kNoField},
      {kSlowLink, "slow-link", kNothing, kPartial, kNoCause, "",
       "everything on a single link takes longer, in one direction", kNoField},
      {kLastingPause, "lasting-pause", kNothing, kPermanent, kNoCause, "",
       "after healing, some replicas stop permanently", &NodeFaults::paused},
      {kLastingIsolation, "lasting-isolation", kNothing, kPermanent, kNoCause, "lasting cut",
       "after healing, some replicas stay cut off from all others", kNoField},
      {kLastingOneWayIsolation, "lasting-one-way-isolation", kNothing, kPermanent, kNoCause, "lasting cut",
       "after healing, some replicas still cannot receive, or cannot send", kNoField},
      {kLastingSlowNode, "lasting-slow-node", kNothing, kPermanent, kNoCause, "",
       "after healing, some replicas stay slow", &NodeFaults::slow},
      {kLastingCuts, "lasting-cuts", kNothing, kPermanent, kNoCause, "lasting cut",
       "after healing, links between replicas stay cut, as the protocol promises to survive",
       kNoField},
      {kLastingDrift, "lasting-drift", kNothing, kPermanent, kNoCause, "lasting fast clock,lasting slow clock",
       "after healing, clocks keep running fast or slow", &NodeFaults::clock_rate},
      {kReadErrors, "read-errors", kFiles, kPartial, kCause, "",
       "reads of files fail",
       {&NodeFaults::read_errors, FaultHit::kReadError, "reads of $1 fail", "failed no read"}},
      {kShortWrites, "short-writes", kFiles, kPartial, kCause, "",
       "writes to files take only some of the bytes",
       {&NodeFaults::short_writes, FaultHit::kShortWrite, "writes to $1 are cut short", "shortened no write"}},
      {kLastingLoss, "lasting-loss", kNothing, kPermanent, kNoCause, "lasting lossy-link",
       "after healing, all links keep losing a few of their messages", kNoField},
      {kKill, "kill", kFiles, kPartial, kCause, "",
       "a crash ends only the process: its files' unsynced bytes stay, and can be lost later",
       kNoField},
      {kGarbage, "garbage", kFiles, kPartial, kCause, "",
       "a crash leaves garbage where a file lacks its data", kNoField},
      {kRot, "rot", kFiles, kPartial, kCause, "",
       "a crash changes a synced sector of a file, if the protocol allows it", kNoField},
      {kSyncErrors, "sync-errors", kFiles, kPartial, kCause, "",
       "the sync of a file fails, and its dirty pages are never written",
       {&NodeFaults::sync_errors, FaultHit::kSyncError, "syncs of $1 fail", "failed no sync"}},
      {kResets, "resets", kSockets, kPartial, kCause, "",
       "TCP connections are reset",
       {&NodeFaults::resets, FaultHit::kReset, "connections of $0 are reset", "reset no connection"}},
      {kFragments, "fragments", kSockets, kPartial, kCause, "",
       "bytes of TCP streams arrive in pieces",
       {&NodeFaults::fragments, FaultHit::kFragment, "bytes reach $0 in pieces", "split no incoming data"}},
      {kFullBuffers, "full-buffers", kSockets, kPartial, kCause, "",
       "TCP streams take only a few bytes at a time",
       {&NodeFaults::full_buffers, FaultHit::kFullBuffer, "the send buffers of $0 are nearly full", "limited no send"}},
      {kUpgrade, "upgrade", kVersions, kPartial, kCause, "",
       "a node restarts in the next version of the protocol, or goes back if that is allowed",
       kNoField},
      {kClockSetBack, "clock-set-back", kWallClock, kPartial, kCause, "",
       "a node's wall clock steps back, and is corrected later", &NodeFaults::clock_set_back},
      {kStall, "stall", kThreads, kPartial, kCause, "",
       "a thread of a binary stops for some time, while the node's other threads continue", kNoField},
      {kAction, "action", kActions, kPartial, kCause, "",
       "an operator starts an action that the cluster file or the project declares", kNoField},
      {kStop, "stop", kServers, kOutage, kCause, "",
       "a server's processes stop, as by SIGSTOP, while its kernel accepts connections and data",
       {&NodeFaults::stopped, FaultHit::kStop, "the processes of $0 are stopped", "delayed no process"}},
      {kLostReplies, "lost-replies", kServers, kOutage, kCause, "",
       "a server executes requests, but its replies are lost or late",
       {&NodeFaults::lost_replies, FaultHit::kLostReply, "the replies of $0 are lost", "lost no reply"}},
      {kHungDisk, "hung-disk", kServers, kOutage, kCause, "",
       "a server's syncs block for a while",
       {&NodeFaults::disk_hung, FaultHit::kHungDisk, "syncs of $1 hang", "blocked no sync"}},
      {kLastingStop, "lasting-stop", kServers, kPermanent, kNoCause, "",
       "after healing, a server's processes stay stopped", &NodeFaults::stopped},
      {kLastingHungDisk, "lasting-hung-disk", kServers, kPermanent, kNoCause, "",
       "after healing, a server's syncs block permanently", &NodeFaults::disk_hung},
      {kTwin, "twin", kByzantine, kPartial, kCause, "",
       "a Byzantine replica runs twice under one identity, and so contradicts itself", kNoField},
      {kLie, "lie", kLieHook, kPartial, kCause, "",
       "a Byzantine replica sends a message that the protocol's Lie hook has changed", kNoField},
      {kStoreErrorsBefore, "store-errors-before", kObjectStore, kPartial, kCause, "",
       "calls to the object store fail, and have no effect",
       {&NodeFaults::store_errors_before, FaultHit::kStoreErrorBefore, "calls to $0 fail without effect", "failed no call"}},
      {kStoreErrorsAfter, "store-errors-after", kObjectStore, kPartial, kCause, "",
       "calls to the object store take effect, and then fail",
       {&NodeFaults::store_errors_after, FaultHit::kStoreErrorAfter, "calls to $0 take effect and then fail", "failed no call"}},
      {kStoreThrottling, "store-throttling", kObjectStore, kPartial, kCause, "",
       "the object store rejects calls, and says to slow down",
       {&NodeFaults::store_throttling, FaultHit::kStoreThrottling, "$0 $2 throttling calls", "rejected no call"}},
      {kStoreStaleLists, "store-stale-lists", kObjectStore, kPartial, kCause, "",
       "lists of the object store miss recent puts and deletes, if its role allows it",
       {&NodeFaults::store_stale_lists, FaultHit::kStoreStaleList, "the lists of $0 are stale", "changed no list"}},
      {kStoreShortPages, "store-short-pages", kObjectStore, kPartial, kCause, "",
       "pages of the object store's lists are short although more keys follow, if its role allows it",
       {&NodeFaults::store_short_pages, FaultHit::kStoreShortPage, "$0 $2 returning short pages", "shortened no page"}},
      {kStoreEmptyPages, "store-empty-pages", kObjectStore, kPartial, kCause, "",
       "pages of the object store's lists are empty and truncated, if its role allows it",
       {&NodeFaults::store_empty_pages, FaultHit::kStoreEmptyPage, "$0 $2 returning empty pages", "emptied no page"}},
      {kStoreConflicts, "store-conflicts", kObjectStore, kPartial, kCause, "",
       "a conditional put that overlaps another write of its key gets a 409, if the store's role allows it",
       {&NodeFaults::store_conflicts, FaultHit::kStoreConflict, "concurrent writes to $0 conflict", "rejected no concurrent put"}},
  });
  // clang-format on
}();

constexpr const FaultRow& RowOf(FaultKind kind) {
  return kFaultTable[static_cast<std::size_t>(kind)];
}

// The row of a struct of faults.h: that with its name, unless hunts call it otherwise.
template <class Fault>
inline constexpr FaultKind kKindOfFault = [] {
  std::size_t row = 0;
  while (kFaultTable.at(row).name != Fault::kName) ++row;
  return kFaultTable[row].kind;
}();
template <>
inline constexpr FaultKind kKindOfFault<fault::Cut> = FaultKind::kCutLink;
template <>
inline constexpr FaultKind kKindOfFault<fault::LossyLink> = FaultKind::kLastingLoss;
template <>
inline constexpr FaultKind kKindOfFault<fault::RandomStalls> = FaultKind::kStall;

const FaultRow& RowOf(const TimedFault& fault);

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_FAULT_TABLE_H_
