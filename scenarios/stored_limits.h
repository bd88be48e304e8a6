// The limits of a hunt on a step's time and a run's memory, as files store them.
#ifndef STAMPEDE_SCENARIOS_STORED_LIMITS_H_
#define STAMPEDE_SCENARIOS_STORED_LIMITS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"

namespace stampede {

// A member that is not set stands for the default.
struct StoredLimits {
  std::optional<Duration> step_timeout = {};
  std::optional<std::uint64_t> memory = {};  // in bytes; 0: no limit
  STAMPEDE_FIELDS(StoredLimits, step_timeout, memory)
};

// Parses "512MiB" or "4GiB" into bytes. "0" means no limit.
absl::StatusOr<std::uint64_t> ParseBytes(std::string_view text);

namespace internal {

// Rounds up to a form that ParseBytes() reads.
std::string ShowByteLimit(std::uint64_t bytes);
// As options of a command line, each after a space.
std::string AsArguments(const std::optional<StoredLimits>& limits);

inline constexpr std::string_view kStepTimeoutOption = "--step-timeout";
inline constexpr std::string_view kMemoryOption = "--memory";
// The option whose limit a run with this violation may have exceeded; empty if there is none.
std::string_view LimitBehind(std::string_view invariant);

// The limits that a parent enforces on a child.
struct ProcessLimits {
  Duration step_timeout;
  std::uint64_t memory = 0;  // 0: none, as under a sanitizer
  StoredLimits chosen = {};  // those that are not the defaults
};
// Those of this process, if it has any. Whatever stores a failing run takes them from here, so no
// command can forget them.
std::optional<ProcessLimits>& LimitsOfThisProcess();

// What to store with a violation of `invariant`: the chosen limits and the one that was exceeded.
std::optional<StoredLimits> LimitsToStore(
    std::string_view invariant, const std::optional<ProcessLimits>& limits = LimitsOfThisProcess());

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_STORED_LIMITS_H_
