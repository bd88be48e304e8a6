// The states, messages, timers and answers of a run, as scenarios and the tools read them.
#ifndef STAMPEDE_SCENARIOS_RUN_VALUES_H_
#define STAMPEDE_SCENARIOS_RUN_VALUES_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// The node's state, as JSON.
std::string StateOf(const CheckedRun& run, NodeId node);
// What a restart of the node would find if no further write reached its disk, as JSON.
std::string DiskOf(const CheckedRun& run, NodeId node);
// A message in flight; without a name, the one that the adversary is deciding about.
void WriteMessage(const CheckedRun& run, std::optional<MessageName> name,
                  internal::ValueWriter& out);
// Of the latest step, by number.
std::vector<std::uint8_t> LatestMarks(const CheckedRun& run);

// Visits the timers that are set. `due` is when one expires at the current rate of its clock.
void ForEachTimer(const CheckedRun& run,
                  absl::FunctionRef<void(NodeId node, std::uint64_t packed_name, Time due)> visit);
// The value of the timer with this name, as FireTimer::value.
std::string TimerValue(const CheckedRun& run, std::uint64_t packed_name);

struct AnsweredOperation {
  std::uint16_t client = 0;
  std::uint64_t number = 0;  // among the client's operations, from 1
  std::size_t place = 0;     // in the clients' history
};
// The first answer at `place` or after it. There is none if the run is so long that the start of
// its history was discarded.
std::optional<AnsweredOperation> NextAnswer(const CheckedRun& run, std::size_t place);
std::string AnswerAsJson(const CheckedRun& run, const AnsweredOperation& operation);

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_RUN_VALUES_H_
