// Delta debugging over the items of a list: which of them a failure needs.
#ifndef STAMPEDE_REPLAY_SHRINK_REDUCE_SUBSETS_H_
#define STAMPEDE_REPLAY_SHRINK_REDUCE_SUBSETS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

namespace stampede::internal {

std::size_t CountKept(const std::vector<bool>& keep);

// Each function takes items away from `keep` while the rest fails. REQUIRES: `keep` fails.
struct SubsetSearch {
  // If the items fail, it returns true, and may take away those that played no part.
  std::function<bool(std::vector<bool>& keep)> fails;
  std::function<bool()> stop;

  // Removes ever smaller chunks until none can go: from the end if `order` is 0, else shuffled.
  void RemoveChunks(std::vector<bool>& keep, std::uint64_t order) const;
  // Removes two items at once, if there are few. Returns whether it found such a pair.
  bool RemovePair(std::vector<bool>& keep) const;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_REDUCE_SUBSETS_H_
