#include "stampede/replay/debug/stop_condition.h"

#include <utility>

#include "stampede/sim/engine/checked_run.h"

namespace stampede {

StopCondition StopCondition::StepOf(NodeId node) {
  StopCondition condition;
  condition.node_ = node;
  return condition;
}

absl::StatusOr<StopCondition> StopCondition::Parse(std::string_view text,
                                                   const ProtocolDriver& protocol) {
  auto parsed = ParseCondition(text, protocol.vocabulary());
  if (!parsed.ok()) return parsed.status();
  StopCondition condition;
  condition.watch_.emplace(*std::move(parsed), protocol.vocabulary(),
                           internal::ConditionWatch::Counts::kFromBegin);
  return condition;
}

absl::Status StopCondition::Begin(const CheckedRun& run) {
  for (const NodeId node : watch_.has_value() ? NodesOf(watch_->condition()) : std::vector{node_}) {
    if (!run.slots().Exists(node))
      return absl::InvalidArgumentError("this run has no " + node.ToString());
  }
  if (!watch_.has_value()) return absl::OkStatus();
  watch_->Begin(run);
  holds_ = watch_->Holds(run);
  return watch_->error().empty() ? absl::OkStatus() : absl::InvalidArgumentError(watch_->error());
}

bool StopCondition::IsMetByLatestStep(const CheckedRun& run) {
  if (!watch_.has_value()) return run.world().latest_node() == node_;
  watch_->NoticeStep(run);
  const bool held = std::exchange(holds_, watch_->Holds(run));
  if (held || !holds_) return false;
  // `back until` wants the last of several matches, so events and changes count anew.
  watch_->Begin(run);
  holds_ = watch_->Holds(run);
  return true;
}

}  // namespace stampede
