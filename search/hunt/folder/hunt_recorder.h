// Accumulates a hunt's results across resumes and writes them to the hunt's folder.
#ifndef STAMPEDE_HUNT_FOLDER_HUNT_RECORDER_H_
#define STAMPEDE_HUNT_FOLDER_HUNT_RECORDER_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "stampede/hunt/folder/hunt_folder.h"
#include "stampede/hunt/folder/hunt_state.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/driver/protocol_driver.h"

namespace stampede {

// Receives a hunt's findings and progress. A write error does not stop the hunt; see unwritten().
class HuntRecorder {
 public:
  // `folder` may be null: then nothing is written. `replay_command` makes a run again.
  HuntRecorder(HuntFolder* folder, const ProtocolDriver& protocol,
               std::function<std::string(std::uint64_t run_seed)> replay_command);

  // Sets the marks and faults that the whole hunt must reach, and its possible faults (demands.h).
  void Demand(std::vector<std::string> required, std::vector<std::string> possible_faults) {
    state_.required = std::move(required);
    state_.possible_faults = std::move(possible_faults);
  }

  // Sets the invariants that the runs do not check, so that `merge` can name them.
  void NoteDisabled(std::vector<std::string> disabled) { state_.disabled = std::move(disabled); }
  // After End(), this writes the last line of progress again if they have changed.
  void SetConditions(HuntConditions conditions);

  // `role` is the finding's RoleOfFailure(). For `limits` see RecordedFinding.
  void OnFinding(const Finding& finding, std::string role = "",
                 std::optional<StoredLimits> limits = std::nullopt);
  void OnNondeterminism(const Nondeterminism& found);
  void OnProgress(const HuntProgress& now);

  // Call when the hunt has ended. Adds the results from before a resume to `result`, as if the hunt
  // had never stopped. Writes the last line of progress.
  void End(const HuntPlan& plan, HuntResult& result);

  // Adds the time of reporting and shrinking to the totals. REQUIRES: End() was called.
  void AddShrinking(std::chrono::duration<double> real_time,
                    std::chrono::duration<double> core_time);

  // After End(): the state of the whole hunt, across resumes.
  const HuntState& state() const { return state_; }
  // The first file that could not be written, and why.
  const absl::Status& unwritten() const { return unwritten_; }

 private:
  void Note(const absl::Status& status);
  void Grow(std::uint64_t runs, std::uint64_t covered);
  // The state from before the resume, plus the given results of this process.
  HuntState StateAt(const RunTotals& totals, const RunRanges& made, std::uint64_t findings,
                    const Repetitions& repetitions, std::chrono::duration<double> core_time);

  HuntFolder* const folder_;
  const ProtocolDriver& protocol_;
  const std::function<std::string(std::uint64_t)> replay_command_;
  const std::chrono::steady_clock::time_point start_;
  HuntState before_;
  RunTotals totals_before_;
  HuntState state_;  // until End(), only what the setters and Grow() have set
  absl::Status unwritten_;
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_HUNT_RECORDER_H_
