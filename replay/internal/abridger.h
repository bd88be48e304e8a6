// Writes the steps of a trace without repeating long values. docs/trace-format.md has the format,
// and expander.h reads it.
#ifndef STAMPEDE_REPLAY_INTERNAL_ABRIDGER_H_
#define STAMPEDE_REPLAY_INTERNAL_ABRIDGER_H_

#include <memory>
#include <string>

#include "absl/functional/function_ref.h"
#include "stampede/core/values/value_writer.h"
#include "stampede/sim/step_view.h"

namespace stampede::internal {

namespace abridging {
struct Memory;
}  // namespace abridging

// Compares each long list, map and string with those that stood in the same place of earlier steps.
// That takes the time of the value; of a SharedLog in a struct, only that of its new entries.
class Abridger {
 public:
  Abridger();
  ~Abridger();

  // The line of `step`, whose whole JSON `write` writes. Every line must be given to the reader.
  std::string Line(const StepView& step, absl::FunctionRef<void(ValueWriter&)> write);

 private:
  const std::unique_ptr<abridging::Memory> memory_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_INTERNAL_ABRIDGER_H_
