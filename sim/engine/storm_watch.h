// Detects a storm: a run that takes far more steps after healing than before, and does not end.
#ifndef STAMPEDE_SIM_ENGINE_STORM_WATCH_H_
#define STAMPEDE_SIM_ENGINE_STORM_WATCH_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "stampede/core/contract/liveness_bound.h"
#include "stampede/sim/names.h"

namespace stampede::internal {

// StormWatch counts steps and reads no clock, so every repetition of a run ends at the same step.
class StormWatch {
 public:
  // After healing, a run may take kMultiple times its steps before healing, or kMultiple times a
  // minimum for its cluster size if that is more. A healthy run needs a factor of about 0.1.
  static constexpr std::uint64_t kMultiple = 100;
  // Frequent timers cause many steps too, but time passes, and the liveness bound ends the run.
  static constexpr std::uint64_t kMultipleForTimers = 32;
  // Inputs are counted during this many steps before the limit.
  static constexpr std::uint64_t kCounted = 20'000;

  StormWatch() = default;
  // A protocol with a longer liveness bound gets as many times more steps.
  StormWatch(std::uint64_t replicas, std::uint64_t clients, Duration bound = kLeastLivenessBound)
      : least_((2'000 + 50 * replicas * (replicas + clients)) *
               static_cast<std::uint64_t>(std::max<std::int64_t>(
                   1, bound.microseconds() / kLeastLivenessBound.microseconds()))) {}

  // The run has settled, and a scenario lets it go on. That is no storm unless messages pile up.
  void Rest(std::uint64_t in_flight) {
    if (in_flight >= least_) return;
    end_ = 0;
    times_.clear();
  }

  // The protocol never stops sending, even at rest. Unless messages pile up, a stuck run gets the
  // same time as one that timers drive, so that the liveness bound can end it.
  void ExpectTraffic(std::uint64_t in_flight) { is_traffic_usual_ = in_flight < least_; }

  // Nothing is demanded after healing, so there is little reason to wait.
  void GrantLittle() {
    multiple_ = kMultiple / 10;
    extended_ = true;
  }

  enum class Sees : std::uint8_t { kNothing, kItComing, kIt };
  // REQUIRES: the run has healed. `input` is the packed name of the step's input. After Watch() has
  // returned kItComing, it must be called for every step.
  Sees Watch(std::uint64_t step, std::uint64_t input);

  // The most frequent inputs, in descending order: "Heartbeat r0->r1: 12000 times in the last 20000
  // steps".
  std::vector<std::string> Describe(const Vocabulary& vocabulary) const;

 private:
  bool IsDrivenByTimers() const;

  std::uint64_t least_ = 0;
  std::uint64_t multiple_ = kMultiple;
  bool extended_ = false;  // by kMultipleForTimers
  bool is_traffic_usual_ = false;
  std::uint64_t end_ = 0;  // the step at which a storm is reported; 0: not known yet
  std::map<std::uint64_t, std::uint64_t> times_;  // counts by input name without its number
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_ENGINE_STORM_WATCH_H_
