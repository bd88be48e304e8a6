// The conditions at which the debugger stops when it runs forward or backward.
#ifndef STAMPEDE_REPLAY_DEBUG_STOP_CONDITION_H_
#define STAMPEDE_REPLAY_DEBUG_STOP_CONDITION_H_

#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/internal/condition_watch.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// A condition of scenarios (scenarios/condition.h), or any step of one node.
class StopCondition {
 public:
  static StopCondition StepOf(NodeId node);
  static absl::StatusOr<StopCondition> Parse(std::string_view text, const ProtocolDriver& protocol);

  // Starts watching at the run's current step. Fails if a node, field or fact does not exist.
  absl::Status Begin(const CheckedRun& run);
  // Whether the run's latest step has turned the condition from false to true.
  bool IsMetByLatestStep(const CheckedRun& run);
  // After Begin(): whether it holds already.
  bool holds() const { return holds_; }

 private:
  NodeId node_;
  std::optional<internal::ConditionWatch> watch_;  // none: any step of `node_`
  bool holds_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_DEBUG_STOP_CONDITION_H_
