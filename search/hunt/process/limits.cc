#include "stampede/hunt/process/limits.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "stampede/core/run_position.h"
#include "stampede/hunt/process/usable_machine.h"

namespace stampede::internal {

ChildLimits UsualLimits() {
  // On a small machine, the kernel would kill a run before it reaches a larger limit.
  static const std::uint64_t half_of_memory = UsableMemory().bytes / 2;
  return {.memory = std::min(ChildLimits().memory, half_of_memory)};
}

StoredLimits ChosenOf(const ChildLimits& limits) {
  StoredLimits chosen;
  if (limits.step_timeout != ChildLimits().step_timeout)
    chosen.step_timeout = Milliseconds(limits.step_timeout.count());
  if (limits.memory != ChildLimits().memory && limits.memory != UsualLimits().memory)
    chosen.memory = limits.memory;
  return chosen;
}

ChildLimits LimitsFor(const StoredCheck& check, const ChildLimits& given) {
  if (!check.limits.has_value()) return given;
  ChildLimits limits = UsualLimits();
  if (const auto& timeout = check.limits->step_timeout)
    limits.step_timeout = std::chrono::milliseconds(timeout->microseconds() / 1'000);
  limits.memory = check.limits->memory.value_or(limits.memory);

  const StoredLimits chosen = ChosenOf(given);
  if (chosen.step_timeout.has_value() &&
      (check.invariant != kHangName || given.step_timeout < limits.step_timeout))
    limits.step_timeout = given.step_timeout;
  if (chosen.memory.has_value() &&
      (check.invariant != kMemoryName || (given.memory != 0 && given.memory < limits.memory)))
    limits.memory = given.memory;
  return limits;
}

}  // namespace stampede::internal
