#include "stampede/replay/shrink/reduce/subsets.h"

#include <algorithm>
#include <utility>

#include "stampede/core/keyed_random.h"

namespace stampede::internal {
namespace {

std::vector<std::size_t> PlacesOfKept(const std::vector<bool>& keep) {
  std::vector<std::size_t> kept;
  for (std::size_t i = 0; i < keep.size(); ++i) {
    if (keep[i]) kept.push_back(i);
  }
  return kept;
}

bool RemoveChunksOf(std::size_t size, std::uint64_t order, const SubsetSearch& search,
                    std::vector<bool>& keep) {
  bool better = false;
  const std::vector<std::size_t> kept = PlacesOfKept(keep);
  std::vector<std::size_t> begins;
  for (std::size_t begin = 0; begin < kept.size(); begin += size) begins.push_back(begin);
  std::sort(begins.begin(), begins.end(), [order](std::size_t a, std::size_t b) {
    if (order == 0) return a > b;
    return std::pair(Draw(order, a), a) < std::pair(Draw(order, b), b);
  });
  for (const std::size_t begin : begins) {
    std::vector<bool> fewer = keep;
    for (std::size_t i = begin; i < std::min(begin + size, kept.size()); ++i)
      fewer[kept[i]] = false;
    if (fewer == keep) continue;
    if (search.stop()) return false;
    if (!search.fails(fewer)) continue;
    keep = std::move(fewer);
    better = true;
  }
  return better;
}

}  // namespace

std::size_t CountKept(const std::vector<bool>& keep) {
  return static_cast<std::size_t>(std::count(keep.begin(), keep.end(), true));
}

void SubsetSearch::RemoveChunks(std::vector<bool>& keep, std::uint64_t order) const {
  for (bool better = true; better && !stop();) {
    better = false;
    for (std::size_t size = std::max<std::size_t>(1, CountKept(keep) / 2); size >= 1; size /= 2)
      better |= RemoveChunksOf(size, order, *this, keep);
  }
}

bool SubsetSearch::RemovePair(std::vector<bool>& keep) const {
  constexpr std::size_t kFew = 60;
  const std::vector<std::size_t> kept = PlacesOfKept(keep);
  for (std::size_t j = kept.size() > kFew ? 0 : kept.size(); j-- > 0;) {
    for (std::size_t i = j; i-- > 0;) {
      if (stop()) return false;
      std::vector<bool> fewer = keep;
      fewer[kept[i]] = fewer[kept[j]] = false;
      if (!fails(fewer)) continue;
      keep = std::move(fewer);
      return true;
    }
  }
  return false;
}

}  // namespace stampede::internal
