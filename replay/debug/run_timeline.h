// Restores a run to any of its steps, and lets the user change it there by hand.
#ifndef STAMPEDE_REPLAY_DEBUG_RUN_TIMELINE_H_
#define STAMPEDE_REPLAY_DEBUG_RUN_TIMELINE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/process/run_position.h"
#include "stampede/replay/recording.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// Sets the fault of a message that has not been sent yet.
struct DecideMessage {
  MessageName message;
  MessageFault fault;
};

// Cuts the links and pauses the nodes, or mends and resumes them if `strikes` is false. This
// overrides the recording until healing.
struct DecideFaults {
  std::vector<LinkPattern> links;
  std::vector<NodeId> nodes;
  bool strikes = false;
};

// A change made by hand. It either causes a step or happens between two steps.
struct ByHand {
  std::variant<Command, DecideMessage, DecideFaults> action;
  std::string text;        // as it was typed
  std::uint64_t step = 0;  // the step after which the change was made
  bool steps = false;      // the change caused the next step
};

// A recorded run plus the changes made by hand. After a change, the run diverges from the
// recording, and uses only the recorded decisions and commands that still apply (see
// RecordedDriver).
//
// The timeline keeps a bounded number of evenly spaced forks (checkpoints), so that any step is
// reached quickly. If states cannot be copied, it replays from the start instead.
class RunTimeline {
 public:
  // The run after some step, with the first `by_hand` changes applied. A change that causes no step
  // counts as part of the preceding step.
  struct Point {
    std::unique_ptr<CheckedRun> run;
    std::size_t by_hand = 0;

    std::uint64_t step() const { return run->steps(); }
  };

  // REQUIRES: protocol.Begin() accepts recorded->spec, and `protocol` outlives this.
  RunTimeline(const ProtocolDriver& protocol, std::shared_ptr<const Recording> recorded);

  // The run after `step`, or at its end if it ends earlier.
  Point At(std::uint64_t step);
  // The run at its start. REQUIRES: `observer` outlives the run.
  Point Begin(RunObserver* observer) const;
  // Advances by one step. Returns false if the run ended without another step.
  bool Step(Point& point);
  // Applies the change at `point` and discards all later changes. If the change is impossible,
  // returns an error and changes nothing. The run of `point` may be rebuilt; `observer` is then
  // attached to it. REQUIRES: that run has not ended.
  absl::Status Do(Point& point, ByHand by_hand, RunObserver* observer);
  // Undoes the last change and returns the run at the step of that change. REQUIRES: changed().
  Point Undo();

  const std::vector<ByHand>& by_hand() const { return by_hand_; }
  const Recording& recorded() const { return *recorded_; }
  const ProtocolDriver& protocol() const { return protocol_; }
  // Whether the run has been changed by hand.
  bool changed() const { return !by_hand_.empty(); }
  // The latest step before `step` that has a checkpoint, or 0. REQUIRES: `step` is not 0.
  std::uint64_t CheckpointBefore(std::uint64_t step) const;

  // Announces a step that is known to kill the process. When the run reaches that step number, the
  // timeline remembers the changes made so far. With the same changes, every run then ends there
  // without taking the step. After ForgetFatalSteps(), a step of that number runs normally under
  // other changes.
  void ExpectFatalStep(FatalStep step) { expected_.push_back(std::move(step)); }
  void ForgetFatalSteps() { expected_.clear(); }

 private:
  void DoPending(Point& point) const;
  bool Carry(CheckedRun& run, const ByHand& by_hand) const;
  static bool Carry(CheckedRun& run, const DecideFaults& decided);
  void MarkFatalStep(const Point& point);
  std::string Key(std::size_t by_hand) const;
  void Keep(const Point& point);
  void Forget(std::uint64_t from_step);
  // A run with scripted clients ends when all their operations are done. This updates each client's
  // operation count in spec_ from the first `by_hand_so_far` changes and `one_more`. Returns
  // whether a count changed, which invalidates all forks.
  bool CountOperations(std::size_t by_hand_so_far, const ByHand* one_more);

  const ProtocolDriver& protocol_;
  const std::shared_ptr<const Recording> recorded_;
  RunSpec spec_;
  std::vector<ByHand> by_hand_;
  std::map<std::uint64_t, Point> checkpoints_;  // by step
  std::uint64_t spacing_;
  std::deque<Point> near_;  // forks shortly before steps that At() recently restored
  bool forkable_ = true;
  std::vector<FatalStep> expected_;
  std::map<std::string, FatalStep> fatal_steps_;  // by Key() of the preceding changes
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_DEBUG_RUN_TIMELINE_H_
