// Which passes shrink a run, in which order, and with which share of the budget.
#ifndef STAMPEDE_REPLAY_SHRINK_PLANS_H_
#define STAMPEDE_REPLAY_SHRINK_PLANS_H_

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>

#include "stampede/replay/driver/protocol_driver.h"

namespace stampede::internal {

class Shrinker;

struct ShrinkPass {
  enum Needs : std::uint8_t {
    kOutcomes,
    kInspection,  // it looks into runs, so it is skipped where Shrinker::Inspect() cannot work
  };
  void (*run)(Shrinker& shrinker);
  Needs needs;
  double share;  // of the limits, which may be used up by the end of this pass
};

struct ShrinkPlan {
  std::span<const ShrinkPass> passes;
  std::uint64_t events;                   // the default limit
  std::uint64_t events_of_start = 100;    // what the start of a run costs
  std::uint64_t events_of_child = 1'000;  // what a process for one run costs besides
  // Variants wait for only this fraction of the liveness bound.
  std::int64_t liveness_divisor = 15;
  std::chrono::milliseconds min_step_timeout{100};  // for the variants of a hang
  std::optional<Duration> coarse = {};              // see ReduceOptions
};

// See ShrinkLimits::only_reduces.
ShrinkPlan ShrinkPlanOf(const ProtocolDriver& protocol, bool only_reduces = false);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_PLANS_H_
