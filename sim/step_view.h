// A step as the observer of a run sees it.
#ifndef STAMPEDE_SIM_STEP_VIEW_H_
#define STAMPEDE_SIM_STEP_VIEW_H_

#include <cstdint>
#include <span>
#include <string>

#include "stampede/core/effects.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/engine/turn.h"
#include "stampede/sim/observer.h"

namespace stampede {

class CheckedRun;

struct EffectView {
  EffectKind kind{};
  NodeId to;                       // of a send
  std::uint8_t type = 0;           // of its message
  SyncToken token;                 // of a sync
  bool at_once = false;            // of a send: it does not wait for a sync
  OperationNumber operation = {};  // of kReturn and kGiveUp
};

// One step as data, valid only during the observer's call. replay/driver/step_text.h makes text of
// it.
struct StepView {
  std::uint64_t step = 0;
  Time at;
  NodeId node;
  Cause cause;
  std::uint64_t fingerprint = 0;  // of the run, after the step
  InputKind input{};
  std::uint64_t entropy = 0;  // the random bits that the step received
  std::uint8_t timer = 0;     // of kExpire
  SyncToken synced;           // of kSynced
  std::span<const EffectView> effects;
  std::span<const std::uint8_t> marks;  // by number, in the order in which they were reached
  bool crashed = false;                 // the node crashed in this step, after `effects`
  LocalTime local;                      // the time on the node's own clock
  // The lines that the step has logged, with the tags of sim/line_kind.h.
  std::span<const std::string> log;
  const CheckedRun* run = nullptr;
};

// Observes the World's events and each step, after its checks and before its effects leave.
class RunObserver : public WorldObserver {
 public:
  virtual void OnStep(const StepView&) {}
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_STEP_VIEW_H_
