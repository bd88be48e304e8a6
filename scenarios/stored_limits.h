// The limits of a hunt on a step's time and a run's memory, as scenarios and traces store them.
#ifndef STAMPEDE_SCENARIOS_STORED_LIMITS_H_
#define STAMPEDE_SCENARIOS_STORED_LIMITS_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "stampede/core/time.h"

namespace stampede {

// A member that is not set stands for the default.
struct StoredLimits {
  std::optional<Duration> step_timeout = {};
  std::optional<std::uint64_t> memory = {};  // in bytes; 0: no limit
  friend bool operator==(const StoredLimits&, const StoredLimits&) = default;
};

// Parses "512MiB" or "4GiB" into bytes. "0" means no limit.
absl::StatusOr<std::uint64_t> ParseBytes(std::string_view text);

namespace internal {

struct ProcessLimits {
  StoredLimits chosen;
  bool holds_memory = true;  // false under a sanitizer
};
// The limits that a parent enforces on this process, if one does. Whatever stores a failing run
// takes them from here, so no command can forget them.
std::optional<ProcessLimits>& LimitsOfThisProcess();

// What to store with a violation of `invariant` that this process has met. Defaults are worth
// storing only if a limit is what was violated: an older file does not say what its limit was.
std::optional<StoredLimits> LimitsToStore(std::string_view invariant);

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_STORED_LIMITS_H_
