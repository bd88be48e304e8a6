// Spans of virtual time as people write them: "300us", "1.5ms", "2s".
#ifndef STAMPEDE_CORE_TEXT_TIME_TEXT_H_
#define STAMPEDE_CORE_TEXT_TIME_TEXT_H_

#include <optional>
#include <string>
#include <string_view>

#include "stampede/core/values/time.h"

namespace stampede {

// Formats `span` without rounding, in the largest unit that gives a number of at least 1.
std::string ShowDuration(Duration span);

// Parses a non-negative number with a unit (us, ms, s) and at most microsecond precision. Returns
// nullopt for any other text, and for a span longer than an hour.
std::optional<Duration> ParseDuration(std::string_view text);

// A point of virtual time as "7.382 ms".
std::string ShowMilliseconds(Time at);

}  // namespace stampede

#endif  // STAMPEDE_CORE_TEXT_TIME_TEXT_H_
