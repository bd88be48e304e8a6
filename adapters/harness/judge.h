// Holds the answers that clients get against the promise of their workload. checks.h makes
// invariants of it.
#ifndef STAMPEDE_HARNESS_JUDGE_H_
#define STAMPEDE_HARNESS_JUDGE_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "stampede/core/contract/guarantees.h"
#include "stampede/core/contract/input.h"
#include "stampede/core/contract/judged.h"
#include "stampede/core/contract/violation.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/harness/final_reads.h"
#include "stampede/harness/operation.h"
#include "stampede/harness/workload.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/linearizability/history_checker.h"

namespace stampede::harness {

// A promise takes one or two of these. Each is an invariant, so that it can be disabled alone.
enum class Check : std::uint8_t {
  kFailedOperations,
  kLinearizability,
  kConsistency,  // the levels below linearizability, and those of isolation
  kUniqueIds,
  kEventualConsistency,
  kConvergence,  // of final reads. It shares its name with that of states, and is of liveness too
};
inline constexpr std::array<InvariantInfo, 6> kInfoOfChecks = {{
    {"failed-operations", "no client sees the value of an operation that every node has refused"},
    {"linearizability", "one sequential order of the operations explains all responses"},
    {"consistency", "the responses satisfy the workload's consistency model"},
    {"unique-ids", "no id is given twice"},
    {"eventual-consistency", "responses contain no invented or contradictory values"},
    {"convergence", "after healing, all reads converge, and no acknowledged write is lost"},
}};
// Whether the workload's promise takes the check. None applies to kOwn.
bool Applies(const WorkloadSpec& workload, Check check);

// One of a client's operations.
struct Call {
  NodeId client;
  OperationNumber number;
};
struct Moment {
  std::uint64_t step = 0;
  Time now = {};
  bool time_passes = true;  // false in an exhaustive search, where leases cannot be judged
  // The latest step in which the network has copied a message. A node may yet execute the copy of a
  // request that it has refused.
  std::uint64_t latest_copy = 0;
  bool is_healed = false;
};
// The run after healing.
struct Healed {
  Duration bound;               // how long the system may take to converge
  bool is_promised = false;     // it has to converge under the faults that last
  bool is_calm = false;         // all operations are done, and all nodes that will run again do
  ReplicaSet lost = {};         // the nodes that will not, or that lasting faults cut off
  ReplicaSet unreachable = {};  // by the client that takes this step
  Duration timeout = {};        // of the nodes
  stampede::internal::ExamStage exam = {};
  // If clients have rested for so long before healing, the system has had its time to converge.
  std::optional<Duration> rest = {};
};

// Faults may prevent every success in one run, so only a whole hunt can tell that there are none.
struct Successes {
  std::uint64_t successes = 0;
  std::uint64_t misses = 0;  // requests without an answer

  stampede::internal::Judged AsJudged(std::string_view name, bool is_required) const {
    constexpr std::uint64_t kFewMisses = 5;  // a short hunt may lack a success by chance
    return {name, stampede::internal::kUnitOfSuccesses, successes,
            successes > 0 || misses >= kFewMisses, is_required};
  }
};

// Carries out one check in one run. Call its functions in the order of their steps. A violation
// ends the run. A copy continues like the original.
class Judge {
 public:
  Judge();
  Judge(const Judge& other);
  Judge& operator=(const Judge& other);
  ~Judge();

  // A judge whose check does not apply to the workload finds nothing.
  void Start(const WorkloadSpec& workload, Check check, const StatedGuarantees& guarantees = {});

  // REQUIRES: CheckFields accepts the operation.
  std::optional<Violation> Invoke(const Call& call, const Moment& at, const Operation& operation);
  std::optional<Violation> Answer(const Call& call, const Moment& at, const Result& result);
  // The operation will never be answered. It may take effect at any time, or never.
  std::optional<Violation> Abandon(const Call& call, const Moment& at);
  // Every node has refused the operation.
  std::optional<Violation> Fail(const Call& call, const Moment& at);
  // Call it in each step after healing, before Follow().
  void Heal(const Moment& at, const Healed& healed);
  // Call it last in each step of a client that has final reads.
  std::optional<Violation> Follow(NodeId client, const Moment& at, const FinalReads& reads);
  // Decides what was put off. Call it when the run ends without a violation. The violation names no
  // node.
  std::optional<Violation> Conclude(const Moment& at);

  // Whether the healed run has to go on for more final reads.
  bool waits() const;
  // Whether a search has reached its limits, or has put off answers that Conclude() will decide.
  bool undecided() const;
  // How many answers it has judged. For kConvergence these are the final reads of its verdict.
  std::uint64_t judged() const;
  // The operations that every node has refused: as successes those that can have no effect, and as
  // misses those of which a copy may still arrive.
  Successes refusals() const;
  // Whether some answer has told what the system holds. Other answers cannot be wrong.
  bool has_observed() const;
  // Whether its violation rests on something that AskedOfCell and AnsweredOfCell leave out. The
  // checker of recorded histories then cannot give a second opinion.
  bool is_beyond_history() const;
  void AddGuaranteeUse(stampede::internal::GuaranteeUse& use) const;
  // Of kConvergence: see internal/stable_latency.h.
  std::vector<Duration> StableLatencies() const;
  // Reports how often each type of operation has succeeded. A store that lets only those cas
  // operations end that fail is linearizable, and makes progress.
  void CountSuccesses(WorkloadKind workload, stampede::internal::JudgedSink sink) const;

 private:
  class State;
  std::unique_ptr<State> state_;  // null if the check does not apply
};

// HistoryOf::Asked and HistoryOf::Answered for the workloads register and kv. Their model is
// ModelKind::kCasRegister.
bool AskedOfCell(const Operation& operation, linearizability::History& history,
                 linearizability::Event& asked);
void AnsweredOfCell(const Result& result, linearizability::History& history,
                    linearizability::Event& answered);
struct HistoryOfCells {
  template <class Cluster>
  static linearizability::ModelKind Model(const Cluster&) {
    return linearizability::ModelKind::kCasRegister;
  }
  static constexpr auto Asked = AskedOfCell;        // NOLINT(*-naming)
  static constexpr auto Answered = AnsweredOfCell;  // NOLINT(*-naming)
};
// That model knows only that such a cas has failed. As a read of nil it says all that it has seen.
inline bool FindsNoKey(const Operation& operation, const Result& answer) {
  return operation.type == OperationType::kCas && answer.outcome == Outcome::kKeyDoesNotExist;
}

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_JUDGE_H_
