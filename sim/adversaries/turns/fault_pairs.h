// Error handling fails when a second fault follows the first: a server retries a failed sync,
// replies, and loses power. Independent faults hardly ever fall so. Two rules bring it about:
//
// 1. A fault of system calls waits on a node until it has hit one, and then ends soon.
// 2. Once any fault has hit a call, the node often crashes just after one of its next replies.
#ifndef STAMPEDE_SIM_ADVERSARIES_TURNS_FAULT_PAIRS_H_
#define STAMPEDE_SIM_ADVERSARIES_TURNS_FAULT_PAIRS_H_

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "stampede/sim/adversaries/turns/server_faults.h"

namespace stampede {

class FaultPairs {
 public:
  using Counter = ServerFaults::Counter;

  // The arguments and functions are those of ServerFaults.
  FaultPairs(std::uint64_t seed, const SwarmShape& shape, const AnyWorld& world, Duration span);

  bool OnStep(const AnyWorld& world, CrashPoint& crash, Counter count);
  void Direct(CheckedRun& run, Counter count);
  void OnWindow(FaultState& faults) const;

 private:
  struct First {
    FaultKind kind{};
    NodeId node;
    Time changes_at;  // begins, or else ends
    bool has_begun = false;
  };
  struct Second {
    FaultKind after{};
    CrashPoint crash;
    bool awaits_end = false;  // of the first fault
    bool counts_only_clients = false;
    std::int64_t replies_to_skip = 0;
    Duration patience;  // a silent node crashes too
    Time since;
  };

  void PlanFirst(Time after);
  bool TakeHits(FaultKind kind, const AnyWorld& world);
  bool IsSecondDue(const AnyWorld& world);

  std::uint64_t key_;
  SwarmShape shape_;
  Duration span_;
  std::vector<std::pair<FaultKind, NodeId>> candidates_;  // for first faults
  std::uint64_t firsts_ = 0;
  int crashes_ = 0;
  std::optional<First> first_;
  std::optional<Second> second_;
  std::array<std::uint64_t, kFaultKindCount> hits_{};  // as of the latest step
  std::set<std::pair<FaultKind, NodeId>> have_hit_;    // among the active faults
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_TURNS_FAULT_PAIRS_H_
