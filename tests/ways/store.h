// What the three stores in C++ and C have in common. README.md describes the system.
#ifndef STAMPEDE_TESTS_WAYS_STORE_H_
#define STAMPEDE_TESTS_WAYS_STORE_H_

#include <cstdint>

#include "stampede/core/connectivity.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/replica_summary.h"
#include "stampede/harness/workload.h"

namespace stampede::ways {

enum class Defect : std::uint8_t {
  kNone,
  kCasSkipsCompare,
  kCasRaces,
  kBackupsServeReads,
  kReadsUncommitted,
  kAnswersBeforeSync,
  kForgetsClients,
  kExecutesRepeats,
  kNeverResends,
  kKeyStuck,
  kExpires,
  kGivesUp,
  kLosesZero,
  kWraps,
  kTrustsWallClock,  // only where nodes have one
};
constexpr auto EnumNames(Defect) {
  return Names("none", "cas-skips-compare", "cas-races", "backups-serve-reads", "reads-uncommitted",
               "answers-before-sync", "forgets-clients", "executes-repeats", "never-resends",
               "key-stuck", "expires", "gives-up", "loses-zero", "wraps", "trusts-wall-clock");
}

inline constexpr harness::WorkloadSpec kStoreWorkload = {.kind = harness::WorkloadKind::kKv,
                                                         .repeats = true};
inline constexpr Duration kResendAfter = Milliseconds(50);
// For the planted bugs.
inline constexpr Duration kExpiresAfter = Seconds(20);
inline constexpr int kMostResends = 110;
inline constexpr int kMostChanges = 1024;

// There is no failover, and each change needs all replicas.
struct NeedsAll {
  static FaultBudget Budget(const auto&) { return {.crashes = 0, .restarts = true}; }
  static ReplicaSet CanProgress(const auto&, ReplicaSet members, const Connectivity& links) {
    return links.whole() ? members : ReplicaSet();
  }
};

}  // namespace stampede::ways

#endif  // STAMPEDE_TESTS_WAYS_STORE_H_
