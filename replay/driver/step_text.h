// A step of a run as a line of a trace, and as text for people.
#ifndef STAMPEDE_REPLAY_DRIVER_STEP_TEXT_H_
#define STAMPEDE_REPLAY_DRIVER_STEP_TEXT_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "nlohmann/json_fwd.hpp"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// Valid as long as the step.
class StepText {
 public:
  explicit StepText(const StepView& step)
      : step_(step), values_(step.run->values()), nodes_(step.run->world().nodes()) {}

  std::string TraceLine() const;  // JSON
  // Writes what TraceLine() returns, and the node's state as its last field if `with_state`.
  // `with_names` adds the names that its sender and receivers have in a layout.
  void Write(bool with_state, bool with_names, internal::ValueWriter& out) const;
  // Its input, sends, writes, syncs, answers, marks and log lines.
  std::string Show() const;
  // The content of the message or timer without its type, or the operation.
  std::string Input() const;
  // Its sends, writes, syncs, answers and marks.
  std::string ShowEffects() const;
  // The result that the step's effect of this index returns, or the message that it sends.
  std::string Answer(std::size_t effect) const { return values_.ShowAnswer(nodes_, effect); }

  std::string Operation() const;  // of kInvoke: JSON
  std::string TimerValue() const {
    return values_.ShowInput(nodes_);
  }                           // of kExpire: as FireTimer::value
  std::string State() const;  // of the node, after the step: JSON
  // Mix() of the fingerprints of the input and of the effects. Other steps do not change it.
  std::uint64_t Digest() const { return values_.DigestOfStep(nodes_); }
  // Whether the node has a file system, which logs its own writes, syncs and losses.
  bool has_files() const { return nodes_.facts().has_files; }

 private:
  const StepView& step_;
  const internal::AnyValues& values_;
  const AnyNodes& nodes_;
};

// Removes what `with_names` adds to a step's line, so that it can be compared with any other.
void EraseNamesOfPeers(nlohmann::ordered_json& step);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_DRIVER_STEP_TEXT_H_
