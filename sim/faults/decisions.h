// An adversary's decisions about one message (MessageFault) and one crash (CrashPoint).
#ifndef STAMPEDE_SIM_FAULTS_DECISIONS_H_
#define STAMPEDE_SIM_FAULTS_DECISIONS_H_

#include <array>
#include <cstdint>
#include <string_view>

#include "stampede/core/contract/disk_faults.h"  // IWYU pragma: export
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede {

// The fault of one sent message.
struct MessageFault {
  bool drop = false;
  bool hold = false;       // the message and its copy wait until they are released
  bool duplicate = false;  // a copy arrives `copy_delay` after the original would
  Duration delay;          // on top of the usual latency; never negative
  Duration copy_delay;
  STAMPEDE_FIELDS(MessageFault, drop, hold, duplicate, delay, copy_delay)

  bool quiet() const {
    return !(drop | hold | duplicate) && delay == Duration() && copy_delay == Duration();
  }
};

// A crash at an exact point: in the node's `step`-th step (from 1), after `effect` of that step's
// effects have left. The node restarts from its disk after `down`, or never if `down` is zero. With
// `within_fault_model`, the crash is skipped if, together with the existing losses, it exceeds what
// the protocol promises to survive. With `settled`, the crash waits for the first step from `step`
// on in which the node neither has nor starts a sync. `tear` chooses the writes that a torn
// crash keeps; with 0 they follow from the run's salt and the number of the node's boots.
struct CrashPoint {
  NodeId node;
  std::uint64_t step = 0;
  std::uint32_t effect = 0;
  DiskLoss loss = DiskLoss::kUnsynced;
  Duration down;
  bool within_fault_model = false;
  bool settled = false;
  std::uint64_t tear = 0;
  STAMPEDE_FIELDS(CrashPoint, node, step, effect, loss, down, within_fault_model, settled, tear)
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_DECISIONS_H_
