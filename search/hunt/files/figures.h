// Numbers and spans of time, for people to read.
#ifndef STAMPEDE_HUNT_FILES_FIGURES_H_
#define STAMPEDE_HUNT_FILES_FIGURES_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "stampede/core/text/message_text.h"

namespace stampede {

// Formats one number with a std::printf format.
std::string Decimal(const char* format, double value);

using internal::WithCommas;

// "1 run", "1,234 runs".
std::string Counted(std::uint64_t count, std::string_view one, std::string_view many);

// 5234567.8 as "5.2M", 4200 as "4,200".
std::string Rounded(double number);

// Microseconds as "412 ms", "3.2 s", "4m10s", "3h12m", "2d4h".
std::string ShowSpan(std::int64_t microseconds);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FILES_FIGURES_H_
