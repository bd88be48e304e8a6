#include "stampede/explore/internal/limits.h"

#include "stampede/core/internal/time_text.h"
#include "stampede/explore/internal/spill.h"

namespace stampede::internal {

std::string SearchLimits::Reached(const ExploreCounts& counts) {
  if (counts.states >= options_.most_states) {
    return "after " + std::to_string(options_.most_states) + " states";
  }
  const auto now = Clock::now();
  if (now - looked_ < std::chrono::milliseconds(50)) return "";
  looked_ = now;
  if (options_.time.has_value() && now - start_ >= *options_.time) {
    return "after " + ShowDuration(Milliseconds(options_.time->count()));
  }
  if (options_.memory != 0 && MemoryInUse() >= options_.memory) {
    return "with " + std::to_string(options_.memory >> 20) + " MiB of memory in use";
  }
  return go_on_(counts) ? "" : "by an interrupt";
}

}  // namespace stampede::internal
