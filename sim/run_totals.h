// Totals over the runs of one thread or of a whole hunt, and the RunWorker interface.
#ifndef STAMPEDE_SIM_RUN_TOTALS_H_
#define STAMPEDE_SIM_RUN_TOTALS_H_

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/engine/coverage.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "stampede/sim/faults/faults.h"
#include "stampede/sim/performance.h"
#include "stampede/sim/run_outcome.h"

namespace stampede {

// How often something happened in all runs, and in how many runs it happened at least once.
struct Tally {
  std::uint64_t times = 0;
  std::uint64_t runs = 0;
  STAMPEDE_FIELDS(Tally, times, runs)

  // Adds one run.
  void Add(std::uint64_t times_in_run) {
    times += times_in_run;
    runs += times_in_run > 0 ? 1 : 0;
  }
  void Add(const Tally& other) {
    times += other.times;
    runs += other.runs;
  }
};

// What became of the clients' operations in runs without a violation.
struct AnswerCounts {
  std::uint64_t invoked = 0;
  std::uint64_t answered = 0;
  std::uint64_t judged = 0;         // answers that an invariant held against what was asked
  std::uint64_t sabotaged = 0;      // strikes of the saboteur
  std::uint64_t without_reads = 0;  // answers in runs in which no answer told what an object holds
  STAMPEDE_FIELDS(AnswerCounts, invoked, answered, judged, sabotaged, without_reads)

  void Add(const AnswerCounts& other) {
    invoked += other.invoked;
    answered += other.answered;
    judged += other.judged;
    sabotaged += other.sabotaged;
    without_reads += other.without_reads;
  }
};

// What a check has judged: see core/contract/judged.h. A check may count several units.
struct CheckTally {
  std::string check;
  std::string unit;
  Tally tally;
  std::uint64_t runs_on = 0;  // in which the check was on
  bool required = false;      // a hunt in which `tally` stays 0 fails
  STAMPEDE_FIELDS(CheckTally, check, unit, tally, runs_on, required)
};

// Sums over runs. The order in which runs are added does not matter.
struct RunTotals {
  std::uint64_t runs = 0;
  std::uint64_t events = 0;
  std::uint64_t fewest_events = ~std::uint64_t{0};  // of a run without a violation
  std::uint64_t undecided = 0;       // runs without a violation in which a check gave up
  std::uint64_t undecided_seed = 0;  // the highest run seed among the undecided runs
  std::uint64_t halted = 0;          // runs that stopped safely beyond the fault model
  Duration virtual_time;
  std::uint64_t fingerprint = 0;  // of all runs together
  std::array<Tally, kFaultKindCount> faults{};
  Tally cuts;                         // partitions of any kind, and cut links
  std::vector<Tally> marks;           // by the protocol's marks
  std::vector<MarkMeasure> measures;  // by the protocol's marks
  std::vector<Tally> received;        // by message type
  std::vector<Tally> transitions;     // of replicas' statuses, at index from * statuses + to
  std::vector<Tally> struck;          // replicas, by fault and status: see struck_by.h
  AnswerCounts answers;
  std::uint64_t brief = 0;     // runs that ended before their liveness was judged
  std::vector<Tally> by_role;  // faults, by row of the layout: see struck_by.h
  std::vector<CheckTally> checks;
  std::vector<Tally> crash_points;  // see crash_gaps.h
  std::vector<Tally> timers;        // as in Coverage
  Performance performance;          // of a protocol with a workload of the harness
  internal::RunNotes notes = {};
  STAMPEDE_FIELDS(RunTotals, runs, events, fewest_events, undecided, undecided_seed, halted,
                  virtual_time, fingerprint, faults, cuts, marks, measures, received, transitions,
                  struck, answers, brief, by_role, checks, crash_points, timers, performance, notes)

  void Add(const RunTotals& other);
};

namespace internal {

// Adds by name and unit.
void AddChecks(std::vector<CheckTally>& sums, const std::vector<CheckTally>& others);

// Adds the members of RunTotals that are not kept by fault, mark, message or status. `Sum` and
// `Other` are RunTotals, or have these members too.
template <class Sum, class Other>
void AddCommonTotals(Sum& sum, const Other& other) {
  sum.runs += other.runs;
  sum.events += other.events;
  sum.fewest_events = std::min(sum.fewest_events, other.fewest_events);
  sum.undecided += other.undecided;
  sum.undecided_seed = std::max(sum.undecided_seed, other.undecided_seed);
  sum.halted += other.halted;
  sum.brief += other.brief;
  sum.virtual_time = sum.virtual_time + other.virtual_time;
  sum.fingerprint += other.fingerprint;
  sum.cuts.Add(other.cuts);
  sum.answers.Add(other.answers);
  AddChecks(sum.checks, other.checks);
  sum.notes.Add(other.notes);
  if (other.performance.Outranks(sum.performance)) sum.performance = other.performance;
}

}  // namespace internal

// Executes runs in sequence on one thread. Each thread needs its own worker.
class RunWorker {
 public:
  virtual ~RunWorker() = default;
  // Executes the run of this run seed and adds it to the totals.
  virtual RunOutcome Run(std::uint64_t seed) = 0;
  virtual const RunTotals& totals() const = 0;
  // The fingerprint of the nodes' states after the last run. Linear in their size.
  virtual std::uint64_t StateFingerprint() const = 0;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_RUN_TOTALS_H_
