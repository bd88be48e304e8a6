#include "stampede/hunt/files/figures.h"

#include <cinttypes>
#include <cmath>
#include <cstdio>

namespace stampede {

std::string Decimal(const char* format, double value) {
  char text[64];
  std::snprintf(text, sizeof(text), format, value);
  return text;
}

std::string Counted(std::uint64_t count, std::string_view one, std::string_view many) {
  return WithCommas(count) + " " + std::string(count == 1 ? one : many);
}

std::string Rounded(double number) {
  if (number >= 1e9) return Decimal("%.1fG", number / 1e9);
  if (number >= 1e6) return Decimal("%.1fM", number / 1e6);
  return WithCommas(static_cast<std::uint64_t>(std::llround(number)));
}

std::string ShowSpan(std::int64_t microseconds) {
  const auto seconds = static_cast<double>(microseconds) / 1e6;
  if (seconds < 1) return Decimal("%.0f ms", seconds * 1e3);
  if (seconds < 60) return Decimal("%.1f s", seconds);
  const auto pair = [](std::int64_t big, const char* a, std::int64_t small, const char* b) {
    return std::to_string(big) + a + std::to_string(small) + b;
  };
  const std::int64_t whole = microseconds / 1'000'000;
  if (whole < 3600) return pair(whole / 60, "m", whole % 60, "s");
  if (whole < 86'400) return pair(whole / 3600, "h", whole % 3600 / 60, "m");
  return pair(whole / 86'400, "d", whole % 86'400 / 3600, "h");
}

}  // namespace stampede
