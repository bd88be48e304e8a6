#include "stampede/sim/adversaries/partition_shapes.h"

#include "stampede/core/keyed_random.h"

namespace stampede {

bool PartitionShapes::Cut(FaultKind style, std::uint64_t draw, std::size_t replicas,
                          std::size_t nodes, FaultState& faults) {
  const std::size_t lone = Below(Mix(draw, 3), replicas);
  if (style == FaultKind::kCutLink) {
    const std::size_t to = Below(Mix(draw, 6), replicas);
    if (to == lone) return false;
    faults.Cut(lone, to);
    return true;
  }
  // Half of the partitions isolate a single replica: the smallest cut that does harm.
  const bool sets_one_apart = (Mix(draw, 4) & 1) != 0;
  const bool outward = (Mix(draw, 5) & 1) != 0;
  const auto in_group = [&](std::size_t node) {
    if (sets_one_apart) return node == lone;
    const std::uint64_t bits = Mix(draw, node < 64 ? 2 : 100 + node / 64);
    return (bits >> (node % 64) & 1) != 0;
  };
  group_.clear();
  others_.clear();
  group_.reserve(nodes);
  others_.reserve(nodes);
  for (std::size_t node = 0; node < nodes; ++node) {
    (in_group(node) ? group_ : others_).push_back(node);
  }
  for (const std::size_t a : group_) {
    for (const std::size_t b : others_) {
      if (style != FaultKind::kOneWayPartition || outward) faults.Cut(a, b);
      if (style != FaultKind::kOneWayPartition || !outward) faults.Cut(b, a);
    }
  }
  return !group_.empty() && !others_.empty();
}

}  // namespace stampede
