#include "stampede/scenarios/stored_limits.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/time_text.h"

namespace stampede {

absl::StatusOr<std::uint64_t> ParseBytes(std::string_view text) {
  const std::size_t letters = std::min(text.size(), text.find_first_not_of("0123456789."));
  const std::string unit = absl::AsciiStrToLower(std::string(text.substr(letters)));
  const std::size_t power =
      unit.empty() ? std::string_view::npos : std::string_view("kmgt").find(unit[0]);
  double number = 0;
  const bool is_number = absl::SimpleAtod(std::string(text.substr(0, letters)), &number);
  if (is_number && number == 0 && unit.empty()) return 0;
  if (is_number && power != std::string_view::npos &&
      (unit.size() == 1 || unit.substr(1) == "b" || unit.substr(1) == "ib")) {
    const double bytes = std::ldexp(number, 10 * static_cast<int>(power + 1));
    if (bytes < 0x1p63) return static_cast<std::uint64_t>(bytes);
  }
  return absl::InvalidArgumentError("'" + std::string(text.substr(0, 64)) +
                                    "' is not an amount of memory such as 512MiB or 4GiB, or 0");
}

namespace internal {

std::string ShowByteLimit(std::uint64_t bytes) {
  if (bytes == 0) return "0";
  std::uint64_t number = (bytes - 1) / 1024 + 1;
  const char* unit = "KMG";
  for (; number % 1024 == 0 && *unit != 'G'; ++unit) number /= 1024;
  return std::to_string(number) + *unit + "iB";
}

std::string AsArguments(const std::optional<StoredLimits>& limits) {
  std::string text;
  if (limits.has_value() && limits->step_timeout.has_value())
    text += " --step-timeout " + ShowDuration(*limits->step_timeout);
  if (limits.has_value() && limits->memory.has_value())
    text += " --memory " + ShowByteLimit(*limits->memory);
  return text;
}

std::string_view LimitBehind(std::string_view invariant) {
  if (invariant == kHangName) return kStepTimeoutOption;
  // A run that exceeds its memory between steps is an internal error.
  return invariant == kMemoryName || invariant == kInternalErrorName ? kMemoryOption : "";
}

std::optional<ProcessLimits>& LimitsOfThisProcess() {
  static std::optional<ProcessLimits> limits;
  return limits;
}

std::optional<StoredLimits> LimitsToStore(std::string_view invariant,
                                          const std::optional<ProcessLimits>& limits) {
  if (!limits.has_value()) return std::nullopt;
  StoredLimits stored = limits->chosen;
  // The default may be another on the next machine, or in the next release.
  if (LimitBehind(invariant) == kStepTimeoutOption) stored.step_timeout = limits->step_timeout;
  if (LimitBehind(invariant) == kMemoryOption) stored.memory = limits->memory;
  return stored == StoredLimits() ? std::nullopt : std::optional(stored);
}

}  // namespace internal
}  // namespace stampede
