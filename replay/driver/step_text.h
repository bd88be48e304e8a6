// The latest step of a run as a line of a trace, and as text for people.
#ifndef STAMPEDE_REPLAY_DRIVER_STEP_TEXT_H_
#define STAMPEDE_REPLAY_DRIVER_STEP_TEXT_H_

#include <cstddef>
#include <span>
#include <string>

#include "stampede/replay/driver/protocol_table.h"
#include "stampede/sim/run_control.h"

namespace stampede::internal {

class StepText final : public StepView::Text {
 public:
  // `log` holds the step's lines of Effects::Log.
  StepText(const AnyValues& values, const AnyNodes& nodes, std::span<const std::string> log)
      : values_(values), nodes_(nodes), log_(log) {}

  // Writes what TraceLine() returns, and the node's state as its last field if `with_state`.
  void Write(const StepView& step, bool with_state, ValueWriter& out) const;
  std::string TraceLine(const StepView& step) const override;
  // Its input, sends, writes, syncs, answers, marks and log lines.
  std::string Show(const StepView& step) const override;
  std::string Operation() const override;
  std::string TimerValue() const override;
  std::string State() const override;
  std::uint64_t Digest() const override { return values_.DigestOfStep(nodes_); }
  bool has_files() const override { return nodes_.facts().has_files; }
  std::span<const std::string> log() const override { return log_; }

  // The content of the message or timer without its type, or the operation.
  std::string Input(const StepView& step) const;
  // The result that the step's effect of this index returns, or the message that it sends.
  std::string Answer(std::size_t effect) const { return values_.ShowAnswer(nodes_, effect); }
  // Its sends, writes, syncs, answers and marks.
  std::string ShowEffects(const StepView& step) const;

 private:
  const AnyValues& values_;
  const AnyNodes& nodes_;
  const std::span<const std::string> log_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_DRIVER_STEP_TEXT_H_
