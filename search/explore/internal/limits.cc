#include "stampede/explore/internal/limits.h"

#include <fstream>
#include <sys/resource.h>
#include <unistd.h>

#include "stampede/core/text/time_text.h"
#include "stampede/explore/internal/spill.h"

namespace stampede::internal {

namespace {

// A table that doubles needs its old and its new memory at once. A search that stops before that
// fails can still be saved.
bool IsNearAddressLimit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_AS, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return false;
  std::uint64_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  return pages * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE)) + MemoryInUse() * 3 / 4 >
         limit.rlim_cur;
}

}  // namespace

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
    return "with " + std::to_string(MemoryInUse() >> 20) + " MiB of memory in use";
  }
  if (IsNearAddressLimit()) return "near the limit of the address space (ulimit -v)";
  return go_on_(counts) ? "" : "by an interrupt";
}

}  // namespace stampede::internal
