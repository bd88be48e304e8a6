// Sets of networks, as a zero-suppressed decision diagram (Minato, DAC 1993).
//
// A network is a multiset of items: the messages in flight and the remaining budgets. No message
// has to arrive and no budget has to be spent, so a set contains every subset of each of its
// networks. Independent messages multiply the number of networks in a set, but only add to the size
// of its diagram. Equal sets have equal numbers.
#ifndef STAMPEDE_EXPLORE_INTERNAL_NETWORKS_H_
#define STAMPEDE_EXPLORE_INTERNAL_NETWORKS_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/explore/internal/checkpoint.h"
#include "stampede/explore/internal/spill.h"

namespace stampede::internal {

class Networks {
 public:
  using Set = std::uint32_t;
  using Item = std::uint64_t;           // greater than 0
  static constexpr Set kNone = 0;       // no network
  static constexpr Set kOnlyEmpty = 1;  // the network without items

  Set Union(Set a, Set b);
  // The networks that hold `item`, each with one copy of it removed.
  Set Take(Set set, Item item);
  // All networks of `set`, both unchanged and with one more copy of `item`.
  Set Add(Set set, Item item);

  // The items that some network holds.
  void ItemsOf(Set set, std::vector<Item>& items) const;
  bool Contains(Set set, std::vector<Item> network) const;
  // How many networks the sets have together.
  double Count(std::span<const Set> sets) const;

  // Frees all sets except those in `lists`, and renumbers these in place.
  void KeepOnly(std::span<std::vector<Set>* const> lists);
  std::size_t nodes() const { return nodes_.size(); }

  void Save(CheckpointWriter& out) const { out.Add(nodes_); }
  void Restore(CheckpointReader& in, absl::FunctionRef<bool(Item)> exists);

 private:
  // `item` is the greatest item in the set. `with` may hold further copies of it.
  struct Node {
    Item item = 0;
    Set without = kNone;
    Set with = kNone;
    friend bool operator==(const Node&, const Node&) = default;
  };
  enum class Operation : std::uint32_t { kNothing, kUnion, kTake, kAdd };
  struct Result {
    Operation operation = Operation::kNothing;
    std::uint32_t a = 0;
    std::uint64_t b = 0;
    Set set = kNone;
  };

  Set Make(const Node& node);
  Set& SlotOf(const Node& node);
  void Index();
  template <class Compute>
  Set Cached(Operation operation, std::uint32_t a, std::uint64_t b, Compute compute);

  Table<Node> nodes_ = Table<Node>(2);                          // children precede their parent
  Table<Set> table_;                                            // finds a node by its fields
  std::vector<Result> results_ = std::vector<Result>(1 << 18);  // cache; a collision overwrites
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_NETWORKS_H_
