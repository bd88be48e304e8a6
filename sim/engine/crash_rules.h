// What crashes lose. The World and the exhaustive search both follow these rules, so that they
// agree on what can happen.
#ifndef STAMPEDE_SIM_ENGINE_CRASH_RULES_H_
#define STAMPEDE_SIM_ENGINE_CRASH_RULES_H_

#include <cstddef>

#include "stampede/core/contract/disk_faults.h"
#include "stampede/core/contract/step_rules.h"  // IWYU pragma: export
#include "stampede/core/protocol.h"

namespace stampede::internal {

// How many of the first of `unsynced` writes reach the disk in a crash.
constexpr std::size_t WritesKept(DiskLoss loss, std::size_t unsynced) {
  switch (loss) {
    case DiskLoss::kKilled:
    case DiskLoss::kNothing: return unsynced;
    case DiskLoss::kGarbled:
    case DiskLoss::kTorn: return unsynced == 0 ? 0 : unsynced - 1;
    case DiskLoss::kRotten:
    case DiskLoss::kMisdirected:
    case DiskLoss::kUnsynced:
    case DiskLoss::kEverything:
    case DiskLoss::kStale:
    case DiskLoss::kCorrupted: break;
  }
  return 0;
}

// Whether a protocol with this budget promises to survive the loss.
constexpr bool IsPromised(DiskLoss loss, const FaultBudget& budget, bool of_client) {
  switch (loss) {
    case DiskLoss::kUnsynced:
    case DiskLoss::kNothing:
    case DiskLoss::kTorn: return true;
    case DiskLoss::kEverything: return budget.wipes && !of_client;
    case DiskLoss::kKilled:  // to a disk of records these four add nothing
    case DiskLoss::kGarbled:
    case DiskLoss::kRotten:
    case DiskLoss::kMisdirected:
    case DiskLoss::kStale:
    case DiskLoss::kCorrupted: break;
  }
  return false;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_ENGINE_CRASH_RULES_H_
