// Limits on the errors of node clocks: offset, drift and jumps.
#ifndef STAMPEDE_CORE_CONTRACT_CLOCK_BOUNDS_H_
#define STAMPEDE_CORE_CONTRACT_CLOCK_BOUNDS_H_

#include <algorithm>
#include <cstdint>

#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"

namespace stampede {

struct ClockBounds {
  // Each clock starts up to this far from zero, before or after.
  Duration offset = Seconds(1);
  // Largest drift. With drift d, a fast clock runs at (1'000'000 + d) / 1'000'000 times true speed,
  // a slow one at the inverse. 1'000'000: between half and twice the true speed. 0: no drift.
  std::uint32_t drift_per_million = 1'000'000;
  // Largest forward jump; zero: clocks do not jump.
  Duration jump = Milliseconds(400);
  STAMPEDE_FIELDS(ClockBounds, offset, drift_per_million, jump)

  // The intersection of both bounds.
  friend ClockBounds Narrower(const ClockBounds& a, const ClockBounds& b) {
    return {std::min(a.offset, b.offset), std::min(a.drift_per_million, b.drift_per_million),
            std::min(a.jump, b.jump)};
  }
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_CLOCK_BOUNDS_H_
