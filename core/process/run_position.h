// RunPosition: a thread's current run and step, which the World updates so that a crash or hang can
// be attributed to a step. FatalStep: a step that is known to end the process.
#ifndef STAMPEDE_CORE_PROCESS_RUN_POSITION_H_
#define STAMPEDE_CORE_PROCESS_RUN_POSITION_H_

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede {

// Written by the thread that executes the run. Read by failed checks, and by a parent process
// through shared memory. No step reads it, so it cannot affect the outcome of a run.
struct RunPosition {
  static constexpr std::uint64_t kNoStep = ~std::uint64_t{0};

  std::atomic<std::uint64_t> seed{0};
  std::atomic<std::uint64_t> runs{0};  // runs begun on this thread, including the current one
  std::atomic<std::uint64_t> step{0};
  std::atomic<std::int64_t> at{0};         // the step's virtual time, in microseconds
  std::atomic<std::uint16_t> node{0};      // NodeId::code() of the node that takes the step
  std::atomic<bool> in_step{false};        // the protocol's step has been entered and not left
  std::atomic<std::uint64_t> searched{0};  // grows while a check searches: see NoteSearching()
  std::uint64_t fatal_step = kNoStep;      // the number of this run's FatalStep, if any
  std::uint64_t earlier_steps = 0;         // of all runs before the current one

  void BeginRun(std::uint64_t run_seed);
  void BeginStep(std::uint64_t number, Time now, NodeId id) {
    step.store(number, std::memory_order_relaxed);
    at.store(now.microseconds(), std::memory_order_relaxed);
    node.store(id.code(), std::memory_order_relaxed);
  }
  // Call these around protocol code. The fences keep the compiler from moving that code outside.
  void EnterStep() {
    in_step.store(true, std::memory_order_relaxed);
    std::atomic_signal_fence(std::memory_order_seq_cst);
  }
  void LeaveStep() {
    std::atomic_signal_fence(std::memory_order_seq_cst);
    in_step.store(false, std::memory_order_relaxed);
  }
};

// The position of the calling thread.
RunPosition& CurrentRunPosition();
// A search with a budget calls this now and then. However long it takes, it then is no hang: it
// ends with a verdict, or leaves its run undecided.
void NoteSearching();
// From now on, stores the calling thread's position in `shared`.
void KeepRunPositionIn(RunPosition& shared);

// A step that ended its process or did not return. To produce its story, the run is repeated up to
// this step. The step is then skipped, and the run ends with this violation.
struct FatalStep {
  std::uint64_t run = 0;  // which of the thread's runs, counted from 1
  std::uint64_t step = 0;
  std::string invariant;
  std::string summary;
  std::vector<std::string> details;
  STAMPEDE_FIELDS(FatalStep, run, step, invariant, summary, details)
};

// The violation names for fatal steps.
inline constexpr std::string_view kCrashName = "crash";
inline constexpr std::string_view kHangName = "hang";
inline constexpr std::string_view kMemoryName = "memory";
inline constexpr std::string_view kInternalErrorName = "internal-error";
// Whether a run with this violation ends or hangs its process.
bool IsFatal(std::string_view invariant);

// Sets the fatal steps for the runs that this process begins from now on, on one thread.
void SetFatalSteps(std::vector<FatalStep> steps);
// The same for the next run of this thread, whatever `step.run` says. Other fatal steps stay.
void AddFatalStepOfNextRun(FatalStep step);
// The fatal step of the calling thread's run. REQUIRES: the run has one.
const FatalStep& CurrentFatalStep();

}  // namespace stampede

#endif  // STAMPEDE_CORE_PROCESS_RUN_POSITION_H_
