// The code that applies a fault reports each message, input or call that the fault changes. That
// tells a scenario which of its steps had an effect. Hunts have no listener, so a report costs them
// one comparison.
#ifndef STAMPEDE_CORE_PROCESS_FAULT_HITS_H_
#define STAMPEDE_CORE_PROCESS_FAULT_HITS_H_

#include <cstdint>
#include <string_view>

#include "stampede/core/values/node_id.h"

namespace stampede::internal {

struct FaultHit {
  enum Kind : std::uint8_t {
    kCut,
    kLossyLink,
    kTransit,  // a message is on its way, so a slow node or link delays it
    kPause,
    kSlowDisk,
    kFullDisk,
    kHungDisk,
    kHeldSync,
    kReadError,
    kShortWrite,
    kSyncError,
    kReset,
    kFragment,
    kFullBuffer,
    kStop,
    kLostReply,
    kStall,
    kStoreErrorBefore,
    kStoreErrorAfter,
    kStoreThrottling,
    kStoreStaleList,
    kStoreShortPage,
    kStoreEmptyPage,
    kStoreConflict,
    // Only coverage and adversaries look at these: see NoteSymptom().
    kNoSpace,       // a full disk refuses or cuts a call, or blocks a sync
    kBacklog,       // a server's unread data to a stopped peer grows
    kFullBacklog,   // and has filled the connection
    kClockSetBack,  // a program reads the wall clock
    kCrash,
    kRestart,
    kKill,
    kGarbage,
    kRot,
    kStep,  // the node has taken a step, whose input includes its clocks
  };
  Kind kind = kCut;
  NodeId node = {};            // of a message: its sender
  NodeId receiver = {};        // of a message
  std::string_view site = {};  // of a stall, unless it is random
};

class FaultHitListener {
 public:
  virtual ~FaultHitListener() = default;
  // May be called inside a system call of the code under test, so it must not allocate.
  virtual void OnHit(const FaultHit& hit) = 0;
};

// The listener of the run that this thread is executing, or null.
extern thread_local constinit FaultHitListener* fault_hit_listener;

inline void ReportHit(const FaultHit& hit) {
  if (fault_hit_listener != nullptr) [[unlikely]]
    fault_hit_listener->OnHit(hit);
}

// Reports a hit on the node that is taking a step.
void ReportHitInStep(FaultHit::Kind kind, std::string_view site = {});
// How many of those this thread has reported, in all of its runs. Adversaries aim at a change.
std::uint64_t CountHitsInSteps(FaultHit::Kind kind);

// A set of FaultHit::Kind, with a bit for each.
using Symptoms = std::uint64_t;
static_assert(FaultHit::kStep < 64);
constexpr Symptoms SymptomOf(FaultHit::Kind kind) {
  return Symptoms{1} << kind;
}
// Notes that the code under test has met a fault, and tells no listener. ReportHitInStep() does
// this too. A hunt counts a fault as covered only if some run has met it.
void NoteSymptom(FaultHit::Kind kind);
// Those that this thread has noted since the previous call.
Symptoms TakeSymptoms();

// Notes how full a server's connection to a stopped peer is, per million.
void NoteBacklog(std::uint32_t fullness);
// The highest value that this thread has noted since the previous call.
std::uint32_t TakeBacklog();

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PROCESS_FAULT_HITS_H_
