#include "stampede/scenarios/stored_limits.h"

#include <algorithm>
#include <cmath>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "stampede/core/run_position.h"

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

std::optional<internal::ProcessLimits>& internal::LimitsOfThisProcess() {
  static std::optional<ProcessLimits> limits;
  return limits;
}

std::optional<StoredLimits> internal::LimitsToStore(std::string_view invariant) {
  const std::optional<ProcessLimits>& limits = LimitsOfThisProcess();
  if (!limits.has_value()) return std::nullopt;
  if (limits->chosen == StoredLimits() && invariant != kHangName && invariant != kMemoryName)
    return std::nullopt;
  return limits->chosen;
}

}  // namespace stampede
