// Spans of virtual time as people write them: "300us", "1.5ms", "2s".
#ifndef STAMPEDE_CORE_TEXT_TIME_TEXT_H_
#define STAMPEDE_CORE_TEXT_TIME_TEXT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "stampede/core/values/time.h"

namespace stampede {

// The longest span, and the latest time, that a file or a flag may name: 1,000 years.
inline constexpr Duration kMaxDuration = Seconds(std::int64_t{365'000} * 86'400);
// The longest latency, timer or other setting that a run may add up many times: one year.
inline constexpr Duration kMaxInterval = Seconds(365 * 86'400);  // NOLINT(*-widening-*): it fits

// Formats `span` without rounding, in the largest of us, ms and s that gives at least 1.
std::string ShowDuration(Duration span);

// Parses a non-negative number with a unit (us, ms, s, m, h, d) and at most microsecond precision.
// Returns nullopt for any other text, and for a span longer than kMaxDuration.
std::optional<Duration> ParseDuration(std::string_view text);

// A point of virtual time as "7.382 ms".
std::string ShowMilliseconds(Time at);

}  // namespace stampede

#endif  // STAMPEDE_CORE_TEXT_TIME_TEXT_H_
