// Child processes that make runs, so that a protocol cannot end the main program. A child that dies
// or hangs becomes a finding, with the step that it had reached.
//
// A child is forked without exec, so it inherits this process's setup (such as a test's protocol).
// All functions REQUIRE that this process runs no other thread (see RunsOtherThreads()).
#ifndef STAMPEDE_REPLAY_PROCESS_CHILD_PROCESS_H_
#define STAMPEDE_REPLAY_PROCESS_CHILD_PROCESS_H_

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/contract/violation.h"
#include "stampede/core/fields.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/process/system_call.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/replay/process/child_limits.h"  // IWYU pragma: export
#include "stampede/replay/process/shared_memory.h"

namespace stampede {

struct RunOutcome;

// Whether ChildLimits::memory is enforced. False if a sanitizer owns the address space.
bool HoldsMemoryLimit();
// Whether this process has other threads, which a fork would lack. True if that is unknown.
bool RunsOtherThreads();

// Describes the abnormal end of a child.
struct Death {
  enum class Kind : std::uint8_t { kCrash, kHang, kMemory };
  Kind kind = Kind::kCrash;
  std::string how;   // "SIGSEGV, segmentation fault", "threw std::out_of_range: ..."
  std::string said;  // the end of the child's standard error
  // The child's position when it died.
  std::uint64_t seed = 0;
  std::uint64_t run = 0;  // counts this child's runs from 1; 0: none had begun
  std::uint64_t step = 0;
  Time at;
  NodeId node;
  bool in_step = false;  // true inside the protocol's step
  // The child was killed by a signal that steps do not raise, for example by the kernel for lack of
  // memory or by a person. Such a death says nothing about the protocol.
  bool from_outside = false;
  bool blocked = false;  // for kHang: the step waited more than it computed

  // The step to skip when the run is repeated. The violation is crash, hang or memory if the child
  // died inside the protocol's step, and internal-error otherwise.
  FatalStep AsFatalStep(std::uint64_t run_number) const;
  Violation AsViolation() const;
  // The outcome of the run in which the child died.
  RunOutcome AsOutcome() const;
};

// One child process. It is killed when this object is destroyed or this process ends.
class ChildProcess {
 public:
  enum class StandardError : std::uint8_t { kShared, kKept };  // kKept: for Death::said

  // Forks a child that calls `body` and exits. The parent reads what `body` writes to the
  // descriptor `out`. Fails if the system cannot create a process.
  static absl::StatusOr<std::unique_ptr<ChildProcess>> Start(
      const std::function<void(int out)>& body, const ChildLimits& limits, StandardError error);
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;
  ~ChildProcess();

  // Reads the child's output and kills the child if it hangs. Returns false once the child has
  // ended and all of its output has been read.
  bool Watch();
  // The descriptor to poll for the child's output.
  int out() const { return out_.get(); }
  // Removes and returns the output read so far.
  std::string TakeOutput() { return std::move(output_); }
  // Removes and returns the complete lines read so far, without their newlines.
  std::vector<std::string> TakeLines();
  // After Watch() returned false: how the child died, or nullopt if it ended normally.
  const std::optional<Death>& death() const { return death_; }
  // The last `most` bytes of the child's standard error; "" unless StandardError::kKept.
  std::string Said(std::size_t most) const;
  void Kill();
  // The child's current step.
  std::uint64_t step() const;
  std::uint64_t runs() const;  // that it has begun
  Time at() const;             // the child's virtual time
  // Sets the child's ChildStop().
  void AskToStop();

  // The processor time that the child and its helpers (helpers.h) have used.
  std::chrono::nanoseconds ProcessorTime() const;
  // That, and the time in which it has slept. Time in which the host did not let it run is left
  // out.
  std::chrono::nanoseconds worked() const { return worked_; }

 private:
  struct Shared;
  ChildProcess() = default;
  void Read();
  void LookForHang();
  void LookAtHelpers();
  void Reap(int options);

  ChildLimits limits_;
  std::unique_ptr<SharedMemory<Shared>> shared_;
  pid_t process_ = -1;
  internal::FileDescriptor out_;
  internal::FileDescriptor said_;
  std::string output_;
  bool killed_ = false;  // by us
  bool hangs_ = false;
  bool helpers_took_too_much_ = false;
  std::optional<Death> death_;
  // The child's position and processor time when it was last seen to make progress.
  std::uint64_t seen_run_ = 0;
  std::uint64_t seen_step_ = 0;
  bool seen_in_step_ = false;
  std::chrono::nanoseconds seen_at_{};
  std::chrono::nanoseconds waited_{};  // in that step
  std::chrono::steady_clock::time_point looked_at_;
  std::chrono::nanoseconds taken_{};  // its processor time then
  std::chrono::nanoseconds worked_{};
  std::chrono::steady_clock::time_point next_memory_look_;
};

// In a child: lets the address space grow by at most `bytes` from now on. Beyond that, the child
// dies with Death::Kind::kMemory. Does nothing if `bytes` is 0.
void LimitMemoryGrowth(std::uint64_t bytes);
// In a child, after a helper has run: dies in that way if the helpers exceed the limit.
void EndIfHelpersExceedMemory();

// In a child, before each of many runs: discards the kept standard error if it exceeds 1 MiB.
void BoundKeptStandardError();
// In a child: writes all of `text` to the parent.
void WriteToPipe(int out, const std::string& text);
// The descriptor for progress messages: the standard error that the user sees, even in a child
// whose own standard error is kept.
int VisibleStandardError();

// Sends what later children print to standard error, so that it cannot break JSON or XML.
void LetChildrenPrintToError(bool to_error);
// Whether this is a child, whose parent watches its position and its helpers.
bool IsWatchedChild();
// In a child: whether the parent has asked it to stop. Always false in other processes.
const std::atomic<bool>& ChildStop();

// The result of a call in a child.
struct CallResult {
  std::string value;                        // the call's return value
  std::string said;                         // the call's standard error, if kept
  std::optional<Death> death;               // if set, there is no value
  bool stopped = false;                     // if true, there is no value
  std::vector<FatalStep> fatal_steps = {};  // the steps that the call skipped
};

struct CallOptions {
  ChildLimits limits;
  // Once `stop` returns true, the child is asked to stop, and is killed after `patience`.
  std::chrono::milliseconds patience{0};
  std::function<bool()> stop = [] { return false; };
  ChildProcess::StandardError error = ChildProcess::StandardError::kKept;
  std::vector<FatalStep> fatal_steps = {};  // the steps that the call must skip
  // For a run that was made before: the name of its violation, or "" if it has none.
  // CallSurviving() then skips no step that would give it another one. Such a death comes from what
  // records the run, as when its story exceeds the memory limit.
  std::optional<std::string> known_violation = {};
};

// Calls `call` in a child. Tries once more if the child is killed from outside. Fails if the system
// cannot create a process.
absl::StatusOr<CallResult> CallInChild(const std::function<std::string()>& call,
                                       const CallOptions& options);

// Like CallInChild, for a call that makes few runs. If the child dies in a step, a new child
// repeats the call and skips that step. `death` is set only if skipping steps does not help.
absl::StatusOr<CallResult> CallSurviving(const std::function<std::string()>& call,
                                         CallOptions options);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_PROCESS_CHILD_PROCESS_H_
