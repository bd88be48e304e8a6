// What a summary says of a promise that can hardly be broken.
#ifndef STAMPEDE_HARNESS_INTERNAL_PROMISE_CAVEAT_H_
#define STAMPEDE_HARNESS_INTERNAL_PROMISE_CAVEAT_H_

#include <vector>

#include "stampede/core/process/caveats.h"
#include "stampede/harness/workload.h"

namespace stampede::harness {

inline void AddCaveatOf(const WorkloadSpec& workload,
                        std::vector<stampede::internal::ProcessCaveat>& caveats) {
  if (workload.kind != WorkloadKind::kTxnRwRegister ||
      workload.promise != Promise::kReadUncommitted)
    return;
  caveats.push_back(
      {"On registers, read-uncommitted forbids only reads of values that nobody wrote. A node that "
       "stores nothing would pass.",
       "read-uncommitted checks almost nothing", false});
}

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_INTERNAL_PROMISE_CAVEAT_H_
