// The idle check: whether replicas converge without a further request. After healing each client
// sends one more, and that repairs a backup which catches up only with the next write.
//
//   1. The clients stop, while the faults of nodes and links stay as they are.
//   2. The faults end, and the replicas get time to converge. One may then restart, and they get
//      that time again.
//   3. The run heals.
//
// All that comes before healing, so it takes no time from any deadline of recovery. This is the
// guarantee converges-when-idle. If it is declared and the replicas stay apart, the run heals
// without further requests, and `convergence` judges it as it does a scenario that settles.
#ifndef STAMPEDE_SIM_POST_RECOVERY_IDLE_CHECK_H_
#define STAMPEDE_SIM_POST_RECOVERY_IDLE_CHECK_H_

#include <cstdint>

#include "stampede/core/contract/guarantees.h"
#include "stampede/core/values/time.h"

namespace stampede {

class CheckedRun;

namespace internal {

class IdleCheck {
 public:
  // Advances the run by one step at most, or heals it. REQUIRES: its World idles.
  void Advance(CheckedRun& run);

  void AddGuaranteeUse(GuaranteeUse& use) const { guarantees_.AddTo(use); }

 private:
  void Heal(CheckedRun& run, bool has_waited);

  GuaranteeWatch guarantees_;
  Time deadline_;
  Time renewal_;  // when the run gets more steps
  std::uint64_t last_step_ = 0;
  bool has_compared_ = false;
};

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_SIM_POST_RECOVERY_IDLE_CHECK_H_
