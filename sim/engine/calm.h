// Calm keeps the time since which no fault has struck a run, for the invariants about time.
#ifndef STAMPEDE_SIM_ENGINE_CALM_H_
#define STAMPEDE_SIM_ENGINE_CALM_H_

#include <algorithm>
#include <cstdint>

#include "stampede/core/values/time.h"
#include "stampede/sim/faults/fault_state.h"
#include "stampede/sim/run_options.h"

namespace stampede {

// Crashes for good do not count, nor do cuts and pauses that last after healing: the invariants see
// those themselves.
class Calm {
 public:
  static constexpr std::int64_t kNever = std::int64_t{1} << 60;  // microseconds

  // Unless `wanted`, the run is never calm and costs nothing.
  void Start(bool wanted, const RunSettings& settings, Duration timeout);

  // Later than now while the run is not calm.
  Time since() const { return struck_ ? Time(kNever) : since_; }

  // When a replica last crashed for good, or the run healed.
  Time lost_at() const { return lost_at_; }

  void OnLoss(Time now) { lost_at_ = now; }
  void DisturbUntil(Time end) { since_ = std::max(since_, end); }
  // The faults of nodes and links are these from `now` on.
  void OnFaults(const FaultState& faults, Time now, bool healed) {
    if (watches_) Watch(faults, now, healed);
  }

 private:
  void Watch(const FaultState& faults, Time now, bool healed);

  bool watches_ = false;
  bool manual_timers_ = false;
  bool struck_ = true;
  Time struck_at_;    // when the present faults began
  Duration lingers_;  // the longest that they delay a message or a sync
  Time since_;
  Time lost_at_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_CALM_H_
