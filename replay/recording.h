// Records a run's decisions and commands for replay, from a seed, a scenario or a trace.
#ifndef STAMPEDE_REPLAY_RECORDING_H_
#define STAMPEDE_REPLAY_RECORDING_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/trace.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {

// A recorded command and its position in the run.
struct PlacedCommand {
  RecordedCommand recorded;
  // The packed input name of the step that the command followed at the same virtual time. 0 if the
  // command preceded all steps of its time.
  std::uint64_t after_input = 0;
};

struct Recording {
  RunSpec spec;
  std::uint64_t seed = 0;  // a label only; replay uses the decisions
  std::shared_ptr<const Decisions> decisions;
  std::vector<PlacedCommand> commands;
  RunOutcome outcome;  // `ending` is kNone if it was not recorded
  std::string remark;  // a note for the user if the run differs from its file

  // How many decisions and commands there are.
  std::size_t count() const { return decisions->count() + commands.size(); }
};

namespace internal {
class RunSource;
// Executes the run to its end and records it. An error means that the input is invalid.
absl::StatusOr<Recording> RecordSource(const RunSource& source);
}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_RECORDING_H_
