// A hunt: many runs on many threads, until a run violates an invariant.
#ifndef STAMPEDE_HUNT_RUNS_HUNT_H_
#define STAMPEDE_HUNT_RUNS_HUNT_H_

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"
#include "stampede/hunt/runs/determinism.h"
#include "stampede/hunt/runs/run_ranges.h"
#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/run_totals.h"

namespace stampede {

// A run that violated an invariant.
//
// Findings that violate one invariant in one way form a *group*, whether or not they have one
// cause. They share a *signature* (SignatureOf), and one report (FindingReport) represents them.
//
// In file formats and some function names, a `kind` is the signature of a violation, and a `story`
// is a report with its files.
struct Finding {
  std::uint64_t run = 0;  // the run's number in the hunt, from 0
  RunOutcome outcome;
  STAMPEDE_FIELDS(Finding, run, outcome)
};

struct HuntPlan {
  std::uint64_t seed = 0;                  // the hunt seed; every run seed follows from it
  std::uint64_t runs = ~std::uint64_t{0};  // the number of runs, starting at `first`
  std::optional<std::chrono::milliseconds> time = {};  // start no run after this much real time
  unsigned jobs = 1;                                   // threads or child processes
  bool keep_going = false;                             // do not stop at the first finding
  std::size_t most_findings = 1000;                    // stop at this many, even with keep_going
  // A job starts no run after it has simulated this many events. With this limit, only a hunt with
  // one job is reproducible.
  std::uint64_t most_events = ~std::uint64_t{0};
  // Optional callbacks for each finding and each nondeterministic run. They are called on the
  // hunt's calling thread, before the progress counts the run.
  std::function<void(const Finding&)> on_finding = {};
  std::function<void(const Nondeterminism&)> on_nondeterminism = {};
  // Optional. Called often on the same thread during the hunt; must not block.
  std::function<void()> on_tick = {};
  // One in this many runs is repeated to check determinism, always including run 0; 0: none.
  std::uint64_t repeat_every = kRepeatEvery;
  std::uint64_t first = 0;        // the number of the first run
  RunRanges made = {};            // runs to skip because they were made before
  bool portfolio = false;         // run seeds name strategies: see SeededRuns::is_portfolio()
  bool branches = false;          // all runs are of Strategy::kBranches
  bool shares_starts = false;     // runs that follow each other name the same start
  bool begins_with_load = false;  // see ProtocolDriver::has_load()
  // Optional. Whether a baseline has the failure of this run too. Called in the jobs. Such a run
  // is no finding, and goes to `on_old_failure`.
  std::function<bool(const RunOutcome&)> is_old = {};
  // Later runs are repeated less often, down to a tenth of the rate of `repeat_every`.
  bool repeat_rate_falls = false;
  // Called like `on_finding`. Required with `is_old`.
  std::function<void(const Finding&)> on_old_failure = {};

  RunRanges ToMake() const;
  std::uint64_t SeedOf(std::uint64_t run) const;

  static constexpr std::uint64_t kRepeatEvery = 50;
};

// A run that began but did not finish. It says nothing about the protocol.
struct UnfinishedRun {
  std::uint64_t run = 0;
  std::uint64_t run_seed = 0;
  std::uint64_t events = 0;  // simulated before the run stopped
  Time at;                   // the virtual time reached
  // How the run's process was killed, if that happened twice; empty if the hunt ended first.
  std::string killed = {};
  STAMPEDE_FIELDS(UnfinishedRun, run, run_seed, events, at, killed)
};

struct HuntResult {
  std::vector<Finding> findings;  // by number of the run
  // Without keep_going: findings in later runs, which other jobs had already made.
  std::vector<Finding> extra;
  std::vector<Nondeterminism> nondeterministic;  // by number of the run
  std::vector<UnfinishedRun> unfinished;         // not in `made`
  Repetitions repetitions;
  RunTotals totals;
  RunRanges made;  // the runs in totals
  std::chrono::duration<double> core_time{};
  bool interrupted = false;
};

// Whether the hunt repeats this run to check determinism.
bool IsRepeated(const HuntPlan& plan, std::uint64_t run);

// The progress of a hunt. The totals cover exactly the runs in `made`.
struct HuntProgress {
  RunTotals totals;
  RunRanges made;
  std::uint64_t findings = 0;
  Repetitions repetitions;
  std::chrono::duration<double> core_time{};  // processor time used so far
  // How many jobs start a cluster, make a run, or repeat one to check determinism.
  unsigned starting = 0;
  unsigned running = 0;
  unsigned repeating = 0;
};

// Makes the runs of `plan` in this process. Each job is a thread with its own worker. Jobs take
// runs in order, so the first finding does not depend on the number of jobs. A step that crashes or
// hangs takes the hunt with it; see hunt/runs/process_hunt.h. Another thread may set `stop` at any
// time: the hunt then finishes the runs in progress and returns. `progress`, unless empty, is
// called on the calling thread about every `interval`. Some runs are repeated in this process and
// by `peer` (null: only here). A run that differs ends the hunt like a finding.
HuntResult Hunt(const HuntPlan& plan, const std::function<std::unique_ptr<RunWorker>()>& new_worker,
                const std::atomic<bool>& stop,
                const std::function<void(const HuntProgress&)>& progress,
                std::chrono::milliseconds interval, DeterminismPeer* peer = nullptr);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_RUNS_HUNT_H_
