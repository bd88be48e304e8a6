// Coverage counters of a run: protocol marks reached, messages received, status transitions, and
// the status of each replica that a fault struck.
#ifndef STAMPEDE_SIM_ENGINE_COVERAGE_H_
#define STAMPEDE_SIM_ENGINE_COVERAGE_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/core/fields.h"
#include "stampede/core/process/fault_hits.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"
#include "stampede/sim/engine/protocol_facts.h"
#include "stampede/sim/faults/crash_gaps.h"
#include "stampede/sim/faults/decisions.h"
#include "stampede/sim/faults/faults.h"
#include "stampede/sim/faults/struck_by.h"
#include "stampede/sim/node_slots.h"

namespace stampede {

// How close runs came to a mark that the protocol notes with a value and a threshold.
struct MarkMeasure {
  std::uint64_t greatest = 0;  // the greatest value noted
  std::uint64_t least = 0;     // the threshold of the mark; 0 if the mark is noted without a value
  STAMPEDE_FIELDS(MarkMeasure, greatest, least)

  void Add(const MarkMeasure& other) {
    greatest = std::max(greatest, other.greatest);
    least = std::max(least, other.least);
  }
};

// The counters of one run.
struct Coverage {
  std::vector<std::uint64_t> marks;         // points of the protocol, by P::Mark
  std::vector<std::uint64_t> received;      // messages received, by type
  std::vector<std::uint64_t> transitions;   // of replicas' statuses, by from * statuses + to
  std::vector<std::uint64_t> struck;        // replicas, by fault and status: see struck_by.h
  std::vector<MarkMeasure> measures;        // by P::Mark
  std::vector<std::uint64_t> by_role;       // faults, by row of the layout: see struck_by.h
  std::vector<std::uint64_t> crash_points;  // crashes of replicas in steps: see crash_gaps.h
  std::vector<std::uint64_t> timers;        // of replicas, two for each kind: set, and run out
  STAMPEDE_FIELDS(Coverage, marks, received, transitions, struck, measures, by_role, crash_points,
                  timers)
};

// Counts the events that the World reports. The counts never influence the run.
class AnyCoverageCounter {
 public:
  // The replicas at the time of an event.
  struct Replicas {
    absl::FunctionRef<std::size_t(std::size_t slot)> status;
    std::span<const ReplicaSummary> summaries;
    ReplicaSet up;
  };

  const Coverage& counts() const { return counts_; }

  void Start(const NodeSlots& slots, const ProtocolFacts& facts, const ClusterLayout& layout = {});

  void OnReceive(std::size_t type) { ++counts_.received[type]; }
  void OnTimer(NodeId node, std::size_t kind, bool runs_out) {
    if (!node.is_client()) ++counts_.timers[2 * kind + (runs_out ? 1 : 0)];
  }
  void OnStatus(std::size_t from, std::size_t to) {
    if (from != to) ++counts_.transitions[from * statuses_ + to];
  }
  template <class P>
  void OnEffects(const Effects<P>& effects) {
    if constexpr (EnumCount<MarkOf<P>>() > 0) {
      for (const auto mark : effects.marks()) ++counts_.marks[static_cast<std::size_t>(mark)];
      for (const auto& [mark, value, least] : effects.measures()) {
        counts_.measures[static_cast<std::size_t>(mark)].Add({value, least});
      }
    }
  }

  // The symptoms of faults that the nodes have met, before healing or after it.
  void OnSymptoms(internal::Symptoms met, bool healed) { symptoms_[healed ? 1 : 0] |= met; }
  internal::Symptoms symptoms(bool healed) const { return symptoms_[healed ? 1 : 0]; }

  // Counts a message fault for both the sender and the receiver.
  void OnMessageFault(NodeId from, NodeId to, const MessageFault& fault, const Replicas& replicas);
  void OnCrashInStep(std::uint64_t input, std::span<const Effect> effects, std::size_t done) {
    ++counts_.crash_points[CrashPointCell(*vocabulary_, input, GapAfter(done, effects))];
  }
  // `is_writing`: the node has writes that the crash can tear.
  void OnCrash(std::size_t slot, DiskLoss loss, Duration down, const Replicas& replicas,
               bool is_writing = false);
  // Counts the faults of nodes and links that are new since `before`, for replicas that are up.
  void OnFaults(const FaultState& faults, const FaultState& before, const Replicas& replicas);
  // Counts the replicas that are up and struck by a lasting fault.
  void OnHeal(const FaultState& lasting, const Replicas& replicas);

 private:
  bool IsUp(std::size_t slot, const Replicas& replicas) const {
    return slot < slots_.replicas && replicas.up.Contains(slots_.IdOf(slot));
  }
  inline void Count(StruckBy fault, std::size_t slot, const Replicas& replicas);
  void CountNew(std::size_t slot, const NodeFaults& is, const NodeFaults& was,
                const Replicas& replicas);
  void CountNewCuts(const FaultState& faults, const FaultState& before, const Replicas& replicas);

  NodeSlots slots_;
  const Vocabulary* vocabulary_ = nullptr;
  std::size_t statuses_ = 0;
  bool counts_all_ = false;  // else only crashes, which is enough without statuses and roles
  std::array<std::uint16_t, 64> role_at_{};  // by replica: where its role begins in `by_role`
  Coverage counts_;
  std::array<internal::Symptoms, 2> symptoms_{};
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_COVERAGE_H_
