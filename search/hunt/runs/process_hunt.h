// A hunt in child processes, which survives whatever a step does.
#ifndef STAMPEDE_HUNT_RUNS_PROCESS_HUNT_H_
#define STAMPEDE_HUNT_RUNS_PROCESS_HUNT_H_

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>

#include "absl/status/statusor.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/replay/process/runner.h"

namespace stampede {

// Like Hunt(), but each job is a child process. If a step throws, aborts, accesses invalid memory,
// hangs or uses too much memory, its run is repeated alone in a new process. If it fails again in
// the same way, it is a finding (crash, hang, memory). Otherwise it is nondeterminism: earlier runs
// left state in the process. A run whose process is killed from outside (say, for lack of memory)
// is also repeated alone. If killed again, it is unfinished and ends the hunt like a finding.
//
// `stop` and the plan's time limit take effect within 0.1 to 0.2 s, even during a run. The runs in
// progress are then unfinished. Each child calls `new_peer`, unless empty, to create its peer. This
// process makes no runs.
//
// REQUIRES: this process runs no other thread. Fails if the system cannot create processes.
absl::StatusOr<HuntResult> HuntInProcesses(
    const HuntPlan& plan, const ChildLimits& limits,
    const std::function<std::unique_ptr<RunWorker>()>& new_worker, const std::atomic<bool>& stop,
    const std::function<void(const HuntProgress&)>& progress, std::chrono::milliseconds interval,
    const std::function<std::unique_ptr<DeterminismPeer>()>& new_peer);

// Sets the fields of `plan` that follow from `runs`. They decide which run seed each run has.
void FitPlanTo(const SeededRuns& runs, HuntPlan& plan);

// Calls FitPlanTo(), and then HuntInProcesses() or Hunt(), as `runner` says.
absl::StatusOr<HuntResult> HuntWith(
    const Runner& runner, HuntPlan plan, const SeededRuns& runs, const std::atomic<bool>& stop,
    const std::function<void(const HuntProgress&)>& progress, std::chrono::milliseconds interval,
    const std::function<std::unique_ptr<DeterminismPeer>()>& new_peer = {});

// Calls Locate() (hunt/runs/determinism.h). Returns nullopt if a child dies or `stop` returns true.
// `new_peer`, unless empty, creates the peer.
std::optional<RunDifference> LocateWith(
    const Runner& runner, const Nondeterminism& found, const SeededRuns& runs,
    const std::function<std::unique_ptr<DeterminismPeer>()>& new_peer,
    const std::function<bool()>& stop = [] { return false; });

}  // namespace stampede

#endif  // STAMPEDE_HUNT_RUNS_PROCESS_HUNT_H_
