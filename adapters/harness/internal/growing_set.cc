#include "stampede/harness/internal/growing_set.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "stampede/core/show.h"

namespace stampede::harness {

void GrowingSet::Adding(std::int64_t element, std::uint64_t step) {
  windows_.try_emplace(element, Window{step});
}

void GrowingSet::Added(std::int64_t element, std::uint64_t step) {
  Window& window = windows_[element];
  window.to = std::min(window.to, step);
}

// An order exists if the reads form a chain, and nothing has to follow what began after it ended.
// The read ends last of all so far. So only what follows it can be too early: the elements that it
// lacks, and with them the larger reads.
std::string GrowingSet::Read(const Elements& seen, std::uint64_t invoked_in, std::uint64_t step) {
  if (const auto twice = std::ranges::adjacent_find(seen); twice != seen.end())
    return absl::StrCat("it has ", *twice, " twice");
  std::uint64_t earliest = invoked_in;  // at which the read can take effect
  for (const std::int64_t element : seen) {
    const auto window = windows_.find(element);
    if (window == windows_.end()) return absl::StrCat("nobody has added ", element);
    earliest = std::max(earliest, window->second.from);
  }
  for (const auto& [element, window] : windows_) {
    if (window.to >= earliest || std::ranges::binary_search(seen, element)) continue;
    return absl::StrCat("it lacks ", element, ", which was in the set by step ", window.to,
                        earliest == invoked_in ? "" : ", before an element that it has");
  }
  const auto larger = reads_.lower_bound(seen.size());
  if (larger != reads_.end() && !std::ranges::includes(larger->second, seen))
    return "another read was answered " + Show(larger->second) +
           ", and neither has all of the other";
  if (larger != reads_.begin() && !std::ranges::includes(seen, std::prev(larger)->second)) {
    return "another read was answered " + Show(std::prev(larger)->second) +
           ", and neither has all of the other";
  }
  reads_.try_emplace(seen.size(), seen);
  for (const std::int64_t element : seen) Added(element, step);
  return "";
}

}  // namespace stampede::harness
