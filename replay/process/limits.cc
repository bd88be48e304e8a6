#include "stampede/replay/process/limits.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "stampede/replay/process/usable_machine.h"

namespace stampede::internal {

ChildLimits UsualLimits() {
  // On a small machine, the kernel would kill a run before it reaches a larger limit.
  static const std::uint64_t half_of_memory = UsableMemory().bytes / 2;
  return {.memory = std::min(ChildLimits().memory, half_of_memory)};
}

ProcessLimits ProcessLimitsOf(const ChildLimits& limits) {
  ProcessLimits own = {Milliseconds(limits.step_timeout.count()),
                       HoldsMemoryLimit() ? limits.memory : 0};
  if (limits.is_step_timeout_given || limits.step_timeout != ChildLimits().step_timeout)
    own.chosen.step_timeout = own.step_timeout;
  if (limits.is_memory_given ||
      (limits.memory != ChildLimits().memory && limits.memory != UsualLimits().memory))
    own.chosen.memory = limits.memory;
  return own;
}

ChildLimits LimitsFor(const std::optional<StoredLimits>& stored, const ChildLimits& given) {
  if (!stored.has_value()) return given;
  const StoredLimits chosen = ProcessLimitsOf(given).chosen;
  ChildLimits limits = given;
  if (stored->step_timeout.has_value() && !chosen.step_timeout.has_value()) {
    limits.step_timeout = std::chrono::milliseconds(
        std::max<std::int64_t>(stored->step_timeout->microseconds() / 1'000, 1));
  }
  if (!chosen.memory.has_value()) limits.memory = stored->memory.value_or(limits.memory);
  return limits;
}

ChildLimits LimitsToJudge(const StoredCheck& check, const ChildLimits& given) {
  ChildLimits limits = LimitsFor(check.limits, given);
  if (!check.limits.has_value()) return limits;
  const ChildLimits own = LimitsFor(check.limits, UsualLimits());
  const std::string_view exceeded = LimitBehind(check.invariant);
  if (exceeded == kStepTimeoutOption && check.limits->step_timeout.has_value())
    limits.step_timeout = std::min(limits.step_timeout, own.step_timeout);
  if (exceeded == kMemoryOption && check.limits->memory.value_or(0) != 0 &&
      (limits.memory == 0 || limits.memory > own.memory))
    limits.memory = own.memory;
  return limits;
}

}  // namespace stampede::internal
