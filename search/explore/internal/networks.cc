#include "stampede/explore/internal/networks.h"

#include <algorithm>
#include <bit>
#include <functional>

#include "stampede/core/hash.h"

namespace stampede::internal {

Networks::Set& Networks::SlotOf(const Node& node) {
  const std::size_t mask = table_.size() - 1;
  std::size_t at = Mix(std::uint64_t{node.without} << 32 | node.with, node.item) & mask;
  while (table_[at] != kNone && nodes_[table_[at]] != node) at = (at + 1) & mask;
  return table_[at];
}

void Networks::Index() {
  table_.assign(std::bit_ceil(3 * nodes_.size()), kNone);
  for (Set set = 2; set < nodes_.size(); ++set) SlotOf(nodes_[set]) = set;
}

Networks::Set Networks::Make(const Node& node) {
  if (node.with == kNone) return node.without;
  if (2 * nodes_.size() > table_.size()) Index();
  Set& slot = SlotOf(node);
  if (slot == kNone) {
    slot = static_cast<Set>(nodes_.size());
    nodes_.push_back(node);
  }
  return slot;
}

template <class Compute>
Networks::Set Networks::Cached(Operation operation, std::uint32_t a, std::uint64_t b,
                               Compute compute) {
  const std::uint64_t hash = Mix(std::uint64_t{a} << 32 | static_cast<std::uint32_t>(operation), b);
  Result& result = results_[hash & (results_.size() - 1)];
  if (result.operation != operation || result.a != a || result.b != b) {
    const Set set = compute();
    result = {operation, a, b, set};
  }
  return result.set;
}

Networks::Set Networks::Union(Set a, Set b) {
  if (a > b) std::swap(a, b);
  if (a == b || a <= kOnlyEmpty) return b;  // every set but kNone holds the empty network
  return Cached(Operation::kUnion, a, b, [&] {
    const Node x = nodes_[a];
    const Node y = nodes_[b];
    Node node = x.item < y.item ? y : x;
    node.without = Union(x.item < y.item ? a : x.without, y.item < x.item ? b : y.without);
    if (x.item == y.item) node.with = Union(x.with, y.with);
    if (node == x) return a;
    return node == y ? b : Make(node);
  });
}

Networks::Set Networks::Take(Set set, Item item) {
  const Node node = nodes_[set];
  if (node.item <= item) return node.item == item ? node.with : kNone;
  return Cached(Operation::kTake, set, item, [&] {
    return Make({node.item, Take(node.without, item), Take(node.with, item)});
  });
}

Networks::Set Networks::Add(Set set, Item item) {
  const Node node = nodes_[set];
  if (node.item <= item) return Make({item, node.item == item ? node.without : set, set});
  return Cached(Operation::kAdd, set, item, [&] {
    return Make({node.item, Add(node.without, item), Add(node.with, item)});
  });
}

// Each item is also a network by itself, so following `without` finds them all.
void Networks::ItemsOf(Set set, std::vector<Item>& items) const {
  items.clear();
  for (; set > kOnlyEmpty; set = nodes_[set].without) items.push_back(nodes_[set].item);
}

bool Networks::Contains(Set set, std::vector<Item> network) const {
  std::sort(network.begin(), network.end(), std::greater<>());
  for (const Item item : network) {
    while (nodes_[set].item > item) set = nodes_[set].without;
    set = nodes_[set].item == item ? nodes_[set].with : kNone;
  }
  return set != kNone;
}

double Networks::Count(std::span<const Set> sets) const {
  Table<double> counts(nodes_.size());
  counts[kOnlyEmpty] = 1;
  for (Set set = 2; set < nodes_.size(); ++set) {
    counts[set] = counts[nodes_[set].without] + counts[nodes_[set].with];
  }
  double sum = 0;
  for (const Set set : sets) sum += counts[set];
  return sum;
}

void Networks::Restore(CheckpointReader& in, absl::FunctionRef<bool(Item)> exists) {
  in.Take(nodes_);
  if (!in.Expect(nodes_.size() >= 2 && nodes_[kNone] == Node() && nodes_[kOnlyEmpty] == Node()))
    return;
  for (Set set = 2; set < nodes_.size(); ++set) {
    const Node& node = nodes_[set];
    in.Expect(node.with < set && node.without < set);
    in.ExpectSameSteps(exists(node.item));
  }
  Index();
}

void Networks::KeepOnly(std::span<std::vector<Set>* const> lists) {
  std::vector<bool> kept(nodes_.size());
  for (const std::vector<Set>* list : lists) {
    for (const Set set : *list) kept[set] = true;
  }
  for (std::size_t set = nodes_.size(); set-- > 2;) {
    if (kept[set]) kept[nodes_[set].without] = kept[nodes_[set].with] = true;
  }
  Table<Set> numbers(nodes_.size());
  numbers[kOnlyEmpty] = kOnlyEmpty;
  Set next = 2;
  for (Set set = 2; set < nodes_.size(); ++set) {
    if (!kept[set]) continue;
    const Node node = nodes_[set];
    numbers[set] = next;
    nodes_[next++] = {node.item, numbers[node.without], numbers[node.with]};
  }
  nodes_.resize(next);
  for (std::vector<Set>* list : lists) {
    for (Set& set : *list) set = numbers[set];
  }
  std::fill(results_.begin(), results_.end(), Result());
  Index();
}

}  // namespace stampede::internal
